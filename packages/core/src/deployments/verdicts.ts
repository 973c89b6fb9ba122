/** Compares a service before and after a change. Whether it works at either time is decided in `services`. */
import {
  defineMessages,
  formatList,
  getOwn,
  type Message,
  outputText,
  type ProgramOutput,
  paragraph,
  render,
  sentence,
  serviceId,
  verbatim,
} from "../fleet/index.ts";
import { observed, type ResourceView } from "../mscs/index.ts";
import { failsFromOutside, type Service } from "../services/index.ts";
import type { RuleView } from "../wlbs/index.ts";
import type { ServiceResult } from "./outcome.ts";
import { missingEvidenceMs, type Watch } from "./watches.ts";

const say = defineMessages({
  "no-report": () => "no report yet",
  "not-started": (resources: string[]) => `${formatList(resources)} did not start`,
  "probe-silent": (resource: string) => `the probe of ${resource} has no result`,
  "probe-fails": (resource: string, output: ProgramOutput) =>
    `the probe of ${resource} fails: ${outputText(output)}`,
  "resource-down": ({ name, state, lastFailure }: ResourceView) =>
    `resource ${name} ${lastFailure === null ? `is ${state}` : `failed: ${outputText(lastFailure)}`}`,
  "after-maintenance": () =>
    "The change takes effect when maintenance ends, and is not rolled back if it fails.",
  "check-leftovers": () => "Then check that no old address, mount or server is left.",
  result: (
    { tier, cluster, name, previous, isWorker }: Watch,
    { result, reason }: Verdict,
    nodes: string[],
  ) => {
    const where = nodes.length === 0 || (isWorker && result === "working") ? "" : ` on ${formatList(nodes)}`;
    const phrase = {
      working: `works${where}`,
      harmed: `stopped working${where}`,
      "never-worked":
        tier === "mscs" && previous !== null
          ? "has a new resource that doesn't work"
          : `doesn't work yet${where}`,
      "already-broken": `still doesn't work${where}`,
      unverified: `could not be verified${where}`,
    }[result];
    const why = reason === null ? "" : `: ${render(reason)}`;
    const noun = isWorker ? "worker" : tier === "wlbs" ? "port rule" : "group";
    return sentence(`${noun} ${serviceId(cluster, name)} ${phrase}${why}`);
  },
});

/** A port rule or worker on one host, or a group. */
export interface Observation {
  /**
   * `faltering`: it fails in a way that a busy host recovers from. `pending`: a verdict is due. `deferred`: the new policy is not in
   * effect yet. `silent`: the node is not reporting. `unchecked`: its agent has no evidence to offer. `outdated`: the view of a group
   * may predate the policy.
   */
  state:
    | "works"
    | "fails"
    | "faltering"
    | "off"
    | "pending"
    | "deferred"
    | "silent"
    | "unchecked"
    | "outdated";
  reason: Message | null;
  /** For a port rule, if the host reports it. */
  listener?: RuleView["listener"];
  /** The host says that `state` is still the verdict of the previous probe. */
  isLeftOver?: boolean;
  /** Why a port rule's probe has failed under the new policy, even if it passes now. */
  earlierFailure?: Message | undefined;
  /** For a worker, whose state must last before it counts. */
  isWorker?: true;
  /** Empty for a port rule. */
  resources: readonly ResourceView[];
}

/** The state before the change. */
export interface Baseline {
  state: Observation["state"];
  /** The resources that were online. */
  online: string[];
  failCounts: Record<string, number>;
  /** Clients or an observer failed, although the node passed its own checks. */
  failsFromOutside?: true;
}

export function baselineOf({ state, resources }: Observation): Baseline {
  return {
    state,
    online: resources
      .filter((each) => each.state === "online" && each.trial === undefined)
      .map(({ name }) => name),
    failCounts: Object.fromEntries(resources.map(({ name, failCount }) => [name, failCount])),
  };
}

