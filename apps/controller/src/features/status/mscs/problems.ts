/** The problems of a pair, worst first. */
import { stuckNodes } from "@bulkhead/api/conditions";
import { withPeriod } from "@bulkhead/core/fleet";
import {
  type ClusterView,
  gapText,
  hasReplicatedDatabase,
  isLagging,
  isOutvoted,
  type MscsPolicy,
  type NodeReadiness,
  needsFencing,
  type PairFinding,
  peerOf,
  postgresProblems,
  renderFinding,
  roleOfNodes,
  unreachedWitness,
} from "@bulkhead/core/mscs";
import {
  createProblem,
  type Fix,
  fixWith,
  type PairCode,
  type Problem,
  type ProblemFacts,
  type Wording,
  worstFirst,
} from "@bulkhead/core/problems";
import type { Service } from "@bulkhead/core/services";
import type { LiveFleet } from "../../../base/reports/live-fleet.ts";
import type { NodeReport, ReportedView } from "../../../base/reports/pair-reports.ts";
import { wrongClocks } from "../../../base/reports/wrong-clocks.ts";
import { causeCodes } from "./causes.ts";
import { differingCopies } from "./cib-copies.ts";
import { nodeDownText } from "./node-down.ts";

export interface PairFacts {
  policy: MscsPolicy;
  live: LiveFleet;
  nodes: readonly NodeReport[];
  best: ReportedView | null;
  gaps: readonly PairFinding[];
  reports: readonly NodeReadiness[];
  drift: readonly string[];
  services: readonly Service[];
}

/** A problem without its place and key. `topic` distinguishes problems that have the same code and no subject. */
type Draft = ProblemFacts & { topic?: string } & {
    [Code in PairCode]: { code: Code } & Wording<Code>;
  }[PairCode];
type Group = ClusterView["groups"][number];

export function pairProblems(facts: PairFacts): Problem[] {
  const { cluster: name } = facts.policy;
  const byKey = new Map<string, Problem>();
  for (const { code, topic = "", ...details } of drafts(facts)) {
    const { subject } = details;
    const key = `${name} ${causeCodes[code]} ${subject ? `${subject.kind} ${subject.name}` : topic}`;
    const problem = createProblem(code, { kind: "mscs", name }, { ...details, key });
    // Several resources of a group can have warnings, and several things can keep a node from starting a group.
    const first = byKey.get(key);
    if (first) first.message += ` ${problem.message}`;
    else byKey.set(key, problem);
  }
  return worstFirst([...byKey.values()]);
}

/** Without a current view, everything else would be out of date, so only the missing reports are listed. */
function drafts(facts: PairFacts): Draft[] {
  const { policy, live, best } = facts;
  const offline = offlineMembers(facts);
  const { cluster } = policy;
  if (!best?.isFresh)
    return [{ code: "pair-not-reporting", args: { cluster }, ...(best && { since: best.at }) }, ...offline];
  const { view, from } = best;
  if (view.engineBlind !== null)
    return [{ code: "pacemaker-not-responding", args: { node: from, error: view.engineBlind } }, ...offline];
  return [
    ...quorumProblems(facts, best),
    ...viewProblems(facts, view),
    ...facts.gaps.flatMap((gap) => protectionProblems(gap, facts, best)),
    ...postgresProblems(policy, facts.reports),
    ...view.networks.flatMap(networkProblems),
    ...linkProblems(facts),
    ...wrongClocks(policy, live).map(clockProblem),
    ...offline,
    ...copyProblems(facts),
    ...driftProblems(facts),
  ];
}

function offlineMembers({ policy, live }: PairFacts): Draft[] {
  const members = [...policy.nodes, ...(policy.witness === null ? [] : [policy.witness])];
  return members.flatMap(({ node: name }): Draft[] => {
    const entry = live.get(name);
    if (entry?.online) return [];
    const since = entry?.lastSeenAt ?? Number.POSITIVE_INFINITY;
    return [{ code: "member-not-reporting", subject: { kind: "node", name }, args: { node: name }, since }];
  });
}

function quorumProblems({ policy, live }: PairFacts, { view, from }: ReportedView): Draft[] {
  const peer = peerOf(policy, from) ?? "the other node";
  const isAccepted = live.get(peer)?.online !== true && !isOutvoted(view);
  // A replica also needs proof that it has every commit, which quorum doesn't give it.
  const mayForce = isAccepted && !policy.groups.some(hasReplicatedDatabase);
  const witness = unreachedWitness(policy, view);
  const args = { cluster: policy.cluster, node: from, peer, witness, mayForce };
  // A node that has just booted has not reached a healthy witness yet either.
  const { online, status } = live.get(witness ?? "") ?? {};
  const isWitnessLost =
    witness !== null && (!online || (status?.service === "witness" && !status.witness.running));
  if (view.isQuorumForced === true) return [{ code: "quorum-forced", args }];
  return view.hasQuorum ? [] : [{ code: "no-quorum", args, ...(isWitnessLost && { concerns: witness }) }];
}

function viewProblems({ policy }: PairFacts, view: ClusterView): Draft[] {
  const { cluster } = policy;
  const groups = view.groups.flatMap((group) => groupProblems(policy, group));
  const maintenance: Draft = { code: "pair-maintenance", args: { cluster } };
  return [
    ...view.nodes.flatMap((node) => nodeProblems(policy, node, view)),
    ...groups,
    ...(view.isMaintenance ? [maintenance] : []),
  ];
}

