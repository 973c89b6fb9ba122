/**
 * Determines whether a pair would survive the loss of either node. It is protected only if there is current
 * evidence for every requirement.
 */

import { type Fix, fixWith } from "../../fixes/fix.ts";
import { formatList, inSubnet, parseCidr } from "../../fleet/index.ts";
import { needsFencing } from "../fencing/needs.ts";
import { fencingGaps } from "../fencing/protection.ts";
import { termGaps } from "../fencing/term-gaps.ts";
import { possibleOwnersOf } from "../pacemaker/compile-group.ts";
import { type NodeReadiness, obstaclesOf, obstacleText } from "../readiness/obstacles.ts";
import { uncomparedServers } from "../readiness/postgres-servers.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import { whyNot } from "../what-if/reasons.ts";
import { stateOf } from "../what-if/state.ts";
import { membershipAfter } from "../what-if/votes.ts";
import { riskOf } from "./instances.ts";
import { gapKeys } from "./protection-keys.ts";
import { reachesGateway, type TakeoverObstacle, takeoverObstacle } from "./takeover.ts";
import { withoutTrials } from "./trials.ts";
import type { ClusterView, GroupView, NodeView } from "./view.ts";

export interface Protection {
  isProtected: boolean;
  /** No fault is known, but evidence is missing. `isProtected` is false in this case. */
  isUnknown?: true;
  /** The reasons why the pair is unprotected or unknown, with fixes, followed by the warnings. */
  why: string[];
  /** The entries of `why` that are only warnings. They do not make the pair unprotected. */
  warnings: string[];
  /** The entries of `why` that are failed fence tests. Absent if there are none. */
  failedTests?: string[];
}

export interface ProtectionEvidence {
  /** Null if neither node has a current view. */
  view: ClusterView | null;
  /** False if the witness's agent is offline or reports that qnetd is not running. Null if unknown. */
  witnessOnline: boolean | null;
  /** The nodes that have a current report and can reach Pacemaker. */
  reports: readonly NodeReadiness[];
  /** The nodes whose last fence test failed. */
  failedTests?: readonly { node: string; failure: string }[];
}

/** A reason why a pair may not be protected. */
export interface ProtectionGap {
  level: "fault" | "unknown" | "warning";
  text: string;
  /** Identifies the gap in incidents, regardless of its wording. Warnings have none. */
  key?: string;
  /**
   * The gap results from a state that is already reported, such as a pause or lost quorum, so it needs no
   * separate alert.
   */
  isConsequence?: true;
  isFailedTest?: true;
  /** The two parts of `text`, if Bulkhead can carry out the fix. */
  parts?: Fix & { message: string };
  /** The node or witness whose absence is the gap. The pair has then lost redundancy, but is built correctly. */
  missing?: string;
  /** The standby is up, but its replica, its instance or its path to the gateways is not ready for this group. */
  unready?: TakeoverObstacle & { node: string; group: string };
}

const fault = (key: string, text: string): ProtectionGap => ({ level: "fault", text, key });
const unknown = (key: string, text: string): ProtectionGap => ({ level: "unknown", text, key });
const warning = (text: string): ProtectionGap => ({ level: "warning", text });
const faultWithFix = (key: string, message: string, fix: Fix): ProtectionGap => ({
  ...fault(key, `${message} ${fix.fix}`.replace(/\.$/, "")),
  parts: { message, ...fix },
});
const without = (missing: string, gap: ProtectionGap): ProtectionGap => ({ ...gap, missing });
const consequence = (gap: ProtectionGap): ProtectionGap => ({ ...gap, isConsequence: true });

export function protectionOf(gaps: readonly ProtectionGap[]): Protection {
  const warnings = gaps.filter(({ level }) => level === "warning").map(({ text }) => text);
  const failedTests = gaps.filter(({ isFailedTest }) => isFailedTest).map(({ text }) => text);
  const isUnknown = gaps.some(({ level }) => level === "unknown");
  return {
    isProtected: warnings.length === gaps.length,
    ...(failedTests.length > 0 ? { failedTests } : isUnknown && { isUnknown }),
    why: gaps.map(({ text }) => text),
    warnings,
  };
}

/** Returns the faults (or the unknowns, if there are no faults), followed by the warnings. */
export function protectionGaps(policy: MscsPolicy, evidence: ProtectionEvidence): ProtectionGap[] {
  const view = evidence.view?.engineBlind === null ? evidence.view : null;
  const all = [
    ...(view === null ? [missingViewGap(evidence.view)] : pairGaps(view)),
    ...fencingGaps(policy, view),
    ...witnessGaps(policy, evidence),
    ...(view === null ? [] : standbyGaps(policy, view, evidence.reports)),
    ...linkGaps(policy, evidence.view),
  ];
  const at = (wanted: ProtectionGap["level"]) => all.filter(({ level }) => level === wanted);
  // These hide no unknowns, because a drill disregards them and must see the rest.
  const failedTests = (evidence.failedTests ?? []).map(
    ({ node, failure }): ProtectionGap => ({
      ...faultWithFix(
        `fence-test ${node}`,
        `The last fence test of ${node} failed. ${failure}`,
        fixWith`Repair its fencing, then ${{ kind: "drill", target: node }}.`,
      ),
      isFailedTest: true,
    }),
  );
  const gaps = [...(at("fault").length > 0 ? at("fault") : at("unknown")), ...at("warning")];
  return needsFencing(policy.groups)
    ? [...failedTests, ...gaps]
    : [...gaps, ...failedTests.map(({ text }) => warning(text))];
}