export interface Verdict {
  result: ServiceResult["result"];
  reason: Message | null;
  /** The deployment must not continue, or report success. */
  isFailure: boolean;
  log: string[];
  /** Next steps for the admin. */
  advice?: Message;
}

export interface Comparison {
  watch: Watch;
  /** Null for a new service. */
  before: Baseline | null;
  now: Observation;
  /** The time since the node accepted the policy. */
  waitedMs: number;
  /** How long the node's reports have shown the same `activityOf` since then. Negative until it has reported again. */
  steadyMs: number;
  /** An automatic rollback is meant to make this service work again. */
  isRestoring: boolean;
}

/** `wait`: no verdict yet. Null: the service is off on purpose. */
export function judge(comparison: Comparison): Verdict | "wait" | null {
  const { watch, now, waitedMs, isRestoring } = comparison;
  if (now.state === "off") return null;
  if (now.state === "unchecked" && watch.tier === "mscs") return judgeUncheckedGroup(watch, now);
  if (now.state === "silent")
    return waitedMs < watch.timeoutMs && comparison.steadyMs < watch.settleMs + missingEvidenceMs
      ? "wait"
      : verdict("unverified", now.reason, true);
  const found = (watch.isWorker ? judgeWorker : watch.tier === "wlbs" ? judgeRule : judgeGroup)(comparison);
  const isStillBroken = found !== "wait" && found.result !== "working" && found.result !== "unverified";
  return isRestoring && isStillBroken ? { ...found, result: "already-broken", isFailure: true } : found;
}

function verdict(result: Verdict["result"], reason: Message | null = null, isFailure = false): Verdict {
  return { result, reason, isFailure, log: [] };
}

/** A group with resources is unchecked only in maintenance, when Pacemaker carries out nothing. */
function judgeUncheckedGroup(watch: Watch, { reason, resources }: Observation): Verdict {
  const unverified = verdict("unverified", reason);
  if (resources.length === 0) return unverified;
  // Pacemaker stops a resource that it did not start itself with the new parameters.
  const mayLeaveOld = Object.values(watch.resources).includes("changed");
  return {
    ...unverified,
    advice: paragraph(say("after-maintenance"), mayLeaveOld && say("check-leftovers")),
  };
}

/** The verdict on a service whose clients fail although `node` passes its own checks. Null if the change is not to blame. */
export function judgeFromOutside(
  service: Service,
  { node, before, isRestoring }: Pick<Comparison, "before" | "isRestoring"> & { node: string | null },
): Verdict | null {
  const reason = verbatim(service.reason);
  if (service.cause === "unconfirmed" && !isRestoring && wasServing(before) && !before?.failsFromOutside)
    return verdict("unverified", reason, true);
  if (!failsFromOutside(service)) return null;
  const failing = service.nodes.filter(({ health }) => health === "fails").map((each) => each.node);
  if (node !== null && failing.length > 0 && !failing.includes(node)) return null;
  if (isRestoring) return verdict("already-broken", reason, true);
  if (before === null) return verdict("never-worked", reason);
  return wasServing(before) && !before.failsFromOutside
    ? verdict("harmed", reason, true)
    : verdict("already-broken", reason);
}

/** A host without evidence was serving the rule's clients, so a change that makes it stop is harm too. */
export const wasServing = (before: Baseline | null): boolean =>
  before?.state === "works" || before?.state === "unchecked";

const falteringMs = 3_000;

