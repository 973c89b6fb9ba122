/**
 * Why a cluster does not do what its admin expects, by name. "Converges only with itself" had ten causes and one
 * symptom; here every cause that leaves a trace is told from the others, with what ends it.
 */
import type { WlbsPolicy } from "../types.ts";
import {
  type Diagnosis,
  type Evidence,
  type Examine,
  error,
  interfaceOf,
  nodeOf,
  warning,
} from "./diagnosis.ts";

export type { Diagnosis, Evidence, HeardHost } from "./diagnosis.ts";

const noInterface: Examine = (e) => {
  const name = interfaceOf(e);
  if (e.link === null || (e.link.mac !== null && e.link.up)) return [];
  const address = e.policy.hosts.find(({ hostId }) => hostId === e.hostId)?.dedicatedIp;
  if (e.link.mac === null) {
    return [
      error("no-interface", {
        text: `There is no interface ${name} on ${e.node}.`,
        cure: `Bring ${name} back, or configure ${address} on another interface. The host rejoins automatically.`,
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
      text: `${name} of ${e.node} has no link.`,
      cure: "Plug in the cable, or check the switch port. The host rejoins by itself.",
    }),
  ];
};

const kernelRefuses: Examine = ({ kernelFault, node }) =>
  kernelFault === null
    ? []
    : [
        error("kernel-refuses", {
          text: `The kernel of ${node} refuses the data plane: ${kernelFault}`,
          cure: "Fix what the message names. The host tries again by itself within 30 s.",
        }),
      ];

const rejectionCures: Record<string, [kind: string, text: string, cure: string]> = {
  "unknown-key": [
    "wrong-key",
    "Heartbeats arrive that are signed with a key that this host does not have",
    "Apply the fleet file again, so that both hosts get the current keys.",
  ],
  "bad-signature": [
    "forged-beats",
    "Heartbeats arrive whose signature is wrong",
    "Somebody without the key of this cluster sends to its group: find the machine by its address.",
  ],
  "wrong-version": [
    "version-mismatch",
    "Heartbeats of another version of the agent arrive",
    "Update the agent of the sender or of this host, so that both run the same version.",
  ],
  stale: [
    "clock-skew",
    "Heartbeats arrive whose time differs from this host's by more than 30 s",
    "Set the clocks of both hosts by NTP (chrony or systemd-timesyncd).",
  ],
  "other-cluster": [
    "foreign-cluster",
    "Heartbeats of another WLBS cluster arrive on the same group",
    "This does no harm. To stop it, give one of the two clusters a different primary virtual IP, or move it to another segment.",
  ],
};

/** What of the above a host of the cluster does while its policy is older or newer than ours: after a new name, for example. */
const changingOver: ReadonlySet<string> = new Set(["unknown-key", "bad-signature", "other-cluster"]);

const dropped: Examine = ({ rejected, policy }) =>
  rejected.flatMap(({ reason, count, from, host }) => {
    const known = rejectionCures[reason];
    const isChangingOver = host !== undefined && changingOver.has(reason);
    if (!known || (isChangingOver && host.isPassing)) return [];
    const [kind, text, cure] = !isChangingOver
      ? known
      : ([
          "wrong-key",
          `${host.node} has another key or another name for ${policy.cluster}, so its heartbeats do not count here`,
          "It switches as soon as it gets the current policy. If it does not, apply the fleet file again.",
        ] as const);
    const make = kind === "foreign-cluster" ? warning : error;
    return [
      make(kind, {
        text: `${text}.`,
        cure,
        evidence: [`${count} since the agent started, the latest from ${from}`],
      }),
    ];
  });

/** Nobody is heard and nothing was dropped: then the network or the others are at fault. */
const alone: Examine = (e) => {
  const others = e.policy.hosts.filter(({ hostId }) => hostId !== e.hostId);
  const isTooEarly = e.listenedMs === null || e.listenedMs < 2 * e.detectMs;
  // Without a link nobody can be heard; that is said already.
  if (e.link && !e.link.up) return [];
  if (others.length === 0 || isTooEarly || e.heard.length > 0 || e.rejected.length > 0) return [];
  if (e.deafTo.length > 0) return [];
  const names = others.map(({ node }) => node).join(", ");
  const { heartbeatGroup, heartbeatPort } = e.policy;
  return [
    warning("alone", {
      text: `${e.node} is alone: it hears no other host of ${e.policy.cluster}.`,
      cure: `Start ${names}. If they run, check that all hosts are in one VLAN, that the switch passes multicast to ${heartbeatGroup} (with IGMP snooping it needs a querier), and that firewalls allow UDP port ${heartbeatPort}.`,
      evidence: [`no heartbeat to ${heartbeatGroup}:${heartbeatPort} on ${interfaceOf(e)}`],
    }),
  ];
};

const openFirewall = (node: string, { heartbeatPort }: WlbsPolicy): string =>
  `On ${node}, open UDP port ${heartbeatPort} for incoming packets: "bulkhead-agent firewall" prints the commands.`;

/** What has reached the card is dropped on the host itself: by a firewall, or because the card has lost its address. */
const deaf: Examine = (e) => {
  if (e.deafTo.length === 0) return [];
  const names = e.deafTo.map((hostId) => nodeOf(e, hostId)).join(", ");
  return [
    error("deaf", {
      text: `${e.node} hears no other host of ${e.policy.cluster}, although their heartbeats reach its network card. It takes no new clients as long as another host can.`,
      cure: openFirewall(e.node, e.policy),
      evidence: [`heartbeats of ${names} reach ${interfaceOf(e)}, but not the agent`],
    }),
  ];
};

const oneWay: Examine = (e) =>
  e.heard
    .filter(({ hearsMe }) => !hearsMe && (e.listenedMs ?? 0) >= 2 * e.detectMs)
    .map(({ node }) =>
      error("one-way", {
        text: `${e.node} hears ${node}, but ${node} does not hear ${e.node}.`,
        cure: `${openFirewall(node, e.policy)} If it is open, look for a filter on the switch port in the direction from ${e.node} to ${node}.`,
        evidence: [`beats of ${node} do not acknowledge ${e.node}`],
      }),
    );

/** A hears B, B hears C, A does not hear C. */
const partialMesh: Examine = (e) => {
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
      text: `${e.node} does not hear ${nodeOf(e, id)}, which ${by.join(", ")} can hear.`,
      cure: `Check cable, VLAN and multicast filtering between ${e.node} and ${nodeOf(e, id)}.`,
      evidence: by.map((node) => `${node} acknowledges ${nodeOf(e, id)}`),
    }),
  );
};

