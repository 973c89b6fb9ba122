/**
 * Runs the port rules' health probes on this host and reports every change of verdict. Each probe starts at a random
 * offset, so that thirty probes don't all fire at once. A probe never overlaps with its previous run.
 */

import { type ExpiringCertificate, errorText, isSameJson } from "@bulkhead/core/fleet";
import {
  checkName,
  initialProbeState,
  type JointVerdict,
  jointVerdict,
  nextProbeState,
  type Probe,
  type ProbeOutcome,
  type ProbeState,
  probesOf,
} from "@bulkhead/core/probes";
import { forwardsLocal, hasPort, isProbed, overlaps, type PortRule } from "@bulkhead/core/wlbs";
import { type Clock, type Logger, NextRead } from "@bulkhead/runtime";
import type { ProbeTarget, WlbsDependencies } from "../dependencies.ts";

export interface ProbeVerdict extends JointVerdict {
  rule: string;
}

export interface ProbeRunnerOptions {
  clock: Clock;
  log: Logger;
  runCheck: WlbsDependencies["runCheck"];
  /** Returns a number in [0, 1). */
  random(): number;
  onVerdict(verdict: ProbeVerdict): void;
}

/** A probe's inputs. If they change, its verdict no longer applies. */
interface ProbeConfig {
  probe: Probe;
  target: ProbeTarget;
}

/** Whether a probe's failure can be trusted. */
interface Trust {
  isOnTrial: boolean;
  /** The `keyOf` the probes that last passed for this rule's clients, so that a rollback to one of them is not on trial. */
  passed: string[];
}

interface RunningProbe extends ProbeConfig, Trust {
  state: ProbeState;
  /** From the last attempt that got a response. */
  certificate?: ExpiringCertificate | undefined;
  attempts: NextRead;
  /** When the next attempt begins. Null during an attempt. */
  dueAt: number | null;
  /** The longest pause before the next attempt. A recheck shortens it. */
  withinMs: number;
  cancel(): void;
}

const reportedKeys = ["health", "text", "unasked", "isOverdue"] as const;

export class ProbeRunner {
  readonly #options: ProbeRunnerOptions;
  /** By rule. */
  readonly #running = new Map<string, RunningProbe[]>();
  readonly #reported = new Map<string, JointVerdict>();
  /** Rules whose first verdict the host is waiting for. */
  readonly #awaited = new Set<string>();
  readonly #firstFailures = new Map<string, string>();
  #rules: readonly PortRule[] = [];

  constructor(options: ProbeRunnerOptions) {
    this.#options = options;
  }

