/**
 * Diagnoses why a cluster is not working as expected. In the original WLBS, ten different causes had the single symptom "converges
 * only with itself". Here, every cause that leaves evidence gets its own diagnosis and fix.
 */

import { getOwn } from "../../fleet/records.ts";
import { hasUnicastHeartbeats } from "../fields.ts";
import type { WlbsPolicy } from "../types.ts";
import {
  type Diagnosis,
  type DiagnosticCheck,
  type Evidence,
  error,
  interfaceOf,
  nodeOf,
  warning,
} from "./diagnosis.ts";

export type { Diagnosis, Evidence, HeardHost } from "./diagnosis.ts";

const noInterface: DiagnosticCheck = (e) => {
  const name = interfaceOf(e);
  if (e.link === null || (e.link.mac !== null && e.link.up)) return [];
  const address = e.policy.hosts.find(({ hostId }) => hostId === e.hostId)?.dedicatedIp;
  if (e.link.mac === null) {
    return [
      error("no-interface", {
        text: `There is no interface ${name} on ${e.node}.`,
        cure: `Restore ${name}, or configure ${address} on another interface. The host rejoins automatically.`,
      }),
    ];
  }
  if (e.link.lacksAddress) {
    return [
      error("no-dedicated-ip", {
        text: `${e.node} takes no clients: no interface has its dedicated IP ${address}.`,
        cure: `Configure ${address} on the cluster's network. The host rejoins automatically.`,
      }),
    ];
  }
  if (e.link.master) {
    return [
      error("interface-is-port", {
        text: `${e.node} takes no clients: its dedicated IP ${address} is on ${name}, which is a port of ${e.link.master}.`,
        cure: `Remove ${address} from ${name} and configure it on ${e.link.master}. The host rejoins automatically.`,
      }),
    ];
  }
  return [
    error("media-disconnected", {
      text: `${name} on ${e.node} has no link.`,
      cure: "Check the cable and the switch port. The host rejoins automatically.",
    }),
  ];
};

const kernelRejectsPlane: DiagnosticCheck = ({ kernelFault, node }) =>
  kernelFault === null
    ? []
    : [
        error("kernel-refuses", {
          text: `The kernel on ${node} rejected the data plane: ${kernelFault}`,
          cure: "Fix the error in the message. The host retries automatically within 30 s.",
        }),
      ];

const rejectionMessages: Record<string, [kind: string, text: string, cure: string]> = {
  "unknown-key": [
    "wrong-key",
    "This host is receiving heartbeats signed with an unknown key",
    "Apply the fleet file again, so that both hosts get the current keys.",
  ],
  "bad-signature": [
    "forged-beats",
    "This host is receiving heartbeats with an invalid signature",
    "A machine without this cluster's key is sending to its heartbeat group. Find it by its source address.",
  ],
  "wrong-version": [
    "version-mismatch",
    "This host is receiving heartbeats from an incompatible agent version",
    "Update the agent on the sender or on this host, so that both run the same version.",
  ],
  stale: [
    "clock-skew",
    "This host is receiving heartbeats with timestamps more than 30 s off from its own clock",
    "Synchronize the clocks of both hosts with NTP (chrony or systemd-timesyncd).",
  ],
  "other-cluster": [
    "foreign-cluster",
    "This host is receiving heartbeats from another WLBS cluster in the same heartbeat group",
    "This is harmless. If one of the two clusters has no clients yet, you can give it a different primary virtual IP.",
  ],
};

/** Rejections that a cluster's own host can cause while its policy is older or newer than ours, for example after a rename. */
const transitionalReasons: ReadonlySet<string> = new Set(["unknown-key", "bad-signature", "other-cluster"]);

const rejectedHeartbeats: DiagnosticCheck = ({ rejected, policy }) =>
  rejected.flatMap(({ reason, count, from, host }) => {
    const known = getOwn(rejectionMessages, reason);
    const isChangingOver = host !== undefined && transitionalReasons.has(reason);
    if (!known || (isChangingOver && host.isPassing)) return [];
    const [kind, text, cure] = !isChangingOver
      ? known
      : ([
          "wrong-key",
          `${host.node} has a different key or name for ${policy.cluster}, so this host ignores its heartbeats`,
          "This resolves once it gets the current policy. If it persists, apply the fleet file again.",
        ] as const);
    const make = kind === "foreign-cluster" ? warning : error;
    return [
      make(kind, {
        text: `${text}.`,
        cure,
        peers: isChangingOver ? [host.node] : [],
        evidence: [`${count} since the agent started, the latest from ${from}`],
      }),
    ];
  });