const duplicateId: Examine = (e) =>
  e.heard
    .filter(({ sharesIdWith }) => sharesIdWith !== null)
    .map(({ hostId, node, sharesIdWith }) =>
      error("duplicate-host-id", {
        text: `Host ID ${hostId} is used by ${node} and by ${sharesIdWith}.`,
        cure: `Give one of the two a free host ID in the fleet file and apply it.`,
        evidence: [`both send heartbeats as host ${hostId}`],
      }),
    );

const differingPolicy: Examine = (e) =>
  e.heard
    .filter(({ policyDigest }) => policyDigest !== e.policyDigest)
    .map(({ node, ruleCount, policyDigest }) => {
      const ours = e.policy.rules.length;
      const evidence = [
        `${node} has policy ${policyDigest.slice(0, 8)}, ${e.node} has ${e.policyDigest.slice(0, 8)}`,
      ];
      const cure = "Apply the fleet file again. A host that cannot be reached gets it when it is back.";
      return ruleCount === ours
        ? warning("policy-differs", {
            text: `${node} and ${e.node} have different parameters or port rules.`,
            cure,
            evidence: evidence,
          })
        : error("rule-count-mismatch", {
            text: `${node} has ${ruleCount} port rules and ${e.node} has ${ours}.`,
            cure,
            evidence: evidence,
          });
    });

const unnamed: Examine = (e) =>
  e.heard
    .filter(({ hostId, node }) => e.policy.hosts.find((host) => host.hostId === hostId)?.node !== node)
    .map(({ hostId, node }) =>
      error("unnamed-host", {
        text: `${node} sends heartbeats as host ${hostId}, but the policy of ${e.node} does not name it so.`,
        cure: `Add ${node} to the fleet file, or stop the agent on it.`,
      }),
    );

/** Heartbeats arrive and frames to the cluster MAC do not: clients would reach only some of the hosts. */
const macBlocked: Examine = (e) => {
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
      evidence: [`heartbeats of ${node} arrive at ${e.node}, its probe frames do not`],
    }),
  );
};

function blockedNames({ blockedFrom, policy }: Evidence, isAtCard: boolean): string {
  const from = blockedFrom.filter((host) => host.isAtCard === isAtCard).map(({ address }) => address);
  const senders = policy.hosts.filter(({ dedicatedIp }) => from.includes(dedicatedIp));
  return senders.map(({ node }) => node).join(", ");
}