function judgeRule({ watch, before, now, waitedMs, steadyMs, isRestoring }: Comparison): Verdict | "wait" {
  if (now.state === "works" && now.earlierFailure !== undefined && wasServing(before) && !isRestoring)
    return verdict("harmed", now.earlierFailure, true);
  if (now.state === "works" && now.isLeftOver && waitedMs < watch.timeoutMs) return "wait";
  // Agents up to 0.3 don't say whether the report still has the verdict of the previous probe.
  const mayBeLeftOver = before !== null && watch.settleMs > 0 && steadyMs < watch.settleMs;
  if (now.state === "works") return mayBeLeftOver && before.state !== "fails" ? "wait" : verdict("working");
  if (now.state === "unchecked")
    return mayBeLeftOver && before.state === "works" ? "wait" : verdict("unverified", now.reason);
  if (now.state === "faltering" && steadyMs < falteringMs) return "wait";
  if (now.state === "pending" || now.state === "deferred")
    return waitedMs < watch.timeoutMs ? "wait" : verdict("unverified", now.reason, wasServing(before));
  if (wasServing(before) && !isRestoring) {
    // After names were swapped, the failure may be left over too.
    if (mayBeLeftOver && (watch.isSplit || watch.previous !== watch.name)) return "wait";
    // One socket or probe stood for all ports of the old rule, and these had no server.
    if (watch.isSplit && now.listener === "none") return verdict("never-worked", now.reason);
    return verdict("harmed", now.reason, true);
  }
  if (isRestoring ? waitedMs < watch.timeoutMs : mayBeLeftOver) return "wait";
  return verdict(before === null ? "never-worked" : "already-broken", now.reason);
}

function judgeWorker({ watch, before, now, waitedMs, steadyMs, isRestoring }: Comparison): Verdict | "wait" {
  const isOverdue = waitedMs >= watch.timeoutMs;
  if (now.state === "works") return steadyMs >= watch.settleMs || isOverdue ? verdict("working") : "wait";
  if (now.state !== "fails")
    return isOverdue ? verdict("unverified", now.reason, wasServing(before)) : "wait";
  if (isRestoring && !isOverdue) return "wait";
  if (wasServing(before)) return verdict("harmed", now.reason, true);
  return verdict(before === null ? "never-worked" : "already-broken", now.reason);
}

/** Pacemaker retries a failed start, so one failure of something that never ran is not yet a verdict. */
const retriesMs = 5_000;
/** The agent clears the failures of a resource that can start again, but not at once. */
const recoveryMs = 60_000;

function judgeGroup(comparison: Comparison): Verdict | "wait" {
  const { watch, before, now, waitedMs, steadyMs, isRestoring } = comparison;
  const resources = now.resources.filter(({ name }) => Object.hasOwn(watch.resources, name));
  const ranBefore = resources.filter(({ name }) => !isRestoring && before?.online.includes(name));
  const hasFailed = ({ name, state, failCount }: ResourceView) =>
    state === "failed" || failCount > (getOwn(before?.failCounts, name) ?? 0);
  const notOnline = resources.filter((each) => each.state !== "online" && !each.isOrderedOffline);
  const failed = notOnline.find(hasFailed);
  const stopped = notOnline.find((each) => ranBefore.includes(each));
  const isRestartExpected = Object.values(watch.resources).includes("changed");
  const isNewFailure = failed !== undefined && getOwn(watch.resources, failed.name) === "added";
  const cause =
    ranBefore.find(hasFailed) ?? (stopped && isNewFailure && !isRestartExpected ? failed : undefined);
  if (cause) return failure("harmed", cause);

  const isOverdue = waitedMs >= watch.timeoutMs;
  if (now.state === "outdated") return isOverdue ? verdict("unverified", say("no-report"), true) : "wait";
  if (now.state === "deferred") return verdict("unverified", now.reason);
  const byProbe = isRestoring ? null : judgeProbes(comparison);
  if (byProbe) return byProbe;
  const isIncomplete = resources.length < Object.keys(watch.resources).length;
  const isBusy = resources.some(({ state }) => state === "pending" || state === "unknown");
  if (notOnline.length === 0 && !isIncomplete && now.state === "works")
    return before === null || watch.settleMs === 0 || steadyMs >= watch.settleMs || isOverdue
      ? verdict("working")
      : "wait";
  const patienceMs = isRestoring ? recoveryMs : failed ? retriesMs : missingEvidenceMs;
  // A group that was already broken, and whose resources don't change, will not start because of this.
  const isUnaffected = watch.settleMs === 0 && !stopped && !isRestoring && before?.state === "fails";
  if (!isOverdue && !isUnaffected && (isBusy || steadyMs < Math.max(watch.settleMs, patienceMs)))
    return "wait";
  if (stopped) return failure("harmed", failed ?? stopped);
  if (failed)
    return isNewFailure
      ? failure("never-worked", failed)
      : { ...failure("already-broken", failed), isFailure: false };
  if (now.state === "fails") return verdict(before === null ? "never-worked" : "already-broken", now.reason);
  const waiting = notOnline.map(({ name }) => name);
  return verdict("unverified", waiting.length > 0 ? say("not-started", waiting) : now.reason, isBusy);
}