/** A node that is down is reported as a gap in the pair's protection. */
function nodeProblems(
  { cluster: pair, groups }: MscsPolicy,
  { name, state, pause }: ClusterView["nodes"][number],
  view: ClusterView,
): Draft[] {
  const subject = { kind: "node", name } as const;
  const args = { cluster: pair, node: name };
  if (state === "paused")
    return [{ code: "node-paused", subject, args: { ...args, keepsGroups: pause === "keep" } }];
  if (state !== "unclean" || !needsFencing(groups)) return [];
  const stuck = stuckNodes({ view }).find(({ node }) => node === name);
  if (stuck) return [{ code: "fence-failed", subject, args: { ...args, groups: stuck.groups } }];
  return [{ code: "node-unclean", subject, args }];
}

/** The state of a group in the fleet file is reported for its service. */
function groupProblems(policy: MscsPolicy, { name, state, resources, isOrderedOffline }: Group): Draft[] {
  const subject = { kind: "group", name } as const;
  if (state === "online")
    return resources.flatMap((resource) => resourceProblems(policy.cluster, name, resource));
  const isManaged = policy.groups.some((group) => group.name === name);
  if (isManaged || isOrderedOffline || state === "pending") return [];
  return [{ code: "group-not-online", subject, args: { cluster: policy.cluster, group: name, state } }];
}

/** A replica that cannot take over is reported as a gap in the pair's protection. */
function resourceProblems(
  pair: string,
  group: string,
  { name, warning, instances = [] }: Group["resources"][number],
): Draft[] {
  const subject = { kind: "group", name: group } as const;
  const warnings = [
    ...(warning === undefined ? [] : [{ text: warning }]),
    ...instances.flatMap(({ node, needs, note, canBePromoted }) =>
      [canBePromoted === false ? undefined : needs, note].flatMap((text) => (text ? { node, text } : [])),
    ),
  ];
  const lagging = instances.filter((item) => item.replication === "synchronous" && isLagging(item));
  const args = { cluster: pair, group, resource: name };
  return [
    ...warnings.map((one): Draft => ({ code: "resource-warning", subject, args: { ...args, ...one } })),
    ...lagging.map(
      (replica): Draft => ({
        code: "replica-lagging",
        concerns: replica.node,
        subject,
        args: { ...args, replica },
      }),
    ),
  ];
}

/** Gaps that are only warnings either describe how the pair was built, or are reported as network problems. */
function protectionProblems(gap: PairFinding, facts: PairFacts, best: ReportedView): Draft[] {
  const { services } = facts;
  const { key: topic, isConsequence, missing, node, outlook } = gap;
  if (gap.severity === "warn" || isConsequence) return [];
  const { message: cause, fix = "", repair } = renderFinding(gap);
  const [text, parts] = [gapText(gap), { message: withPeriod(cause), fix: withPeriod(fix), repair }];
  const severity = outlook === "stuck" ? "error" : "warn";
  if (outlook && node) return [{ code: "standby-not-ready", concerns: node, topic, severity, ...parts }];
  const code = gap.severity === "error" ? "not-protected" : "protection-unverified";
  if (missing === undefined) return [{ code, topic, message: withPeriod(text), ...(repair && parts) }];
  const { view, status } = best;
  const isDown = view.nodes.some(({ name, state }) => name === missing && state === "down");
  const isUnclean = view.nodes.some(({ name, state }) => name === missing && state === "unclean");
  const message =
    isDown || isUnclean
      ? nodeDownText(missing, { view, failovers: status.failovers, services })
      : withPeriod(text);
  // Lost redundancy is a warning. If clients are affected, the service has its own error.
  return [
    {
      code,
      topic,
      severity: "warn",
      // A witness is also missing if only its agent is silent, which then explains nothing.
      ...((isDown || isUnclean || view.witness.votes === false) && { concerns: missing }),
      message,
      ...(isDown && { fix: `Check ${missing} and start it again.` }),
      ...((isDown || (missing === facts.policy.witness?.node && view.witness.votes === false)) &&
        replacementFix(missing, facts)),
    },
  ];
}

/** Only while all groups serve, because a lost node may otherwise have the only copy of some data. */
function replacementFix(node: string, { policy, live, services }: PairFacts): Fix | undefined {
  const own = services.filter(({ cluster }) => cluster === policy.cluster);
  if (live.get(node)?.online || own.some(({ state }) => state !== "up" && state !== "degraded"))
    return undefined;
  const role = node === policy.witness?.node ? "witness" : roleOfNodes(policy.groups);
  return fixWith`Check ${node} and start it again. If the machine is gone for good, ${{ kind: "replaceMachine", node, role }}.`;
}

function networkProblems({ name, state }: ClusterView["networks"][number]): Draft[] {
  if (state !== "down" && state !== "partitioned") return [];
  return [{ code: "network-down", subject: { kind: "network", name }, args: { name, state } }];
}

function linkProblems({ policy, live }: PairFacts): Draft[] {
  const [text] = policy.nodes.flatMap(({ node }) => {
    const entry = live.get(node);
    return (entry?.online && entry.status?.service === "mscs" && entry.status.mscs.pendingLinks) || [];
  });
  return text === undefined ? [] : [{ code: "links-pending", args: { text } }];
}

function clockProblem(args: { node: string; aheadMs: number }): Draft {
  return { code: "clock-wrong", subject: { kind: "node", name: args.node }, args };
}

function copyProblems({ nodes, live }: PairFacts): Draft[] {
  const copies = differingCopies(nodes, live);
  return copies ? [{ code: "cib-copies-differ", topic: "copies", args: copies }] : [];
}

function driftProblems({ policy: { cluster }, drift }: PairFacts): Draft[] {
  return drift.length === 0 ? [] : [{ code: "config-drift", args: { cluster, count: drift.length } }];
}