const blockedByFirewall: Examine = (e) => {
  const names = blockedNames(e, true);
  if (names === "") return [];
  return [
    warning("beats-blocked", {
      text: `The firewall of ${e.node} drops the heartbeats of ${names}. The agent gets copies another way, so nothing is lost yet.`,
      cure: openFirewall(e.node, e.policy),
      evidence: [`heartbeats of ${names} reach ${interfaceOf(e)}, but not the agent`],
    }),
  ];
};

const blockedByNetwork: Examine = (e) => {
  const names = blockedNames(e, false);
  if (names === "") return [];
  const { heartbeatGroup, heartbeatPort } = e.policy;
  return [
    warning("beats-blocked", {
      text: `The heartbeats of ${names} to the group do not reach ${e.node}. It requests direct copies, so nothing is lost yet.`,
      cure: `Between ${e.node} and ${names}, let the switch pass multicast to ${heartbeatGroup}. With IGMP snooping it needs a querier.`,
      evidence: [`${names} can be heard directly, but not on ${heartbeatGroup}:${heartbeatPort}`],
    }),
  ];
};

const twoCoordinators: Examine = (e) =>
  e.clashes.map(({ node, mine, theirs }) =>
    error("two-coordinators", {
      text: `${e.policy.cluster} was split: ${e.node} and ${node} served in different epochs at the same time.`,
      cure: "The smaller part gives way by itself. Find out why the two did not hear each other (switch, cable, multicast).",
      evidence: [
        `${e.node}: epoch ${mine.epoch} with hosts ${mine.members.join(", ")}`,
        `${node}: epoch ${theirs.epoch} with hosts ${theirs.members.join(", ")}`,
      ],
    }),
  );

const duplicateVip: Examine = ({ claims, policy, node }) =>
  claims.map(({ vip, mac, host }) => {
    if (host !== null) {
      return error("duplicate-vip", {
        text: `${host} also answers for the virtual IP ${vip}, although ${node} does not hear it.`,
        cure: `Check the network between ${node} and ${host}. If the agent of ${host} is stopped, remove ${vip} from it.`,
        evidence: [`${mac}, the MAC of ${host}, answers ${vip}`],
      });
    }
    return error("duplicate-vip", {
      text: `Another machine claims the virtual IP ${vip}: ${mac}.`,
      cure: `Find the machine by its MAC in the switch's table and remove ${vip} from it. Until then, clients reach it at random.`,
      evidence: [
        `${policy.cluster} answers ${vip} with ${policy.clusterMac ?? "the MAC of its default host"}`,
        `${mac} answers it too`,
      ],
    });
  });

const failingProbe: Examine = ({ failingEverywhere, node }) =>
  failingEverywhere.map(({ rule, whenAllFail, text }) => {
    const isServed = whenAllFail === "serve";
    const make = isServed ? warning : error;
    return make("probe-fails-everywhere", {
      text: `The health probe of rule ${rule} fails on all hosts. ${
        isServed ? "All of them go on serving, so a broken host is not noticed." : "No host serves the rule."
      }`,
      cure: "If the service answers its clients, correct the probe in the fleet file. If not, repair the service.",
      evidence: text === null ? [] : [`last result on ${node}: ${text}`],
    });
  });

const probeNotMade: Examine = ({ unasked, node }) =>
  unasked.map(({ rule, why }) =>
    warning("probe-not-made", {
      text: `The health probe of rule ${rule} cannot run on ${node}: ${why}. ${node} keeps its last state, and a failure there is not noticed.`,
      cure: `Install what the probe needs on ${node}, or correct the probe in the fleet file.`,
    }),
  );

const noMajority: Examine = ({ majorityMissing, policy }) =>
  majorityMissing === null
    ? []
    : [
        error("no-majority", {
          text: `This part of ${policy.cluster} has no majority; ${majorityMissing.join(", ") || "hosts that are needed"} cannot be heard.`,
          cure: "Bring them or the network between back. If they are gone for good, apply a fleet file without them.",
        }),
      ];

const examinations: readonly Examine[] = [
  noInterface,
  kernelRefuses,
  noMajority,
  duplicateVip,
  twoCoordinators,
  duplicateId,
  dropped,
  deaf,
  alone,
  oneWay,
  partialMesh,
  differingPolicy,
  unnamed,
  macBlocked,
  blockedByFirewall,
  blockedByNetwork,
  failingProbe,
  probeNotMade,
];

/** All that can be told, gravest first as listed. Empty on a healthy host. */
export function diagnose(evidence: Evidence): Diagnosis[] {
  return examinations.flatMap((examine) => examine(evidence));
}
