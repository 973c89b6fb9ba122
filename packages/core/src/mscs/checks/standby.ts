/** Checks that both nodes are up, and that the standby could take over each group now. */

import { fixWith } from "../../fixes/fix.ts";
import { defineMessages, type Message, render, serviceId, termPort } from "../../fleet/index.ts";
import { gapKeys } from "../../stored/problem-keys.ts";
import { usesWitnessTerm } from "../fencing/needs.ts";
import { faultText, type ReportedFault, riskOf } from "../live/instances.ts";
import { withoutTrials } from "../live/trials.ts";
import type { ClusterView, GroupView } from "../live/view.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import { isOnNetwork, nodesOf, peerName } from "../validation/facts.ts";
import { isPaused, type Scenario, whyNot } from "../what-if/reasons.ts";
import { stateOf } from "../what-if/state.ts";
import { membershipAfter } from "../what-if/votes.ts";
import {
  consequence,
  fault,
  gapFix,
  type LivePair,
  type PairCheck,
  type PairFinding,
  unknown,
  withView,
} from "./check.ts";
import { failoverGroups } from "./groups.ts";
import { gatewayObstacle, instanceObstacle, reachesGateway, type TakeoverFinding } from "./takeover.ts";

export const standbyChecks: readonly PairCheck[] = [
  {
    watch: withView((view, { policy }) => policy.nodes.flatMap(({ node }) => nodeGaps(view, node))),
    whatIf: redundancyWarnings,
  },
  { watch: withView(failoverGaps) },
  {
    blocks: ({ pair, group, needed = [], node }) =>
      [group, ...needed].flatMap((each) => instanceObstacle(pair, each, node) ?? [])[0] ?? null,
  },
  { blocks: gatewayObstacle },
];

/** A group that runs elsewhere, and the node that would take it over. */
interface Standby {
  policy: MscsPolicy;
  group: MscsGroup;
  seen: GroupView;
  node: string;
}

const noTakeover = ({ policy, group, node }: Standby, why: string): string =>
  `${node} cannot take over ${serviceId(policy.cluster, group.name)}: ${why}`;

const say = defineMessages({
  "node-evicted": (node: string) => ({
    message: `${node} is not a member of the pair (evicted or not yet joined), so no node can take over`,
    fix: "Rebuild it, or remove it from the fleet file",
  }),
  "node-paused": (node: string) => `${node} is paused: it cannot take over groups until you resume it`,
  "node-down": (node: string, state: string) =>
    `${node} is ${state === "unclean" ? "lost" : state}: until it is back, the other node has no standby`,
  unready: (standby: Standby, obstacle: TakeoverFinding["text"]) => {
    const { message, ...fix } = render(obstacle);
    return { message: noTakeover(standby, message), ...fix };
  },
  "interface-down": (standby: Standby, network: string) =>
    noTakeover(standby, `its interface on network ${network} is down. Check the cable`),
  banned: (standby: Standby, constraint: string) =>
    noTakeover(standby, `the constraint ${constraint} bans it. Remove that constraint`),
  "would-not-start": (standby: Standby, why: Message) => {
    const { policy, group } = standby;
    const clear = { kind: "group", verb: "clear", cluster: policy.cluster, group: group.name } as const;
    return { message: noTakeover(standby, render(why)), ...gapFix(fixWith`Fix the cause, then ${clear}.`) };
  },
  "not-pinged": (node: string, group: string) => `${node} has not checked the gateways of ${group} yet`,
  "term-not-agreed": (group: string) => `The nodes have not agreed on the witness's term for ${group} yet`,
  "witness-silent": (witness: string, nodes: string[], group: string) => ({
    message: `Witness ${witness} does not answer ${nodes.join(" and ")}: if a node fails now, ${group} stops committing`,
    fix: `Open TCP port ${termPort} on it, and check its unit bulkhead-terms`,
  }),
  "at-risk": (group: string, resource: string, said: string) =>
    `${group}/${resource}: ${said.replace(/\.$/, "")}`,

  "all-paused": () => "Neither node is accepting groups. Resume one of them.",
  "no-redundancy": (node: string) => `No redundancy: ${node} is the only node that can run groups.`,
});

function nodeGaps(view: ClusterView, node: string): PairFinding[] {
  const state = view.nodes.find(({ name }) => name === node)?.state;
  if (state === "up") return [];
  if (state === undefined) return [fault(gapKeys.nodeEvicted(node), say("node-evicted", node))];
  if (state === "paused") return [consequence(fault(`paused ${node}`, say("node-paused", node)))];
  return [{ ...fault(gapKeys.nodeDown(node, state), say("node-down", node, state)), missing: node }];
}