function missingViewGap(view: ClusterView | null): ProtectionGap {
  return consequence(
    unknown("view", view === null ? "No node has a current report" : "Pacemaker is not responding"),
  );
}

function pairGaps({ hasQuorum, isQuorumForced, isMaintenance }: ClusterView): ProtectionGap[] {
  return [
    ...(hasQuorum ? [] : ["The pair has no quorum: neither node can start a group"]),
    ...(isQuorumForced ? ["Quorum is forced: one node runs the groups without a second vote"] : []),
    ...(isMaintenance ? ["The pair is in maintenance: groups do not fail over until you turn it off"] : []),
  ].map((text) => consequence(fault("pair", text)));
}

export const withoutWitness =
  "if the nodes lose contact with each other, the one that is cut off may fence the healthy one";

function witnessGaps({ witness }: MscsPolicy, { view, witnessOnline }: ProtectionEvidence): ProtectionGap[] {
  if (witness === null)
    return [fault(gapKeys.noWitness, `There is no witness: ${withoutWitness}. Add a witness to the pair`)];
  const { node } = witness;
  const { votes = null, why = null, onlyFor } = view?.witness ?? {};
  const cause = why === null ? "" : `: ${why}`;
  // Corosync's vote count takes precedence over the state of the witness's agent.
  if (votes === true) return [];
  if (votes === false)
    return [
      without(
        node,
        fault(
          gapKeys.witnessNotVoting(node, onlyFor, why !== null),
          onlyFor === undefined
            ? `Witness ${node} is not voting${cause}. If a node fails now, all groups stop`
            : `Witness ${node} is voting only for ${onlyFor}${cause}. If ${onlyFor} fails now, all groups stop`,
        ),
      ),
    ];
  if (witnessOnline === false)
    return [
      without(
        node,
        fault(
          gapKeys.witnessOffline(node),
          `Witness ${node} is not reporting. If it is down and a node fails, all groups stop. Bring it back online`,
        ),
      ),
    ];
  return view === null ? [] : [unknown("witness", `Corosync has not reported a vote from witness ${node}`)];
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
      .map((obstacle) =>
        obstacle.isCertain
          ? fault(`obstacle ${obstacle.node} ${obstacle.group ?? ""}`, obstacleText(obstacle))
          : warning(obstacleText(obstacle)),
      ),
    ...reports.flatMap(({ node, error }) =>
      error === undefined
        ? []
        : [unknown(`readiness ${node}`, `${node} cannot check the prerequisites of its groups: ${error}`)],
    ),
    ...uncomparedServers(policy, reports)
      .filter(({ group, resource }) =>
        view.groups
          .find(({ name }) => name === group.name)
          ?.resources.some(
            (seen) =>
              seen.name === resource.name &&
              (seen.instances ?? [seen]).every(({ state }) => state === "online"),
          ),
      )
      .map(({ group, resource }) => `${group.name}/${resource.name}`)
      .map((name) =>
        unknown(`comparison ${name}`, `The nodes' settings for ${name} have not been compared yet`),
      ),
    // Only the node itself knows whether it can reach the witness and start the groups.
    ...policy.nodes
      .filter(({ node }) => !reports.some((report) => report.node === node))
      .map(({ node }) => unknown(`report ${node}`, `${node} is not reporting its state`)),
  ];
}

function nodeGaps(name: string, node: NodeView | undefined): ProtectionGap[] {
  if (node === undefined)
    return [
      fault(
        gapKeys.nodeEvicted(name),
        `${name} is not a member of the pair (evicted or not yet joined), so there is no standby. Rebuild it, or remove it from the fleet file`,
      ),
    ];
  const { state } = node;
  if (state === "up") return [];
  if (state === "paused")
    return [
      consequence(
        fault(`paused ${name}`, `${name} is paused: it cannot take over groups until you resume it`),
      ),
    ];
  return [
    without(
      name,
      fault(
        gapKeys.nodeDown(name, state),
        `${name} is ${state === "unclean" ? "lost" : state}: there is no standby until it is back`,
      ),
    ),
  ];
}

