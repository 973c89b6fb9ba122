/** The problems of a pair, worst first. */
import { stuckNodes, stuckText } from "@bulkhead/api/conditions";
import { withPeriod } from "@bulkhead/core/fleet";
import { plural } from "@bulkhead/core/format";
import {
  type ClusterView,
  clockSkewFix,
  clockSkewText,
  type Gap,
  gapText,
  isLagging,
  lagText,
  type MscsPolicy,
  type NodeReadiness,
  needsFencing,
  peerOf,
  pendingLinksFix,
  postgresProblems,
} from "@bulkhead/core/mscs";
import {
  createProblem,
  type FixAction,
  fixTo,
  fixWith,
  type PairCode,
  type Problem,
  type ProblemDetails,
  worstFirst,
} from "@bulkhead/core/problems";
import type { Service } from "@bulkhead/core/services";
import type { LiveFleet } from "../../../base/reports/live-fleet.ts";
import type { NodeReport, ReportedView } from "../../../base/reports/pair-reports.ts";
import { wrongClocks } from "../../../base/reports/wrong-clocks.ts";
import { connectionFix } from "../node-problems.ts";
import { causeCodes } from "./causes.ts";
import { differingCopies } from "./cib-copies.ts";
import { nodeDownText } from "./node-down.ts";

export interface PairFacts {
  policy: MscsPolicy;
  live: LiveFleet;
  nodes: readonly NodeReport[];
  best: ReportedView | null;
  gaps: readonly Gap[];
  reports: readonly NodeReadiness[];
  drift: readonly string[];
  services: readonly Service[];
}

/** A problem without its place and key. `topic` distinguishes problems that have the same code and no subject. */
type Draft = Omit<ProblemDetails, "key"> & { code: PairCode; topic?: string };
type Group = ClusterView["groups"][number];

export function pairProblems(facts: PairFacts): Problem[] {
  const { cluster: name } = facts.policy;
  const byKey = new Map<string, Problem>();
  for (const { code, topic = "", ...details } of drafts(facts)) {
    const { subject, message } = details;
    const key = `${name} ${causeCodes[code]} ${subject ? `${subject.kind} ${subject.name}` : topic}`;
    // Several resources of a group can have warnings, and several things can keep a node from starting a group.
    const first = byKey.get(key);
    if (first) first.message += ` ${message}`;
    else byKey.set(key, createProblem(code, { kind: "mscs", name }, { ...details, key }));
  }
  return worstFirst([...byKey.values()]);
}

/** Without a current view, everything else would be out of date, so only the missing reports are listed. */
function drafts(facts: PairFacts): Draft[] {
  const { policy, live, best } = facts;
  const offline = offlineMembers(facts);
  if (!best?.isFresh) {
    const message = `The state of ${policy.cluster} is unknown: neither node has a current report.`;
    const fix = "Check the agents on both nodes: systemctl status bulkhead-agent.";
    return [{ code: "pair-not-reporting", message, fix, ...(best && { since: best.at }) }, ...offline];
  }
  const { view, from } = best;
  if (view.engineBlind !== null) {
    const message = `Pacemaker is not responding on ${from}: ${withPeriod(view.engineBlind)}`;
    const fix = `Check it on ${from}: systemctl status pacemaker corosync. Services may still be running there, so do not start them elsewhere.`;
    return [{ code: "pacemaker-not-responding", message, fix }, ...offline];
  }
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
    const message = `${name} is not reporting to the controller.`;
    const since = entry?.lastSeenAt ?? Number.POSITIVE_INFINITY;
    return [
      {
        code: "member-not-reporting",
        subject: { kind: "node", name },
        message,
        fix: connectionFix(name),
        since,
      },
    ];
  });
}

function quorumProblems({ policy, live }: PairFacts, { view, from }: ReportedView): Draft[] {
  const peer = peerOf(policy, from) ?? "the other node";
  const restore = `Restore ${peer} or the witness.`;
  if (view.isQuorumForced === true) {
    const message = `Quorum is forced on ${from}: an admin confirmed that ${peer} is powered off.`;
    return [{ code: "quorum-forced", message, fix: restore }];
  }
  if (view.hasQuorum) return [];
  const force = fixWith`${restore} Or, to force quorum, verify on site that ${peer} is powered off, and only then ${confirmOff(policy.cluster, peer)}.`;
  const message = `${from} has no quorum, so no group can run there.`;
  return [{ code: "no-quorum", message, ...(live.get(peer)?.online ? { fix: restore } : force) }];
}

function confirmOff(cluster: string, node: string): FixAction {
  return { kind: "node", verb: "confirmOff", cluster, node };
}

function viewProblems({ policy }: PairFacts, view: ClusterView): Draft[] {
  const { cluster } = policy;
  const groups = view.groups.flatMap((group) => groupProblems(policy, group));
  const maintenance: Draft = {
    code: "pair-maintenance",
    message: "The pair is in maintenance: failures go unnoticed and no group fails over.",
    ...fixWith`When the work is done, ${{ kind: "pair", verb: "maintenanceOff", cluster }}.`,
  };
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
  if (state === "paused") {
    const effect = pause === "keep" ? "keeps its groups but takes over no others" : "runs no groups";
    const fix = fixTo("resume it", { kind: "node", verb: "resume", cluster: pair, node: name });
    return [{ code: "node-paused", subject, message: `${name} is paused: it ${effect}.`, ...fix }];
  }
  if (state !== "unclean" || !needsFencing(groups)) return [];
  const stuck = stuckNodes({ view }).find(({ node }) => node === name);
  if (stuck)
    return [
      {
        code: "fence-failed",
        subject,
        message: stuckText(stuck),
        ...fixWith`Repair its fence device. Or verify on site that ${name} is powered off, and only then ${confirmOff(pair, name)}.`,
      },
    ];
  const message = `${name} is lost: it must be fenced before its groups can move.`;
  // Pacemaker can take minutes to report that a dead device has failed.
  const fix = fixWith`Pacemaker is trying that. If its fence device has lost power too, verify on site that ${name} is powered off, and only then ${confirmOff(pair, name)}.`;
  return [{ code: "node-unclean", subject, message, ...fix }];
}