/** No heartbeats arrive and none were dropped, so the fault is in the network or on the other hosts. */
const alone: DiagnosticCheck = (e) => {
  const others = e.policy.hosts.filter(({ hostId }) => hostId !== e.hostId);
  const isTooEarly = e.listenedMs === null || e.listenedMs < 2 * e.detectMs;
  // A missing link explains the silence and is already reported.
  if (e.link && !e.link.up) return [];
  if (others.length === 0 || isTooEarly || e.heard.length > 0 || e.rejected.length > 0) return [];
  if (e.deafTo.length > 0) return [];
  const names = others.map(({ node }) => node).join(", ");
  const { heartbeatGroup, heartbeatPort } = e.policy;
  const isUnicast = hasUnicastHeartbeats(e.policy);
  const multicast = isUnicast
    ? ""
    : ` that the switch forwards multicast to ${heartbeatGroup} (IGMP snooping needs a querier),`;
  const to = isUnicast ? `port ${heartbeatPort}` : `${heartbeatGroup}:${heartbeatPort}`;
  return [
    warning("alone", {
      text: `${e.node} receives no heartbeats from any other host of ${e.policy.cluster}.`,
      cure: `Start ${names}. If they are already running, check that all hosts are in the same VLAN,${multicast} and that firewalls allow UDP port ${heartbeatPort}.`,
      evidence: [`no heartbeat to ${to} on ${interfaceOf(e)}`],
    }),
  ];
};

const openFirewall = (node: string, { heartbeatPort }: WlbsPolicy): string =>
  `Open incoming UDP port ${heartbeatPort} on ${node}. Run "bulkhead-agent firewall" there to see the commands.`;

/** Heartbeats reach the NIC but are dropped on this host, by a firewall or because the interface has lost its address. */
const deaf: DiagnosticCheck = (e) => {
  if (e.deafTo.length === 0) return [];
  const peers = e.deafTo.map((hostId) => nodeOf(e, hostId));
  return [
    error("deaf", {
      text: `Heartbeats from the other hosts of ${e.policy.cluster} reach the network interface of ${e.node}, but not its agent. ${e.node} takes no new clients as long as another host can.`,
      cure: openFirewall(e.node, e.policy),
      peers,
      evidence: [`heartbeats from ${peers.join(", ")} reach ${interfaceOf(e)}, but not the agent`],
    }),
  ];
};

const oneWay: DiagnosticCheck = (e) =>
  e.heard
    .filter(({ hearsMe }) => !hearsMe && (e.listenedMs ?? 0) >= 2 * e.detectMs)
    .map(({ node }) =>
      error("one-way", {
        text: `${e.node} receives heartbeats from ${node}, but ${node} receives none from ${e.node}.`,
        cure: `${openFirewall(node, e.policy)} If the port is already open, check for a switch filter on traffic from ${e.node} to ${node}.`,
        peers: [node],
        evidence: [`heartbeats from ${node} do not acknowledge ${e.node}`],
      }),
    );

/** A hears B and B hears C, but A does not hear C. */
const partialMesh: DiagnosticCheck = (e) => {
  const heardIds = new Set(e.heard.map(({ hostId }) => hostId));
  const missing = new Map<number, string[]>();
  for (const { node, hears } of e.heard) {
    for (const id of hears) {
      if (id === e.hostId || heardIds.has(id)) continue;
      missing.set(id, [...(missing.get(id) ?? []), node]);
    }
  }
  return [...missing].map(([id, by]) =>
    error("partial-mesh", {
      text: `Heartbeats from ${nodeOf(e, id)} reach ${by.join(", ")}, but not ${e.node}.`,
      cure: `Check the cabling, VLAN and multicast filtering between ${e.node} and ${nodeOf(e, id)}.`,
      peers: [nodeOf(e, id), ...by],
      evidence: by.map((node) => `${node} acknowledges ${nodeOf(e, id)}`),
    }),
  );
};

