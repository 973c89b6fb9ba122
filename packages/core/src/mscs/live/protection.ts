/** Whether a pair would survive the loss of either node now. It counts as protected only on current evidence for every part. */
import { inSubnet, parseCidr } from "../../fleet/index.ts";
import { possibleOwnersOf } from "../engine/compile-group.ts";
import { needsUnfencing, powerFencingFix, unfencingText } from "../engine/fence-agents.ts";
import { type NodeReadiness, obstaclesOf, obstacleText } from "../readiness/obstacles.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import { whyNot } from "../what-if/reasons.ts";
import { stateOf } from "../what-if/state.ts";
import { membershipAfter } from "../what-if/votes.ts";
import type { ClusterView, GroupView, NodeView } from "./view.ts";

export interface Protection {
  isProtected: boolean;
  /** Nothing is known to be wrong, but evidence is missing. `isProtected` is false then. */
  isUnknown?: true;
  /** Why it is not protected or unknown, with the fixes, and then the warnings. */
  why: string[];
  /** Those of `why` that only warn, and alone leave the pair protected. */
  warnings: string[];
}

export interface ProtectionEvidence {
  /** Null = no node has a current view. */
  view: ClusterView | null;
  /** False = the witness's agent is offline or reports that qnetd does not run; null = not known. */
  witnessOnline: boolean | null;
  /** The nodes whose own report is current and sees Pacemaker. */
  reports: readonly NodeReadiness[];
}

/** One reason against calling a pair protected. */
export interface ProtectionGap {
  level: "fault" | "unknown" | "warning";
  text: string;
  /** It follows from a state that is reported anyway, such as a pause or lost quorum, and needs no alert of its own. */
  isConsequence?: true;
}

const fault = (text: string): ProtectionGap => ({ level: "fault", text });
const unknown = (text: string): ProtectionGap => ({ level: "unknown", text });
const warning = (text: string): ProtectionGap => ({ level: "warning", text });
const consequence = (gap: ProtectionGap): ProtectionGap => ({ ...gap, isConsequence: true });

export function protectionOf(gaps: readonly ProtectionGap[]): Protection {
  const warnings = gaps.filter(({ level }) => level === "warning").map(({ text }) => text);
  return {
    isProtected: warnings.length === gaps.length,
    ...(gaps.some(({ level }) => level === "unknown") ? { isUnknown: true } : {}),
    why: gaps.map(({ text }) => text),
    warnings,
  };
}

/** Faults, or else what is unknown, and then the warnings. */
export function protectionGaps(policy: MscsPolicy, evidence: ProtectionEvidence): ProtectionGap[] {
  const view = evidence.view?.engineBlind === null ? evidence.view : null;
  const all = [
    ...(view === null ? [unseen(evidence.view)] : pairGaps(view)),
    ...fencingGaps(policy, view),
    ...witnessGaps(policy, evidence),
    ...(view === null ? [] : standbyGaps(policy, view, evidence.reports)),
    ...linkGaps(policy, evidence.view),
  ];
  const at = (wanted: ProtectionGap["level"]) => all.filter(({ level }) => level === wanted);
  return [...(at("fault").length > 0 ? at("fault") : at("unknown")), ...at("warning")];
}

function unseen(view: ClusterView | null): ProtectionGap {
  return consequence(unknown(view === null ? "No node has a current report" : "Pacemaker does not answer"));
}

function pairGaps({ hasQuorum, isQuorumForced, isMaintenance }: ClusterView): ProtectionGap[] {
  return [
    ...(hasQuorum ? [] : ["The pair has no quorum: no node may start a group"]),
    ...(isQuorumForced ? ["Quorum is forced: one node runs the groups without a second vote"] : []),
    ...(isMaintenance ? ["The pair is in maintenance: no group fails over until you end it"] : []),
  ].map((text) => consequence(fault(text)));
}

function fencingGaps({ fencing, engine, nodes }: MscsPolicy, view: ClusterView | null): ProtectionGap[] {
  if (fencing === null)
    return [
      fault(
        "There is no fencing: if the nodes lose contact with each other, both may run the same group. Set up fencing for the pair",
      ),
    ];
  if (engine === "made" && needsUnfencing(fencing.agent))
    return [fault(`Fencing does not cut a node off: ${unfencingText(fencing.agent)}. ${powerFencingFix}`)];
  if (view === null) return [];
  if (!view.fencingEnabled)
    return [fault("Fencing is switched off in Pacemaker (stonith-enabled). Revert this change")];
  if (view.fencing.length < (engine === "made" ? nodes.length : 1))
    return [fault("A node cannot be fenced: Pacemaker has no fence device for it. Revert this change")];
  return view.fencing.flatMap(({ device, working, why }) => {
    if (working === true) return [];
    return working === null
      ? [unknown(`Fencing by ${device} is not verified: ${why ?? "it has not been checked yet"}`)]
      : [
          fault(
            `Fencing by ${device} does not work: ${why ?? "its check failed"}. Repair it; if the problem is still shown a minute later, clear the failures of the pair`,
          ),
        ];
  });
}

