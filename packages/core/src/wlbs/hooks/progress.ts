/**
 * Decides which hook of a port rule is due. There is no queue: only the newest state counts, so the last hook that ran always matches
 * it, however often the state changed while another hook was running.
 */
import { canonicalJson } from "../../fleet/index.ts";
import type { Hook } from "../hook-fields.ts";
import { digestText } from "../table/digest.ts";
import {
  type RuleObservation,
  runsIn,
  type ServingState,
  servingStateOf,
  stateFor,
} from "./serving-state.ts";

export interface HookProgress {
  /** Null until the first state since boot. */
  state: ServingState | null;
  /** The `hookKey` of the hooks that need not run in this state anymore. */
  done: string[];
  /** The host has been in the cluster without a break since then. Null after it has given up the rule's clients. */
  servedSince: number | null;
  /** A state that has not lasted long enough yet. */
  next: { state: ServingState; since: number } | null;
}

export const noHookProgress: HookProgress = { state: null, done: [], servedSince: null, next: null };

/** A hook whose key changes is a new hook. */
export function hookKey(hook: Hook): string {
  return digestText(canonicalJson({ ...hook, timeoutS: 0 }));
}

export function dueHook({ state, done }: HookProgress, hooks: readonly Hook[]): Hook | undefined {
  return hooks.find((hook) => state !== null && runsIn(hook, state) && !done.includes(hookKey(hook)));
}

/** `now` is monotonic. */
export function trackState(progress: HookProgress, seen: RuleObservation, now: number): HookProgress {
  const { state, afterMs } = servingStateOf(seen);
  if (state === "serving") return startServing(progress, seen);
  const servedSince = seen.status.state === "converging" ? progress.servedSince : null;
  const next = progress.next?.state === state ? progress.next : { state, since: now };
  if (now - next.since < afterMs) return { ...progress, servedSince, next };
  return enterState({ ...progress, servedSince, next }, state, seen.rule.hooks ?? []);
}

/** If another host may have served meanwhile, its hooks may have undone the work of ours, such as moving an address. */
function startServing(progress: HookProgress, { rule, status }: RuleObservation): HookProgress {
  const healedAt = status.history.find(({ cause }) => cause === "partition-healed")?.startedAt ?? 0;
  const since = Math.max(status.joinedAt ?? 0, healedAt);
  const hadBreak = progress.servedSince === null || since > progress.servedSince;
  const hasRival = rule.mode === "single" && status.members.some(({ hostId }) => hostId !== status.hostId);
  const done = progress.state === "serving" && !(hadBreak && hasRival) ? progress.done : [];
  return { state: "serving", done, servedSince: Math.max(since, progress.servedSince ?? 0), next: null };
}

export function enterState(
  progress: HookProgress,
  state: ServingState,
  hooks: readonly Hook[],
): HookProgress {
  if (state === progress.state) return progress;
  // A host that never started has nothing to undo, and another program may be serving there.
  if (progress.state === null && state === "stopped") return { ...progress, state, done: hooks.map(hookKey) };
  const isUnchangedFor = (hook: Hook): boolean =>
    hook.when === "not-serving"
      ? runsIn(hook, state)
      : progress.state !== null && stateFor(hook, progress.state) === stateFor(hook, state);
  const spanning = hooks.filter(isUnchangedFor).map(hookKey);
  return { ...progress, state, done: progress.done.filter((key) => spanning.includes(key)) };
}

/** A new or changed hook runs for the current state, except on a stopped host, for the same reason as in `enterState`. */
export function changeHooks(
  progress: HookProgress,
  before: readonly Hook[],
  after: readonly Hook[],
): HookProgress {
  const isSkipped = (key: string): boolean =>
    progress.state === "stopped" && !before.map(hookKey).includes(key);
  return {
    ...progress,
    done: after.map(hookKey).filter((key) => progress.done.includes(key) || isSkipped(key)),
  };
}