  /** Replaces the rules. Unchanged probes keep running, and so do those of removed rules, until `dropRemoved`. */
  use(rules: readonly PortRule[], at: { dedicatedIp: string; vip: string }): void {
    const place = { ...at, ...(rules.some(forwardsLocal) && { isVipForwarded: true as const }) };
    const changes = rules.map((rule) => {
      const unused = new Set(this.#running.get(rule.name));
      const probes = configsOf(rule, place).map((config) => {
        const same = [...unused].find(({ probe, target }) => isSameJson({ probe, target }, config));
        if (same) unused.delete(same);
        return same ?? { ...config, ...this.#trustOf(rule, config) };
      });
      return { name: rule.name, probes };
    });
    this.#rules = rules;
    this.#firstFailures.clear();
    for (const { name, probes } of changes)
      this.#replace(
        name,
        probes.map((each) => ("state" in each ? each : this.#start(each))),
      );
  }

  /** A removed or renamed rule has clients until all hosts have the new policy. `inEffect` are the rules that have clients now. */
  dropRemoved(inEffect: readonly { name: string }[]): void {
    const needed = new Set([...this.#rules, ...inEffect].map(({ name }) => name));
    for (const name of this.#running.keys()) if (!needed.has(name)) this.#replace(name, []);
  }

  #trustOf(rule: PortRule, config: ProbeConfig): Trust {
    const replaced = this.#rules
      .filter((old) => old.mode !== "disabled" && (old.name === rule.name || overlaps(old, rule)))
      .map(({ name }) => this.#running.get(name) ?? []);
    const passed = [...new Set(replaced.flat().flatMap((old) => old.passed))];
    const hadNoFault = replaced.some((probes) =>
      probes.every((old) => old.state.health === "healthy" || old.isOnTrial),
    );
    return { isOnTrial: hadNoFault && !passed.includes(keyOf(config)), passed };
  }

  /** Restarts these rules' probes now, or as soon as `use` includes them. Their first result becomes their verdict. */
  probeNow(rules: readonly string[]): void {
    for (const name of rules) {
      this.#awaited.add(name);
      this.#replace(
        name,
        (this.#running.get(name) ?? []).map((each) => this.#start(each)),
      );
    }
  }

  /** Resolves once every probe has made a new attempt, which begins within this time, and that attempt agrees with its verdict. */
  async recheck(withinMs: number): Promise<void> {
    const probes = [...this.#running.values()].flat().map(async (running) => {
      running.withinMs = Math.min(running.withinMs, withinMs);
      if (running.dueAt !== null) this.#schedule(running, running.dueAt - this.#options.clock.monotonicMs());
      do await running.attempts.wait();
      while (this.#isCurrent(running) && running.state.against > 0 && running.state.unasked === null);
    });
    await Promise.all(probes);
  }

  /** The current verdicts, omitting those that are still unknown. */
  verdicts(): ProbeVerdict[] {
    return [...this.#reported].map(([rule, verdict]) => ({ rule, ...verdict }));
  }

  failing(rule: string): Probe[] {
    return (this.#running.get(rule) ?? []).flatMap(({ probe, state }) =>
      state.health === "failing" ? probe : [],
    );
  }

  /** The rules whose probes have no verdict yet. */
  pending(): string[] {
    return this.#rules
      .map(({ name }) => name)
      .filter((name) => this.#running.has(name) && !this.#reported.has(name));
  }

  /** Each rule's first failing verdict since `use`. A deployment must learn of it even if no report was sent while it lasted. */
  failures(): { rule: string; text: string }[] {
    return this.#rules.flatMap(({ name: rule }) => {
      const text = this.#firstFailures.get(rule);
      return text === undefined ? [] : [{ rule, text }];
    });
  }

  /** The first certificate to expire on the rule's own ports, if that is soon. */
  certificate(rule: PortRule): ExpiringCertificate | undefined {
    return this.#running
      .get(rule.name)
      ?.filter(({ probe: { check } }) => "port" in check && hasPort(rule, check.port))
      .flatMap(({ certificate }) => certificate ?? [])
      .sort((a, b) => a.expiresAt - b.expiresAt)[0];
  }

  stop(): void {
    for (const name of this.#running.keys()) this.#replace(name, []);
  }

  #start({ probe, target, isOnTrial, passed }: ProbeConfig & Trust): RunningProbe {
    const isAwaited = this.#awaited.has(target.rule);
    const state = isAwaited ? { ...initialProbeState, against: probe.fall - 1 } : initialProbeState;
    const running: RunningProbe = {
      probe,
      target,
      isOnTrial,
      passed,
      state,
      attempts: new NextRead(),
      dueAt: null,
      withinMs: Number.POSITIVE_INFINITY,
      cancel: () => undefined,
    };
    this.#schedule(running, isAwaited ? 0 : this.#options.random() * probe.periodMs);
    return running;
  }

  #replace(rule: string, probes: RunningProbe[]): void {
    const before = this.#running.get(rule) ?? [];
    if (before.length === probes.length && before.every((each, index) => each === probes[index])) return;
    for (const old of before.filter((each) => !probes.includes(each))) {
      old.cancel();
      old.attempts.release();
    }
    this.#reported.delete(rule);
    if (probes.length === 0) this.#running.delete(rule);
    else this.#running.set(rule, probes);
    // The remaining probes may already have a verdict.
    this.#report(rule);
  }

  #isCurrent(running: RunningProbe): boolean {
    return this.#running.get(running.target.rule)?.includes(running) ?? false;
  }

  #schedule(running: RunningProbe, usualMs: number): void {
    const { clock } = this.#options;
    // Results that would change the verdict keep their period, so that a recheck never shortens `fall` or `rise`.
    const delayMs = Math.max(0, running.state.against === 0 ? Math.min(usualMs, running.withinMs) : usualMs);
    running.cancel();
    running.dueAt = clock.monotonicMs() + delayMs;
    running.cancel = clock.after(delayMs, () => void this.#run(running));
  }

  async #run(running: RunningProbe): Promise<void> {
    const { clock, log, runCheck } = this.#options;
    const { probe, target } = running;
    const onRecorded = running.attempts.begin();
    const startedAt = clock.monotonicMs();
    Object.assign(running, { dueAt: null, withinMs: Number.POSITIVE_INFINITY });
    try {
      const outcome = await runCheck(probe.check, target);
      if (outcome.ok) running.certificate = outcome.certificate;
      if (this.#isCurrent(running)) this.#record(running, outcome);
    } catch (error) {
      log.error({ rule: target.rule, problem: errorText(error) }, "could not evaluate a health probe");
    }
    onRecorded();
    if (this.#isCurrent(running)) this.#schedule(running, probe.periodMs - (clock.monotonicMs() - startedAt));
  }

  #record(running: RunningProbe, outcome: ProbeOutcome): void {
    const { log } = this.#options;
    const {
      probe,
      target: { rule },
      state: before,
    } = running;
    running.state = nextProbeState(before, probe, outcome);
    const { health, text, unasked } = running.state;
    if (reportedKeys.every((key) => running.state[key] === before[key])) return;
    if (health === "healthy") Object.assign(running, { isOnTrial: false, passed: [keyOf(running)] });
    const fields = { rule, probe: checkName(probe.check) };
    if (unasked !== null && before.unasked === null)
      log.warn({ ...fields, word: unasked }, "cannot run the health probe");
    if (health !== before.health) log.info({ ...fields, word: text }, `health probe status: ${health}`);
    this.#report(rule);
  }

  #report(rule: string): void {
    const probes = this.#running.get(rule);
    const verdict = probes && jointVerdict(probes);
    if (!verdict || isSameJson(verdict, this.#reported.get(rule) ?? null)) return;
    this.#awaited.delete(rule);
    this.#reported.set(rule, verdict);
    if (verdict.health === "failing" && !this.#firstFailures.has(rule))
      this.#firstFailures.set(rule, verdict.text ?? "the health check failed");
    this.#options.onVerdict({ rule, ...verdict });
  }
}

/** Equal for probes that check the same thing, whatever their rules are called. */
function keyOf({ probe, target }: ProbeConfig): string {
  return JSON.stringify([probe.check, probe.timeoutMs, target.dedicatedIp, target.vip]);
}

function configsOf(rule: PortRule, at: Omit<ProbeTarget, "rule" | "timeoutMs">): ProbeConfig[] {
  const place = { ...at, rule: rule.name, vip: rule.vip ?? at.vip };
  return isProbed(rule)
    ? probesOf(rule).map((probe) => ({ probe, target: { ...place, timeoutMs: probe.timeoutMs } }))
    : [];
}
