/** The symptom, fix and evidence of each diagnosis. */
import { defineMessages } from "../../fleet/text/message.ts";
import { hasUnicastHeartbeats } from "../fields.ts";
import {
  type Diagnosis,
  type DiagnosisText,
  diagnosis,
  type Evidence,
  type HeardHost,
  type Rejected,
} from "./diagnosis.ts";

type Claim = Evidence["claims"][number];

const error = (kind: string, text: DiagnosisText): Diagnosis => diagnosis(kind, "error", text);
const warning = (kind: string, text: DiagnosisText): Diagnosis => diagnosis(kind, "warn", text);

const hostOf = ({ policy }: Evidence, id: number) => policy.hosts.find(({ hostId }) => hostId === id);
const nodeOf = (e: Evidence, hostId: number): string => hostOf(e, hostId)?.node ?? `host ${hostId}`;
const addressOf = (e: Evidence) => hostOf(e, e.hostId)?.dedicatedIp;
const interfaceOf = (e: Evidence): string =>
  e.link?.name ?? hostOf(e, e.hostId)?.interface ?? "the cluster interface";

const openFirewall = (node: string, { policy }: Evidence): string =>
  `Open incoming UDP port ${policy.heartbeatPort} on ${node}. Run "bulkhead-agent firewall" there to see the commands.`;

const counted = ({ count, from }: Rejected) => ({
  peers: [],
  evidence: [`${count} since the agent started, the latest from ${from}`],
});

const otherPolicy = (e: Evidence, { node, policyDigest }: HeardHost) => ({
  fix: "Apply the fleet file again. An unreachable host gets the policy when it reconnects.",
  evidence: [`${node} has policy ${policyDigest.slice(0, 8)}, ${e.node} has ${e.policyDigest.slice(0, 8)}`],
  peers: [node],
});