function groupGaps(policy: MscsPolicy, view: ClusterView, group: MscsGroup): ProtectionGap[] {
  const names = policy.nodes.map(({ node }) => node);
  const possible = possibleOwnersOf(group, names);
  if (possible.length < names.length)
    return [
      warning(
        `Group ${group.name} cannot fail over: possibleOwners allows ${possible.length === 0 ? "no node" : `only ${possible.join()}`}`,
      ),
    ];
  const manual = group.resources.find((item) => item.type === "replicatedPostgresql" && !item.synchronous);
  if (manual !== undefined)
    return [
      fault(
        `asynchronous ${group.name}`,
        `Group ${group.name} does not fail over automatically, because ${manual.name} is replicated asynchronously`,
      ),
    ];
  const seen = view.groups.find(({ name }) => name === group.name);
  if (seen === undefined) return [];
  const gaps = names
    .filter((node) => node !== seen.owner)
    .flatMap((node) => {
      const [key, lead] = [`takeover ${node} ${group.name}`, `${node} cannot take over ${group.name}`];
      const gap = (why: string) => fault(key, `${lead}: ${why}`);
      const obstacle = takeoverObstacle(policy.cluster, seen, node);
      if (obstacle !== null)
        return [
          { ...gap(`${obstacle.cause}. ${obstacle.fix}`), unready: { ...obstacle, node, group: group.name } },
        ];
      const why = whyBarred(policy, view, { group, seen, node });
      if (why !== null) return [gap(why)];
      const failure = whyNoTakeover(policy, view, { group, seen, node });
      const clear = { kind: "group", verb: "clear", cluster: policy.cluster, group: group.name } as const;
      if (failure !== null)
        return [faultWithFix(key, `${lead}: ${failure}.`, fixWith`Fix the cause, then ${clear}.`)];
      return seen.gateways && reachesGateway(seen, node) === null
        ? [
            unknown(
              `gateways ${node} ${group.name}`,
              `${node} has not checked the gateways of ${group.name} yet`,
            ),
          ]
        : [];
    });
  // A replica that is not ready has no term either, and neither has a pair whose witness is down.
  const terms = gaps.length > 0 || view.witness.votes === false ? [] : termGaps(policy, group, seen);
  const all = [...primaryGaps(seen), ...gaps, ...terms];
  return [...(seen.state === "online" ? all : all.map(consequence)), ...designWarnings(group, seen)];
}

function primaryGaps({ name: group, resources }: GroupView): ProtectionGap[] {
  return resources.flatMap(({ name, instances = [] }) => {
    const primary = instances.find(({ role }) => role === "primary");
    const risk = primary && riskOf(primary);
    const gap = (text: string) =>
      fault(`primary ${group} ${name}`, `${group}/${name}: ${text.replace(/\.$/, "")}`);
    return [...(risk ? [gap(risk)] : []), ...(primary?.outage ? [consequence(gap(primary.outage))] : [])];
  });
}

/** Losses that the fleet file accepts. */
function designWarnings(group: MscsGroup, { resources }: GroupView): ProtectionGap[] {
  const { name, apartFrom = [] } = group;
  const asynchronous = resources.filter(({ instances }) =>
    instances?.some(({ replication }) => replication === "asynchronous"),
  );
  return [
    ...asynchronous.map(
      (item) => `${name}/${item.name} is replicated asynchronously: a failover can lose its last writes`,
    ),
    ...group.resources
      .filter((item) => item.type === "replicatedPostgresql" && item.strict)
      .map((item) => `${name}/${item.name} is strict: commits wait for as long as either node is down`),
    ...(apartFrom.length === 0
      ? []
      : [
          `Group ${name} goes offline if a node fails, because it never runs beside ${formatList(apartFrom)}`,
        ]),
  ].map(warning);
}

interface Takeover {
  group: MscsGroup;
  seen: GroupView;
  node: string;
}

/** Returns null unless a failed interface or a constraint keeps the group off `node`. */
function whyBarred(policy: MscsPolicy, view: ClusterView, { group, seen, node }: Takeover): string | null {
  const dead = policy.networks.find(
    ({ name, subnet }) =>
      hasAddressIn(group, subnet) &&
      view.networks.some(
        (network) =>
          network.name === name &&
          network.interfaces.some((item) => item.node === node && item.state === "failed"),
      ),
  );
  if (dead !== undefined) return `its interface on network ${dead.name} is down. Check the cable`;
  const ban = seen.bans?.find((item) => item.node === node);
  return ban === undefined ? null : `the constraint ${ban.id} bans it. Remove that constraint`;
}

/** Returns null if Pacemaker would start the group on `node` after the loss of its peer. */
function whyNoTakeover(
  policy: MscsPolicy,
  view: ClusterView,
  { group, seen, node }: Takeover,
): string | null {
  const state = stateOf(policy, withoutTrials(view));
  const peer = policy.nodes.find((item) => item.node !== node)?.node ?? node;
  const event = { kind: "nodeLoss", node: peer } as const;
  const membership = membershipAfter(policy, state, event);
  return whyNot({ policy, state, event, membership, group, from: seen.owner }, node);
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
