/** Reloads the servers of a draining host, so that they close kept connections. It only follows the status, and no drain waits for it. */
import { shellWord } from "@bulkhead/core/fleet";
import {
  diagnosis,
  type HostProblem,
  reloadPauseMs,
  unitsToReload,
  type WlbsPolicy,
  type WlbsStatus,
} from "@bulkhead/core/wlbs";
import type { ModuleContext } from "@bulkhead/runtime";
import type { WlbsDependencies } from "../dependencies.ts";

export class DrainReloader {
  readonly #context: ModuleContext;
  readonly #reloadUnit: WlbsDependencies["reloadUnit"];
  /** By unit, while its connections hold a drain. */
  readonly #progress = new Map<string, { reloads: number; dueAt: number }>();
  readonly #running = new Set<string>();
  readonly #failures = new Map<string, HostProblem>();
  #policy: WlbsPolicy | null = null;

  constructor(context: ModuleContext, reloadUnit: WlbsDependencies["reloadUnit"]) {
    this.#context = context;
    this.#reloadUnit = reloadUnit;
  }

  /** Also forgets failures. */
  use(policy: WlbsPolicy): void {
    this.#policy = policy.rules.some(({ reloadOnDrain }) => reloadOnDrain) ? policy : null;
    this.#failures.clear();
  }

  observe(readStatus: () => WlbsStatus | null): void {
    const status = this.#policy && readStatus();
    if (!this.#policy || !status) return;
    const units = unitsToReload(this.#policy.rules, status);
    for (const unit of this.#progress.keys()) if (!units.includes(unit)) this.#progress.delete(unit);
    for (const unit of units) {
      const { reloads, dueAt } = this.#progress.get(unit) ?? { reloads: 0, dueAt: 0 };
      if (this.#running.has(unit) || this.#context.clock.monotonicMs() < dueAt) continue;
      void this.#reload(status.cluster, unit, reloads + 1);
    }
  }

  problems(): HostProblem[] {
    return [...this.#failures.values()];
  }

  async #reload(cluster: string, unit: string, reloads: number): Promise<void> {
    const { node, clock, log } = this.#context;
    this.#running.add(unit);
    const problem = await this.#reloadUnit(unit);
    this.#running.delete(unit);
    this.#progress.set(unit, { reloads, dueAt: clock.monotonicMs() + reloadPauseMs(reloads) });
    if (problem === null) {
      if (reloads === 1) log.info({ unit }, "reloaded the server, so that it closes kept connections");
      this.#failures.delete(unit);
    } else if (!this.#failures.has(unit)) {
      log.warn({ unit, problem }, "could not reload the server during a drain");
      this.#failures.set(unit, {
        ...diagnosis("reload-failed", "warn", {
          message: `Kept connections can delay a drain of ${node}: ${unit} could not be reloaded.`,
          fix: `Make systemctl reload ${shellWord(unit)} work on ${node}, then run bulkhead wlbs reload ${shellWord(cluster)}:${shellWord(node)}. Or remove reloadOnDrain from the rule.`,
          evidence: [problem],
        }),
        since: clock.nowMs(),
      });
    }
    this.#context.onStatus();
  }
}