const duplicateId: DiagnosticCheck = (e) =>
  e.heard
    .filter(({ sharesIdWith }) => sharesIdWith !== null)
    .map(({ hostId, node, sharesIdWith }) =>
      error("duplicate-host-id", {
        text: `Host ID ${hostId} is used by both ${node} and ${sharesIdWith}.`,
        cure: "Give one of them a free host ID in the fleet file and apply it.",
        peers: [node, sharesIdWith ?? node],
        evidence: [`both send heartbeats as host ${hostId}`],
      }),
    );

const differingPolicy: DiagnosticCheck = (e) =>
  e.heard
    .filter(({ policyDigest }) => policyDigest !== e.policyDigest)
    .map(({ node, ruleCount, policyDigest }) => {
      const ours = e.policy.rules.length;
      const evidence = [
        `${node} has policy ${policyDigest.slice(0, 8)}, ${e.node} has ${e.policyDigest.slice(0, 8)}`,
      ];
      const cure = "Apply the fleet file again. An unreachable host gets the policy when it reconnects.";
      return ruleCount === ours
        ? warning("policy-differs", {
            text: `${node} and ${e.node} have different parameters or port rules.`,
            cure,
            evidence,
            peers: [node],
          })
        : error("rule-count-mismatch", {
            text: `${node} has ${ruleCount} port rules and ${e.node} has ${ours}.`,
            cure,
            evidence,
            peers: [node],
          });
    });

const unlistedHost: DiagnosticCheck = (e) =>
  e.heard
    .filter(({ hostId, node }) => e.policy.hosts.find((host) => host.hostId === hostId)?.node !== node)
    .map(({ hostId, node }) =>
      error("unnamed-host", {
        text: `${node} sends heartbeats as host ${hostId}, but the policy on ${e.node} does not list it with that ID.`,
        peers: [node],
        cure: `Add ${node} to the fleet file. If it is meant to be gone, drain it first (bulkhead-agent drainstop on ${node}).`,
      }),
    );

/** Heartbeats arrive but frames to the cluster MAC do not, so clients would reach only some of the hosts. */
const macBlocked: DiagnosticCheck = (e) => {
  const { probesHeardFrom, policy } = e;
  if (probesHeardFrom === null || (e.listenedMs ?? 0) < 15_000) return [];
  const blocked = e.heard.filter(({ hostId, isMember, hasJustJoined }) => {
    const dip = policy.hosts.find((host) => host.hostId === hostId)?.dedicatedIp;
    return isMember && !hasJustJoined && dip !== undefined && !probesHeardFrom.includes(dip);
  });
  return blocked.map(({ node }) =>
    error("cluster-mac-blocked", {
      text: `Frames to the cluster MAC ${policy.clusterMac} from the port of ${node} do not reach ${e.node}.`,
      cure: "Make the switch flood this MAC to the ports of all hosts, or add a static entry for these ports. In igmp mode the switch needs a querier.",
      peers: [node],
      evidence: [`heartbeats from ${node} reach ${e.node}, but its probe frames do not`],
    }),
  );
};

function blockedPeers({ blockedFrom, policy }: Evidence, isAtCard: boolean): string[] {
  const from = blockedFrom.filter((host) => host.isAtCard === isAtCard).map(({ address }) => address);
  return policy.hosts.flatMap(({ node, dedicatedIp }) => (from.includes(dedicatedIp) ? node : []));
}

const blockedByFirewall: DiagnosticCheck = (e) => {
  const peers = blockedPeers(e, true);
  const names = peers.join(", ");
  if (names === "") return [];
  return [
    warning("beats-blocked", {
      peers,
      text: `The firewall on ${e.node} drops heartbeats from ${names}. The agent receives copies over a fallback path, so clients are not affected yet.`,
      cure: openFirewall(e.node, e.policy),
      evidence: [`heartbeats from ${names} reach ${interfaceOf(e)}, but not the agent`],
    }),
  ];
};

