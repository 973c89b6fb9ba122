/** Checks that both nodes are up, and that the standby could take over each group now. */
import { fixWith } from "../../fixes/fix.ts";
import { inSubnet, parseCidr, serviceId, termPort } from "../../fleet/index.ts";
import { gapKeys } from "../../released/gap-keys.ts";
import { usesWitnessTerm } from "../fencing/needs.ts";
import { riskOf } from "../live/instances.ts";
import { withoutTrials } from "../live/trials.ts";
import type { ClusterView, GroupView } from "../live/view.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import { isPaused, type Scenario, whyNot } from "../what-if/reasons.ts";
import { stateOf } from "../what-if/state.ts";
import { membershipAfter } from "../what-if/votes.ts";
import {
  consequence,
  fault,
  type Gap,
  gapFix,
  type LivePair,
  type PairCheck,
  unknown,
  withView,
} from "./check.ts";
import { failoverGroups } from "./groups.ts";
import { gatewayObstacle, instanceObstacle, reachesGateway } from "./takeover.ts";

export const standbyChecks: readonly PairCheck[] = [
  {
    watch: withView((view, { policy }) => policy.nodes.flatMap(({ node }) => nodeGaps(view, node))),
    whatIf: redundancyWarnings,
  },
  {
    watch: withView((view, pair) =>
      failoverGroups(pair.policy).flatMap((group) => groupGaps(pair, view, group)),
    ),
  },
  {
    blocks: ({ pair, group, needed = [], node }) =>
      [group, ...needed].flatMap((each) => instanceObstacle(pair, each, node) ?? [])[0] ?? null,
  },
  { blocks: gatewayObstacle },
];

function nodeGaps(view: ClusterView, node: string): Gap[] {
  const state = view.nodes.find(({ name }) => name === node)?.state;
  if (state === "up") return [];
  if (state === undefined) {
    const cause = `${node} is not a member of the pair (evicted or not yet joined), so there is no standby`;
    return [fault(gapKeys.nodeEvicted(node), cause, "Rebuild it, or remove it from the fleet file")];
  }
  if (state === "paused")
    return [
      consequence(
        fault(`paused ${node}`, `${node} is paused: it cannot take over groups until you resume it`),
      ),
    ];
  const cause = `${node} is ${state === "unclean" ? "lost" : state}: there is no standby until it is back`;
  return [{ ...fault(gapKeys.nodeDown(node, state), cause), missing: node }];
}

function redundancyWarnings(scenario: Scenario): string[] {
  const { membership } = scenario;
  const [only, second] = membership.members.filter((name) => !isPaused(scenario, name));
  if (!membership.hasQuorum || second !== undefined) return [];
  return [
    only === undefined
      ? "Neither node is accepting groups. Resume one of them."
      : `No redundancy: ${only} is the only node that can run groups.`,
  ];
}

function groupGaps(pair: LivePair, view: ClusterView, group: MscsGroup): Gap[] {
  const { policy } = pair;
  const seen = view.groups.find(({ name }) => name === group.name);
  if (seen === undefined) return [];
  const gaps = policy.nodes
    .filter(({ node }) => node !== seen.owner)
    .flatMap(({ node }) => takeoverGaps(pair, view, { group, seen, node }));
  // A replica that is not ready has no term either, and neither has a pair whose witness is down.
  const terms = gaps.length > 0 || view.witness.votes === false ? [] : termGaps(policy, group, seen);
  const all = [...primaryGaps(seen), ...gaps, ...terms].map((gap) => ({ ...gap, group: group.name }));
  return seen.state === "online" ? all : all.map(consequence);
}

function takeoverGaps({ policy, obstacleOf }: LivePair, view: ClusterView, takeover: Takeover): Gap[] {
  const [{ seen, node }, { name: group }, { cluster }] = [takeover, takeover.group, policy];
  const gap = (why: string): Gap =>
    fault(`takeover ${node} ${group}`, `${node} cannot take over ${serviceId(cluster, group)}: ${why}`);
  const obstacle = obstacleOf(seen, node);
  if (obstacle !== null) {
    const { cause, ...rest } = obstacle;
    return [{ ...gap(cause), ...rest, key: `unready ${node} ${group}`, node }];
  }
  const why = whyBarred(policy, view, takeover);
  if (why !== null) return [gap(why)];
  const failure = whyNoTakeover(policy, view, takeover);
  const clear = { kind: "group", verb: "clear", cluster, group } as const;
  if (failure !== null) return [{ ...gap(failure), ...gapFix(fixWith`Fix the cause, then ${clear}.`) }];
  return seen.gateways && reachesGateway(seen, node) === null
    ? [unknown(`gateways ${node} ${group}`, `${node} has not checked the gateways of ${group} yet`)]
    : [];
}

/** A takeover without fencing needs both nodes to be able to win the witness's term. */
function termGaps({ witness }: MscsPolicy, group: MscsGroup, seen: GroupView): Gap[] {
  const database = group.resources.find(usesWitnessTerm);
  const instances = seen.resources.find(({ name }) => name === database?.name)?.instances ?? [];
  const unready = instances.filter((instance) => instance.witness !== "ready");
  if (witness === null || unready.length === 0) return [];
  const silent = unready.filter((instance) => instance.witness === "silent").map(({ node }) => node);
  const key = `term ${group.name}`;
  if (silent.length === 0)
    return [unknown(key, `The nodes have not agreed on the witness's term for ${group.name} yet`)];
  const cause = `Witness ${witness.node} does not answer ${silent.join(" and ")}: if a node fails now, ${group.name} stops committing`;
  return [fault(key, cause, `Open TCP port ${termPort} on it, and check its unit bulkhead-terms`)];
}

function primaryGaps({ name: group, resources }: GroupView): Gap[] {
  return resources.flatMap(({ name, instances = [] }) => {
    const primary = instances.find(({ role }) => role === "primary");
    const risk = primary && riskOf(primary);
    const gap = (text: string) =>
      fault(`primary ${group} ${name}`, `${group}/${name}: ${text.replace(/\.$/, "")}`);
    return [...(risk ? [gap(risk)] : []), ...(primary?.outage ? [consequence(gap(primary.outage))] : [])];
  });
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
