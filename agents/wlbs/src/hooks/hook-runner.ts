/**
 * Runs the port rules' hooks as this host's status changes: one at a time for each rule, and rules in parallel. It only follows the
 * status, so nothing that moves clients waits for it.
 */

import { shellWord } from "@bulkhead/core/fleet";
import type { Probe } from "@bulkhead/core/probes";
import { literalsIn, resolveSecrets, secretMasker } from "@bulkhead/core/secrets";
import {
  changeHooks,
  diagnosis,
  dueHook,
  enterState,
  type Hook,
  type HookProgress,
  type HostProblem,
  hookKey,
  hookRunOf,
  noHookProgress,
  overlaps,
  type PortRule,
  type ServingState,
  trackState,
  type WlbsPolicy,
  type WlbsStatus,
} from "@bulkhead/core/wlbs";
import type { HookLauncher, ModuleContext } from "@bulkhead/runtime";
import { HookOutput } from "./hook-output.ts";
import { ProgressStore } from "./progress-store.ts";

/** A rule with hooks. `policy` and `secrets` are the last ones that had it. */
interface HookedRule {
  rule: PortRule;
  policy: WlbsPolicy;
  secrets: Record<string, string>;
  /** A renamed rule is in effect under this name until all hosts have the new one. */
  formerName?: string;
  progress: HookProgress;
  /** By `hookKey`, followed by the state for a hook that runs in every state. */
  failures: Map<string, HostProblem>;
  running: { key: string; abort: AbortController; finished: Promise<void> } | null;
}

/** A report has room for more, but nobody would read them. */
const problemsMax = 8;

export class HookRunner {
  readonly #context: ModuleContext;
  readonly #launcher: HookLauncher;
  readonly #store: ProgressStore;
  #rules: HookedRule[] = [];
  #policy: WlbsPolicy | null = null;
  /** The agent is exiting, and its handover is not a change of state. */
  #isLeaving = false;
  #mayStart = true;

  constructor(context: ModuleContext, launcher: HookLauncher) {
    this.#context = context;
    this.#launcher = launcher;
    this.#store = new ProgressStore(context);
  }

  /** Also forgets failures, so that a failed hook of the current state runs again. */
  use(policy: WlbsPolicy, secrets: Record<string, string>): void {
    const stored = this.#policy === null ? this.#store.read() : null;
    this.#policy = policy;
    const removed = new Set(this.#rules.filter((each) => this.#isRemoved(each)));
    const kept = policy.rules.flatMap((rule): HookedRule[] => {
      const old =
        this.#rules.find((each) => each.rule.name === rule.name) ??
        [...removed].find((each) => overlaps(each.rule, rule));
      if (!old) {
        const progress = stored?.get(rule.name) ?? noHookProgress;
        return rule.hooks ? [{ rule, policy, secrets, progress, failures: new Map(), running: null }] : [];
      }
      // Another rule takes over its clients, so its hooks must not stop their server.
      if (removed.delete(old)) old.formerName = old.rule.name;
      const done = old.progress.done.filter((key) => !hasFailed(old, key) || key === old.running?.key);
      old.progress = changeHooks({ ...old.progress, done }, old.rule.hooks ?? [], rule.hooks ?? []);
      old.failures.clear();
      return rule.hooks ? [Object.assign(old, { rule, policy, secrets })] : [];
    });
    for (const { failures } of removed) failures.clear();
    const isTakenOver = ({ rule }: HookedRule): boolean =>
      policy.rules.some((other) => overlaps(other, rule));
    this.#rules = [...kept, ...[...removed].filter((each) => !isTakenOver(each))];
    this.#save();
  }

  get hasRules(): boolean {
    return this.#rules.length > 0;
  }

  observe(status: WlbsStatus, failingProbesOf: (rule: string) => Probe[]): void {
    if (this.#isLeaving) return;
    const now = this.#context.clock.monotonicMs();
    const viewOf = (name?: string) => status.rules.find((view) => view.name === name);
    for (const each of this.#rules) {
      const { rule, policy, progress } = each;
      const view = viewOf(rule.name) ?? viewOf(each.formerName);
      if (view)
        each.progress = trackState(
          progress,
          { policy, rule, status, view, failingProbes: failingProbesOf(view.name) },
          now,
        );
      else if (this.#isRemoved(each)) each.progress = enterState(progress, "stopped", rule.hooks ?? []);
      this.#startNext(each);
    }
    // A removed rule stays until its last hook has finished, or until the next policy if that hook failed.
    this.#rules = this.#rules.filter(
      (each) => !this.#isRemoved(each) || viewOf(each.rule.name) || each.running || each.failures.size > 0,
    );
    this.#save();
  }

  /** Resolves when no hook is running. */
  async idle(): Promise<void> {
    const finishing = this.#rules.map(async (each) => {
      while (each.running) await each.running.finished;
    });
    await Promise.all(finishing);
  }