function redundancyWarnings(scenario: Scenario): Message[] {
  const { membership } = scenario;
  const [only, second] = membership.members.filter((name) => !isPaused(scenario, name));
  if (!membership.hasQuorum || second !== undefined) return [];
  return [only === undefined ? say("all-paused") : say("no-redundancy", only)];
}

function failoverGaps(view: ClusterView, pair: LivePair): PairFinding[] {
  const { policy } = pair;
  return failoverGroups(policy).flatMap((group) => {
    const seen = view.groups.find(({ name }) => name === group.name);
    if (seen === undefined) return [];
    const others = nodesOf(policy).filter((node) => node !== seen.owner);
    const gaps = others.flatMap((node) => takeoverGaps(pair, view, { policy, group, seen, node }));
    // A replica that is not ready has no term either, and neither has a pair whose witness is down.
    const terms = gaps.length > 0 || view.witness.votes === false ? [] : termGaps(policy, group, seen);
    const all = [...primaryGaps(seen), ...gaps, ...terms].map((gap) => ({ ...gap, group: group.name }));
    return seen.state === "online" ? all : all.map(consequence);
  });
}

function takeoverGaps({ obstacleOf }: LivePair, view: ClusterView, standby: Standby): PairFinding[] {
  const { seen, node, group } = standby;
  const topic = `${node} ${group.name}`;
  const obstacle = obstacleOf(seen, node);
  if (obstacle !== null)
    return [{ ...obstacle, ...fault(`unready ${topic}`, say("unready", standby, obstacle.text)), node }];
  const why = whyBarred(view, standby);
  if (why !== null) return [fault(`takeover ${topic}`, why)];
  return seen.gateways && reachesGateway(seen, node) === null
    ? [unknown(`gateways ${topic}`, say("not-pinged", node, group.name))]
    : [];
}

/** A takeover without fencing needs both nodes to be able to win the witness's term. */
function termGaps({ witness }: MscsPolicy, group: MscsGroup, seen: GroupView): PairFinding[] {
  const database = group.resources.find(usesWitnessTerm);
  const instances = seen.resources.find(({ name }) => name === database?.name)?.instances ?? [];
  const unready = instances.filter((instance) => instance.witness !== "ready");
  if (witness === null || unready.length === 0) return [];
  const silent = unready.filter((instance) => instance.witness === "silent").map(({ node }) => node);
  const key = `term ${group.name}`;
  if (silent.length === 0) return [unknown(key, say("term-not-agreed", group.name))];
  return [fault(key, say("witness-silent", witness.node, silent, group.name))];
}

function primaryGaps({ name: group, resources }: GroupView): PairFinding[] {
  return resources.flatMap(({ name, instances = [] }) => {
    const primary = instances.find(({ role }) => role === "primary");
    const risk = primary && riskOf(primary);
    const gap = (said: ReportedFault) =>
      fault(`primary ${group} ${name}`, say("at-risk", group, name, faultText(said)));
    return [
      ...(risk ? [gap(risk)] : []),
      ...(primary?.outage ? [consequence(gap({ cause: primary.outage, fix: primary.outageFix }))] : []),
    ];
  });
}

/** Returns null if Pacemaker would start the group on `node` after the loss of its peer. */
function whyBarred(view: ClusterView, standby: Standby): PairFinding["text"] | null {
  const { policy, group, seen, node } = standby;
  const failed = view.networks
    .filter(({ interfaces }) => interfaces.some((item) => item.node === node && item.state === "failed"))
    .map(({ name }) => name);
  const dead = policy.networks.find(
    (network) =>
      failed.includes(network.name) &&
      group.resources.some((item) => item.type === "ipAddress" && isOnNetwork(item.address, network)),
  );
  if (dead !== undefined) return say("interface-down", standby, dead.name);
  const ban = seen.bans?.find((item) => item.node === node);
  if (ban !== undefined) return say("banned", standby, ban.id);
  const state = stateOf(policy, withoutTrials(view));
  const event = { kind: "nodeLoss", node: peerName(policy, node) } as const;
  const membership = membershipAfter(policy, state, event);
  const why = whyNot({ policy, state, event, membership, group, from: seen.owner }, node);
  return why && say("would-not-start", standby, why);
}