export const say = defineMessages({
  "no-interface": (e: Evidence) =>
    error("no-interface", {
      message: `There is no interface ${interfaceOf(e)} on ${e.node}.`,
      fix: `Restore ${interfaceOf(e)}, or configure ${addressOf(e)} on another interface. The host rejoins automatically.`,
    }),
  "no-dedicated-ip": (e: Evidence) =>
    error("no-dedicated-ip", {
      message: `${e.node} takes no clients: no interface has its dedicated IP ${addressOf(e)}.`,
      fix: `Configure ${addressOf(e)} on the cluster's network. The host rejoins automatically.`,
    }),
  "interface-is-port": (e: Evidence, master: string) =>
    error("interface-is-port", {
      message: `${e.node} takes no clients: its dedicated IP ${addressOf(e)} is on ${interfaceOf(e)}, which is a port of ${master}.`,
      fix: `Remove ${addressOf(e)} from ${interfaceOf(e)} and configure it on ${master}. The host rejoins automatically.`,
    }),
  "media-disconnected": (e: Evidence) =>
    error("media-disconnected", {
      message: `${interfaceOf(e)} on ${e.node} has no link.`,
      fix: "Check the cable and the switch port. The host rejoins automatically.",
    }),
  "kernel-refuses": ({ node, kernelFault }: Evidence) =>
    error("kernel-refuses", {
      message: `The kernel on ${node} rejected the data plane: ${kernelFault}`,
      fix: "Fix the error in the message. The host retries automatically within 30 s.",
    }),
  "no-majority": ({ policy }: Evidence, missing: string[]) =>
    error("no-majority", {
      message: `This part of ${policy.cluster} has no majority: there are no heartbeats from ${missing.join(", ") || "the other voting hosts"}.`,
      fix: "Restore those hosts or the network to them. If they are permanently gone, apply a fleet file without them.",
    }),
  "peer-has-vip": ({ node }: Evidence, { vip, mac }: Claim, host: string) =>
    error("duplicate-vip", {
      claim: { vip, mac, host, reporter: node },
      peers: [host],
      message: `${host} also answers for the virtual IP ${vip}, although ${node} does not hear it.`,
      fix: `Check the network between ${node} and ${host}. If the agent on ${host} is stopped, remove ${vip} from that host.`,
      evidence: [`${mac}, the MAC of ${host}, answers ${vip}`],
    }),
  "foreign-vip": ({ node, policy }: Evidence, { vip, mac }: Claim) =>
    error("duplicate-vip", {
      claim: { vip, mac, host: null, reporter: node },
      message: `Another machine claims the virtual IP ${vip}: ${mac}.`,
      fix: `Look up the MAC in the switch's address table and remove ${vip} from that machine. Until then, some clients reach it instead of the cluster.`,
      evidence: [
        `${policy.cluster} answers ${vip} with ${policy.clusterMac ?? "the MAC of its default host"}`,
        `${mac} answers it too`,
      ],
    }),
  "two-coordinators": (e: Evidence, { node, mine, theirs }: Evidence["clashes"][number]) =>
    error("two-coordinators", {
      message: `${e.policy.cluster} was partitioned: ${e.node} and ${node} served clients independently at the same time.`,
      peers: [node],
      fix: "The smaller side rejoins automatically. Check why the hosts lost contact (switch, cable, multicast).",
      evidence: [
        `${e.node}: epoch ${mine.epoch} with hosts ${mine.members.join(", ")}`,
        `${node}: epoch ${theirs.epoch} with hosts ${theirs.members.join(", ")}`,
      ],
    }),
  "duplicate-host-id": ({ hostId, node }: HeardHost, other: string) =>
    error("duplicate-host-id", {
      message: `Host ID ${hostId} is used by both ${node} and ${other}.`,
      fix: "Give one of them a free host ID in the fleet file and apply it.",
      peers: [node, other],
      evidence: [`both send heartbeats as host ${hostId}`],
    }),
  "unknown-key": (rejection: Rejected) =>
    error("wrong-key", {
      message: "This host is receiving heartbeats signed with an unknown key.",
      fix: "Apply the fleet file again, so that both hosts get the current keys.",
      ...counted(rejection),
    }),
  "bad-signature": (rejection: Rejected) =>
    error("forged-beats", {
      message: "This host is receiving heartbeats with an invalid signature.",
      fix: "A machine without this cluster's key is sending to its heartbeat group. Find it by its source address.",
      ...counted(rejection),
    }),
  "wrong-version": (rejection: Rejected) =>
    error("version-mismatch", {
      message: "This host is receiving heartbeats from an incompatible agent version.",
      fix: "Update the agent on the sender or on this host, so that both run the same version.",
      ...counted(rejection),
    }),
  stale: (rejection: Rejected) =>
    error("clock-skew", {
      message: "This host is receiving heartbeats with timestamps more than 30 s off from its own clock.",
      fix: "Synchronize the clocks of both hosts with NTP (chrony or systemd-timesyncd).",
      ...counted(rejection),
    }),
  "other-cluster": (rejection: Rejected) =>
    warning("foreign-cluster", {
      message: "This host is receiving heartbeats from another WLBS cluster in the same heartbeat group.",
      fix: "This is harmless. If one of the two clusters has no clients yet, you can give it a different primary virtual IP.",
      ...counted(rejection),
    }),
  "other-policy": (rejection: Rejected, peer: string, cluster: string) =>
    error("wrong-key", {
      message: `${peer} has a different key or name for ${cluster}, so this host ignores its heartbeats.`,
      fix: "This resolves once it gets the current policy. If it persists, apply the fleet file again.",
      ...counted(rejection),
      peers: [peer],
    }),
  deaf: (e: Evidence) => {
    const peers = e.deafTo.map((hostId) => nodeOf(e, hostId));
    return error("deaf", {
      message: `Heartbeats from the other hosts of ${e.policy.cluster} reach the network interface of ${e.node}, but not its agent. ${e.node} takes no new clients as long as another host can.`,
      fix: openFirewall(e.node, e),
      peers,
      evidence: [`heartbeats from ${peers.join(", ")} reach ${interfaceOf(e)}, but not the agent`],
    });
  },
  alone: (e: Evidence, others: string[]) => {
    const { heartbeatGroup, heartbeatPort } = e.policy;
    const isUnicast = hasUnicastHeartbeats(e.policy);
    const multicast = isUnicast
      ? ""
      : ` that the switch forwards multicast to ${heartbeatGroup} (IGMP snooping needs a querier),`;
    const to = isUnicast ? `port ${heartbeatPort}` : `${heartbeatGroup}:${heartbeatPort}`;
    return warning("alone", {
      message: `${e.node} receives no heartbeats from any other host of ${e.policy.cluster}.`,
      fix: `Start ${others.join(", ")}. If they are already running, check that all hosts are in the same VLAN,${multicast} and that firewalls allow UDP port ${heartbeatPort}.`,
      evidence: [`no heartbeat to ${to} on ${interfaceOf(e)}`],
    });
  },
  "one-way": (e: Evidence, peer: string) =>
    error("one-way", {
      message: `${e.node} receives heartbeats from ${peer}, but ${peer} receives none from ${e.node}.`,
      fix: `${openFirewall(peer, e)} If the port is already open, check for a switch filter on traffic from ${e.node} to ${peer}.`,
      peers: [peer],
      evidence: [`heartbeats from ${peer} do not acknowledge ${e.node}`],
    }),
  "partial-mesh": (e: Evidence, id: number, by: string[]) =>
    error("partial-mesh", {
      message: `Heartbeats from ${nodeOf(e, id)} reach ${by.join(", ")}, but not ${e.node}.`,
      fix: `Check the cabling, VLAN and multicast filtering between ${e.node} and ${nodeOf(e, id)}.`,
      peers: [nodeOf(e, id), ...by],
      evidence: by.map((node) => `${node} acknowledges ${nodeOf(e, id)}`),
    }),
  "policy-differs": (e: Evidence, peer: HeardHost) =>
    warning("policy-differs", {
      message: `${peer.node} and ${e.node} have different parameters or port rules.`,
      ...otherPolicy(e, peer),
    }),
  "rule-count-mismatch": (e: Evidence, peer: HeardHost) =>
    error("rule-count-mismatch", {
      message: `${peer.node} has ${peer.ruleCount} port rules and ${e.node} has ${e.policy.rules.length}.`,
      ...otherPolicy(e, peer),
    }),
  "unnamed-host": (e: Evidence, { hostId, node }: HeardHost) =>
    error("unnamed-host", {
      message: `${node} sends heartbeats as host ${hostId}, but the policy on ${e.node} does not list it with that ID.`,
      peers: [node],
      fix: `Add ${node} to the fleet file. If it is meant to be gone, drain it first (bulkhead-agent drainstop on ${node}).`,
    }),
  "cluster-mac-blocked": ({ node, policy }: Evidence, peer: string) =>
    error("cluster-mac-blocked", {
      message: `Frames to the cluster MAC ${policy.clusterMac} from the port of ${peer} do not reach ${node}.`,
      fix: "Make the switch flood this MAC to the ports of all hosts, or add a static entry for these ports. In igmp mode the switch needs a querier.",
      peers: [peer],
      evidence: [`heartbeats from ${peer} reach ${node}, but its probe frames do not`],
    }),
  "blocked-by-firewall": (e: Evidence, peers: string[]) =>
    warning("beats-blocked", {
      peers,
      message: `The firewall on ${e.node} drops heartbeats from ${peers.join(", ")}. The agent receives copies over a fallback path, so clients are not affected yet.`,
      fix: openFirewall(e.node, e),
      evidence: [`heartbeats from ${peers.join(", ")} reach ${interfaceOf(e)}, but not the agent`],
    }),
  "blocked-by-network": ({ node, policy: { heartbeatGroup, heartbeatPort } }: Evidence, peers: string[]) => {
    const names = peers.join(", ");
    return warning("beats-blocked", {
      peers,
      message: `Multicast heartbeats from ${names} do not reach ${node}. It requests direct copies instead, so clients are not affected yet.`,
      fix: `Make sure that the switch forwards multicast to ${heartbeatGroup} between ${node} and ${names}. IGMP snooping needs a querier. If the network has no multicast, set heartbeatTransport: unicast.`,
      evidence: [`heartbeats from ${names} arrive directly, but not on ${heartbeatGroup}:${heartbeatPort}`],
    });
  },
  "probe-fails-everywhere": (e: Evidence, { rule, whenAllFail, text }: Evidence["failingEverywhere"][0]) => {
    const isServed = whenAllFail === "serve";
    const effect = isServed ? "Clients are still sent to all of them." : "No host serves the rule.";
    return (isServed ? warning : error)("probe-fails-everywhere", {
      message: `The health probe of ${e.policy.cluster}/${rule} fails on all hosts. ${effect}`,
      fix: "If clients can reach the service, correct the probe in the fleet file. Otherwise, fix the service.",
      evidence: text === null ? [] : [`last result on ${e.node}: ${text}`],
    });
  },
  "probe-not-made": ({ node, policy }: Evidence, rule: string, why: string) =>
    warning("probe-not-made", {
      message: `The health probe of ${policy.cluster}/${rule} cannot run on ${node}: ${why}. ${node} keeps its last state, so a failure there would go unnoticed.`,
      fix: `Install what the probe needs on ${node}, or correct the probe in the fleet file.`,
    }),
});