  /** Continues like a host that has never started, so that stopping it runs no hook. */
  forget(): void {
    for (const each of this.#rules) each.progress = noHookProgress;
    this.#save();
  }

  problems(): HostProblem[] {
    return this.#rules.flatMap(({ failures }) => [...failures.values()]).slice(0, problemsMax);
  }

  /** Call before the agent hands over its clients and exits. */
  freeze(): void {
    this.#isLeaving = true;
    this.#mayStart = false;
  }

  /** Call after the handover. A restart runs no hook: the next process continues from the recorded state. */
  async leave(limitMs: number): Promise<void> {
    if (this.hasRules && !(await this.#launcher.isRestarting())) await this.#stopAll(limitMs);
  }

  async release(limitMs: number): Promise<void> {
    await this.#stopAll(limitMs);
    this.#rules = [];
    this.#save();
  }

  /** A hook that is still running after `limitMs` continues without the agent, but later ones do not start. */
  async #stopAll(limitMs: number): Promise<void> {
    this.#mayStart = true;
    for (const each of this.#rules) {
      each.progress = enterState(each.progress, "stopped", each.rule.hooks ?? []);
      const { running, progress } = each;
      if (running && !progress.done.includes(running.key)) running.abort.abort();
      this.#startNext(each);
    }
    this.#save();
    await new Promise<void>((resolve) => {
      const cancel = this.#context.clock.after(limitMs, resolve);
      void this.idle().then(cancel).then(resolve);
    });
    this.#mayStart = false;
  }

  #isRemoved({ rule }: HookedRule): boolean {
    return !this.#policy?.rules.some(({ name }) => name === rule.name);
  }

  #startNext(each: HookedRule): void {
    const { progress, rule } = each;
    const { state } = progress;
    const hook = each.running || !this.#mayStart ? undefined : dueHook(progress, rule.hooks ?? []);
    if (!hook || state === null || !this.#rules.includes(each)) return;
    const [key, abort] = [hookKey(hook), new AbortController()];
    // Marked now, so that a change of state while it runs makes it due again.
    each.progress = { ...progress, done: [...progress.done, key] };
    const finished = this.#run(each, hook, { state, signal: abort.signal }).then(() => {
      each.running = null;
      this.#startNext(each);
      this.#save();
      this.#context.onStatus();
    });
    each.running = { key, abort, finished };
  }

  async #run(
    each: HookedRule,
    hook: Hook,
    { state, signal }: { state: ServingState; signal: AbortSignal },
  ): Promise<void> {
    const { node, clock, log } = this.#context;
    const { policy, rule, secrets } = each;
    const run = hookRunOf(hook, { policy, rule, node, state });
    const fields = { rule: rule.name, state, hook: hook.command };
    const [output, startedAt] = [new HookOutput(), clock.monotonicMs()];
    log.info(fields, "running a hook");
    const { args } = resolveSecrets({ args: run.args }, secrets);
    const failure = await this.#launcher.run({ ...run, args }, { signal, onOutput: output.add });
    const lines = output.lines(secretMasker([...Object.values(secrets), ...literalsIn(rule)]));
    for (const line of lines) log.info({ rule: rule.name }, `hook output: ${line}`);
    const tookMs = Math.round(clock.monotonicMs() - startedAt);
    const key = hookKey(hook);
    const occasion = hook.when === "changed" ? `${key} ${state}` : key;
    each.failures.delete(occasion);
    if (failure === null) return log.info({ ...fields, tookMs }, "the hook finished");
    log.warn({ ...fields, tookMs, problem: failure.text }, "the hook failed");
    if (!each.rule.hooks?.map(hookKey).includes(key)) return;
    each.failures.set(occasion, {
      ...diagnosis("hook-failed", "warn", {
        message: `Hook ${hook.command} of ${policy.cluster}/${rule.name} failed on ${node} in state ${state}: ${failure.text}.`,
        fix: `Correct the hook, then run bulkhead wlbs reload ${shellWord(policy.cluster)}:${shellWord(node)}.`,
        evidence: lines.slice(-3),
      }),
      since: clock.nowMs(),
    });
  }

  /** Running and failed hooks are not recorded as done, so that the next process runs them again. */
  #save(): void {
    this.#store.save(
      this.#rules.map((each) => [
        each.rule.name,
        {
          ...each.progress,
          done: each.progress.done.filter((key) => key !== each.running?.key && !hasFailed(each, key)),
        },
      ]),
    );
  }
}

/** Whether the hook has failed in the current state. */
function hasFailed({ failures, progress }: HookedRule, key: string): boolean {
  return failures.has(key) || failures.has(`${key} ${progress.state}`);
}