function witnessGaps({ witness }: MscsPolicy, { view, witnessOnline }: ProtectionEvidence): ProtectionGap[] {
  if (witness === null)
    return [
      fault(
        "There is no witness: if the nodes lose contact with each other, the one that is cut off may fence the healthy one. Add a witness to the pair",
      ),
    ];
  const { node } = witness;
  const { votes = null, why = null, onlyFor } = view?.witness ?? {};
  const cause = why === null ? "" : `: ${why}`;
  // Corosync's own count outweighs the absence of the witness's agent.
  if (votes === true) return [];
  if (votes === false)
    return [
      fault(
        onlyFor === undefined
          ? `Witness ${node} does not vote${cause}. If a node is lost now, all groups stop`
          : `Witness ${node} votes only with ${onlyFor}${cause}. If ${onlyFor} is lost now, all groups stop`,
      ),
    ];
  if (witnessOnline === false)
    return [
      fault(
        `Witness ${node} does not report. If it is down and a node is lost, all groups stop. Bring it back`,
      ),
    ];
  return view === null ? [] : [unknown(`Corosync has not reported a vote of witness ${node}`)];
}

function standbyGaps(
  policy: MscsPolicy,
  view: ClusterView,
  reports: readonly NodeReadiness[],
): ProtectionGap[] {
  const nodes = policy.nodes.flatMap(({ node }) =>
    nodeGaps(
      node,
      view.nodes.find(({ name }) => name === node),
    ),
  );
  if (nodes.length > 0) return nodes;
  const isWanted = (group: string | null): boolean =>
    !view.groups.some(({ name, isOrderedOffline }) => name === group && isOrderedOffline);
  return [
    ...policy.groups.filter(({ name }) => isWanted(name)).flatMap((group) => groupGaps(policy, view, group)),
    ...obstaclesOf(policy, reports)
      .filter(({ group }) => isWanted(group))
      .map((obstacle) => (obstacle.isCertain ? fault : warning)(obstacleText(obstacle))),
    ...reports.flatMap(({ node, error }) =>
      error === undefined ? [] : [unknown(`${node} cannot check what its groups need: ${error}`)],
    ),
    // Only a node itself knows whether it reaches the witness and has what the groups need.
    ...policy.nodes
      .filter(({ node }) => !reports.some((report) => report.node === node))
      .map(({ node }) => unknown(`${node} does not report its own state`)),
  ];
}

function nodeGaps(name: string, node: NodeView | undefined): ProtectionGap[] {
  if (node === undefined)
    return [
      fault(
        `${name} is no member of the pair (evicted, or not joined yet): there is no node to take over. Rebuild it, or take it out of the fleet file`,
      ),
    ];
  const { state } = node;
  if (state === "up") return [];
  if (state === "paused")
    return [consequence(fault(`${name} is paused: it takes over no group until you resume it`))];
  return [
    fault(`${name} is ${state === "unclean" ? "lost" : state}: until it is back, no node can take over`),
  ];
}

function groupGaps(policy: MscsPolicy, view: ClusterView, group: MscsGroup): ProtectionGap[] {
  const names = policy.nodes.map(({ node }) => node);
  const possible = possibleOwnersOf(group, names);
  if (possible.length < names.length)
    return [
      warning(
        `Group ${group.name} does not fail over: possibleOwners allows ${possible.join() || "no node"} only`,
      ),
    ];
  const seen = view.groups.find(({ name }) => name === group.name);
  if (seen === undefined) return [];
  const gaps = names
    .filter((node) => node !== seen.owner)
    .flatMap((node) => {
      const why = whyNoTakeover(policy, view, { group, seen, node });
      return why === null ? [] : [fault(`${node} cannot take over ${group.name}: ${why}`)];
    });
  return seen.state === "online" ? gaps : gaps.map(consequence);
}

/** Null = nothing that Pacemaker or the network shows keeps `node` from starting the group. */
function whyNoTakeover(
  policy: MscsPolicy,
  view: ClusterView,
  { group, seen, node }: { group: MscsGroup; seen: GroupView; node: string },
): string | null {
  const dead = policy.networks.find(
    ({ name, subnet }) =>
      hasAddressIn(group, subnet) &&
      view.networks.some(
        (network) =>
          network.name === name &&
          network.interfaces.some((item) => item.node === node && item.state === "failed"),
      ),
  );
  if (dead !== undefined) return `its interface in network ${dead.name} is down. Check the cable`;
  const ban = seen.bans?.find((item) => item.node === node);
  if (ban !== undefined) return `the constraint ${ban.id} bans it. Remove that constraint`;
  const state = stateOf(policy, view);
  const peer = policy.nodes.find((item) => item.node !== node)?.node ?? node;
  const event = { kind: "nodeLoss", node: peer } as const;
  const membership = membershipAfter(policy, state, event);
  const why = whyNot({ policy, state, event, membership, group, from: seen.owner }, node);
  return why && `${why}. Fix the cause, then run bulkhead mscs clear ${policy.cluster}:${group.name}`;
}

function hasAddressIn({ resources }: MscsGroup, subnet: string): boolean {
  const cidr = parseCidr(subnet);
  return cidr !== null && resources.some((item) => item.type === "ipAddress" && inSubnet(item.address, cidr));
}

function linkGaps(policy: MscsPolicy, view: ClusterView | null): ProtectionGap[] {
  const links = policy.networks.filter(({ link }) => link !== null);
  if (links.length < 2)
    return [
      warning(
        "Only one network carries heartbeats: its cable or switch is a single point of failure. Add a second one",
      ),
    ];
  return (view?.networks ?? [])
    .filter(
      ({ name, state }) =>
        (state === "down" || state === "partitioned") && links.some((link) => link.name === name),
    )
    .map(({ name, state }) =>
      warning(`Network ${name} is ${state}: only one other network carries heartbeats. Repair it`),
    );
}