const blockedByNetwork: DiagnosticCheck = (e) => {
  const peers = blockedPeers(e, false);
  const names = peers.join(", ");
  if (names === "") return [];
  const { heartbeatGroup, heartbeatPort } = e.policy;
  return [
    warning("beats-blocked", {
      peers,
      text: `Multicast heartbeats from ${names} do not reach ${e.node}. It requests direct copies instead, so clients are not affected yet.`,
      cure: `Make sure that the switch forwards multicast to ${heartbeatGroup} between ${e.node} and ${names}. IGMP snooping needs a querier. If the network has no multicast, set heartbeatTransport: unicast.`,
      evidence: [`heartbeats from ${names} arrive directly, but not on ${heartbeatGroup}:${heartbeatPort}`],
    }),
  ];
};

const twoCoordinators: DiagnosticCheck = (e) =>
  e.clashes.map(({ node, mine, theirs }) =>
    error("two-coordinators", {
      text: `${e.policy.cluster} was partitioned: ${e.node} and ${node} served clients independently at the same time.`,
      peers: [node],
      cure: "The smaller side rejoins automatically. Check why the hosts lost contact (switch, cable, multicast).",
      evidence: [
        `${e.node}: epoch ${mine.epoch} with hosts ${mine.members.join(", ")}`,
        `${node}: epoch ${theirs.epoch} with hosts ${theirs.members.join(", ")}`,
      ],
    }),
  );

const duplicateVip: DiagnosticCheck = ({ claims, policy, node }) =>
  claims.map(({ vip, mac, host }) => {
    const claim = { vip, mac, host, reporter: node };
    if (host !== null) {
      return error("duplicate-vip", {
        claim,
        peers: [host],
        text: `${host} also answers for the virtual IP ${vip}, although ${node} does not hear it.`,
        cure: `Check the network between ${node} and ${host}. If the agent on ${host} is stopped, remove ${vip} from that host.`,
        evidence: [`${mac}, the MAC of ${host}, answers ${vip}`],
      });
    }
    return error("duplicate-vip", {
      claim,
      text: `Another machine claims the virtual IP ${vip}: ${mac}.`,
      cure: `Look up the MAC in the switch's address table and remove ${vip} from that machine. Until then, some clients reach it instead of the cluster.`,
      evidence: [
        `${policy.cluster} answers ${vip} with ${policy.clusterMac ?? "the MAC of its default host"}`,
        `${mac} answers it too`,
      ],
    });
  });

const failingProbe: DiagnosticCheck = ({ failingEverywhere, node, policy }) =>
  failingEverywhere.map(({ rule, whenAllFail, text }) => {
    const isServed = whenAllFail === "serve";
    const make = isServed ? warning : error;
    return make("probe-fails-everywhere", {
      text: `The health probe of ${policy.cluster}/${rule} fails on all hosts. ${
        isServed ? "Clients are still sent to all of them." : "No host serves the rule."
      }`,
      cure: "If clients can reach the service, correct the probe in the fleet file. Otherwise, fix the service.",
      evidence: text === null ? [] : [`last result on ${node}: ${text}`],
    });
  });

const probeCannotRun: DiagnosticCheck = ({ unasked, node, policy }) =>
  unasked.map(({ rule, why }) =>
    warning("probe-not-made", {
      text: `The health probe of ${policy.cluster}/${rule} cannot run on ${node}: ${why}. ${node} keeps its last state, so a failure there would go unnoticed.`,
      cure: `Install what the probe needs on ${node}, or correct the probe in the fleet file.`,
    }),
  );

const noMajority: DiagnosticCheck = ({ majorityMissing, policy }) =>
  majorityMissing === null
    ? []
    : [
        error("no-majority", {
          text: `This part of ${policy.cluster} has no majority: there are no heartbeats from ${majorityMissing.join(", ") || "the other voting hosts"}.`,
          cure: "Restore those hosts or the network to them. If they are permanently gone, apply a fleet file without them.",
        }),
      ];

const checks: readonly DiagnosticCheck[] = [
  noInterface,
  kernelRejectsPlane,
  noMajority,
  duplicateVip,
  twoCoordinators,
  duplicateId,
  rejectedHeartbeats,
  deaf,
  alone,
  oneWay,
  partialMesh,
  differingPolicy,
  unlistedHost,
  macBlocked,
  blockedByFirewall,
  blockedByNetwork,
  failingProbe,
  probeCannotRun,
];

/** Returns all diagnoses, most severe first. Empty on a healthy host. */
export function diagnose(evidence: Evidence): Diagnosis[] {
  return checks.flatMap((examine) => examine(evidence));
}