/** Null if the probes of the resources that the change affects have nothing against it. */
function judgeProbes({ watch, before, now, waitedMs }: Comparison): Verdict | "wait" | null {
  for (const resource of now.resources) {
    const change = getOwn(watch.resources, resource.name) ?? "kept";
    const found = observed(resource, "starting", "failing", "on-trial", "unable");
    if (change === "kept" && !wasServing(before)) continue;
    const isDue = watch.probed?.includes(resource.name) && resource.state === "online";
    if (!found && isDue && !observed(resource, "passing"))
      return waitedMs < watch.timeoutMs
        ? "wait"
        : verdict("unverified", say("probe-silent", resource.name), true);
    if (!found) continue;
    if (found.kind === "starting" && waitedMs < watch.timeoutMs) return "wait";
    const reason = say("probe-fails", resource.name, found.text);
    if (change === "added") return verdict("never-worked", reason, true);
    return wasServing(before) ? verdict("harmed", reason, true) : verdict("already-broken", reason);
  }
  return null;
}

function failure(result: Verdict["result"], resource: ResourceView): Verdict {
  const log = resource.failureLog?.map(outputText) ?? [];
  return { result, reason: say("resource-down", resource), isFailure: true, log };
}

/** Changes whenever the wait for a steady state must start again. The retries of a resource that keeps failing don't count. */
export function activityOf({ state, resources, isWorker }: Observation): string {
  if (isWorker || state === "silent" || state === "faltering") return state;
  return resources
    .map((each) =>
      each.state !== "online" && each.failCount > 0
        ? `${each.name} failing`
        : `${each.name} ${each.state} ${each.owner} ${each.failCount}`,
    )
    .join();
}

export interface WatchResult extends ServiceResult {
  /** The name under which a rollback restores the service. */
  previous: string;
  /** The hosts that `result` is about. Empty for a group. */
  nodes: string[];
  isFailure: boolean;
  /** Worth a mention in the deployment's result. */
  isNotable: boolean;
}

/** Worst first. One host without evidence does not outweigh the others, unless that is a failure. */
const ranking = ["harmed", "never-worked", "already-broken", "working", "unverified"] as const;

/** Combines a service's verdicts from all hosts. A group's only verdict has no node. The result is stored, so its text is rendered. */
export function combineVerdicts(
  watch: Watch,
  verdicts: readonly (Verdict & { node: string | null })[],
): WatchResult | null {
  const rank = (each: Verdict) => ranking.indexOf(each.result) + (each.isFailure ? 0 : ranking.length);
  const [worst] = verdicts.toSorted((a, b) => rank(a) - rank(b));
  if (!worst) return null;
  const { cluster, name, previous } = watch;
  const { result, isFailure, log, advice } = worst;
  const nodes = verdicts.flatMap((each) => (rank(each) === rank(worst) ? (each.node ?? []) : []));
  const text = render(paragraph(say("result", watch, worst, nodes), advice));
  const isNotable = isFailure || advice !== undefined || (result !== "working" && result !== "unverified");
  return { cluster, name, previous: previous ?? name, nodes, result, text, log, isFailure, isNotable };
}