/** The state of a group in the fleet file is reported for its service. */
function groupProblems(policy: MscsPolicy, { name, state, resources, isOrderedOffline }: Group): Draft[] {
  const subject = { kind: "group", name } as const;
  if (state === "online")
    return resources.flatMap((resource) => resourceProblems(policy.cluster, name, resource));
  const isManaged = policy.groups.some((group) => group.name === name);
  if (isManaged || isOrderedOffline || state === "pending") return [];
  const message = `Group ${name} is not in the fleet file, and its state is ${state}.`;
  const fix = `Check its resources with bulkhead mscs groups ${policy.cluster}.`;
  return [{ code: "group-not-online", subject, message, fix }];
}

/** A replica that cannot take over is reported as a gap in the pair's protection. */
function resourceProblems(
  pair: string,
  group: string,
  { name, warning, instances = [] }: Group["resources"][number],
): Draft[] {
  const subject = { kind: "group", name: group } as const;
  const warnings = [
    ...(warning === undefined ? [] : [`${group}/${name}: ${warning}`]),
    ...instances.flatMap(({ node, needs, note, canBePromoted }) =>
      [canBePromoted === false ? undefined : needs, note].flatMap((text) =>
        text ? `${group}/${name} on ${node}: ${text}` : [],
      ),
    ),
  ];
  const lagging = instances.filter((item) => item.replication === "synchronous" && isLagging(item));
  const fix = `Check ${name} itself. Pacemaker keeps it running.`;
  return [
    ...warnings.map((text): Draft => ({ code: "resource-warning", subject, message: withPeriod(text), fix })),
    ...lagging.map(
      (item): Draft => ({
        code: "replica-lagging",
        concerns: item.node,
        subject,
        message: `A failover of ${pair}/${group} would take longer: the replica of ${name} on ${item.node} is ${lagText(item)} behind.`,
        fix: `Check the load and the disk of ${item.node}.`,
      }),
    ),
  ];
}

/** Gaps that are only warnings either describe how the pair was built, or are reported as network problems. */
function protectionProblems(gap: Gap, { services }: PairFacts, best: ReportedView): Draft[] {
  const { level, key: topic, isConsequence, missing, node, outlook, cause, fix = "", repair } = gap;
  if (level === "warning" || isConsequence) return [];
  const [text, parts] = [gapText(gap), { message: withPeriod(cause), fix: withPeriod(fix), repair }];
  const severity = outlook === "stuck" ? "error" : "warn";
  if (outlook && node) return [{ code: "standby-not-ready", concerns: node, topic, severity, ...parts }];
  const code = level === "fault" ? "not-protected" : "protection-unverified";
  if (missing === undefined) return [{ code, topic, message: withPeriod(text), ...(repair && parts) }];
  const { view, status } = best;
  const isDown = view.nodes.some(({ name, state }) => name === missing && state === "down");
  const isUnclean = view.nodes.some(({ name, state }) => name === missing && state === "unclean");
  const message = isDown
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
    },
  ];
}

function networkProblems({ name, state }: ClusterView["networks"][number]): Draft[] {
  if (state !== "down" && state !== "partitioned") return [];
  const message =
    state === "down" ? `Network ${name} is down.` : `The nodes cannot reach each other on network ${name}.`;
  const fix = `Check the cables, NICs and switches of network ${name}.`;
  return [{ code: "network-down", subject: { kind: "network", name }, message, fix }];
}

function linkProblems({ policy, live }: PairFacts): Draft[] {
  const [text] = policy.nodes.flatMap(({ node }) => {
    const entry = live.get(node);
    return (entry?.online && entry.status?.service === "mscs" && entry.status.mscs.pendingLinks) || [];
  });
  return text === undefined
    ? []
    : [{ code: "links-pending", message: withPeriod(text), fix: pendingLinksFix }];
}

function clockProblem({ node: name, aheadMs }: { node: string; aheadMs: number }): Draft {
  const message = `The clock of ${name} is ${clockSkewText(aheadMs)} the controller's, so its history and failback windows use the wrong time.`;
  return { code: "clock-wrong", subject: { kind: "node", name }, message, fix: clockSkewFix };
}

function copyProblems({ nodes, live }: PairFacts): Draft[] {
  const copies = differingCopies(nodes, live);
  if (!copies) return [];
  const message = `A change may not be in effect, or may take effect at the next failover: ${copies.newer} has a newer configuration of Pacemaker than ${copies.older}.`;
  const fix = `Compare cibadmin --query on both nodes. If the newer one is right, run this on ${copies.newer}: cibadmin --query | cibadmin --replace --xml-pipe`;
  return [{ code: "cib-copies-differ", topic: "copies", message, fix }];
}

function driftProblems({ policy: { cluster }, drift }: PairFacts): Draft[] {
  if (drift.length === 0) return [];
  const message = `Pacemaker's configuration has manual changes to ${plural(drift.length, "object")}.`;
  const fix = fixWith`${{ kind: "show", what: "drift", name: cluster }}. Then copy them to the fleet file, or if they are not wanted, ${{ kind: "pair", verb: "revert", cluster }}.`;
  return [{ code: "config-drift", message, ...fix }];
}
