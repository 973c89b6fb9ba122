/** Runs the rounds of outside checks that core asks for. */
import {
  type Attempt,
  type CheckResult,
  type OutsideTarget,
  outsideTargets,
  pathsOf,
  ServiceChecker,
} from "@bulkhead/core/outside";
import type { Plan } from "@bulkhead/core/plan";
import type { nodesToCheck, OutsideEvidence } from "@bulkhead/core/services";
import { type BucketTable, parseTable } from "@bulkhead/core/wlbs";
import type { Base } from "../../base/feature.ts";
import { Hook } from "../../base/hook.ts";
import type { KnownPaths } from "./known-paths.ts";
import type { Observers } from "./observers.ts";

export interface OutsideWatchOptions extends Pick<Base, "live" | "clock" | "log"> {
  observers: Pick<Observers, "check" | "isAvailable">;
  paths: Pick<KnownPaths, "has" | "add" | "keepOnly">;
}

interface Watched {
  checker: ServiceChecker;
  nodes: readonly string[];
  /** The owners of the buckets when the last round began. */
  table: string | null;
  /** Increases whenever a round in progress no longer counts. */
  version: number;
  isRunning: boolean;
}

/** Ticks are a second apart, so a round starts at the tick that is closest to its time. */
const earlyMs = 500;

export class OutsideWatch {
  /** The evidence about a service has changed. */
  readonly onChange = new Hook<[service: string]>();
  /** A round of checks has ended. */
  readonly onRound = new Hook<[service: string, attempts: Attempt[]]>();
  readonly #options: OutsideWatchOptions;
  #watched = new Map<string, Watched>();
  #cancelStart: (() => void) | null = null;

  constructor(options: OutsideWatchOptions) {
    this.#options = options;
  }

  usePlan(plan: Plan | undefined): void {
    const { paths } = this.#options;
    const targets = plan ? outsideTargets(plan) : [];
    const before = this.#watched;
    this.#watched = new Map(
      targets.map((target) => {
        const checker = new ServiceChecker(target, paths, before.get(target.service)?.checker);
        return [target.service, { checker, nodes: [], table: null, version: 0, isRunning: false }];
      }),
    );
    paths.keepOnly(targets.flatMap(pathsOf));
  }

  evidence(
    service: string,
    { serving, failing }: ReturnType<typeof nodesToCheck>,
  ): OutsideEvidence | undefined {
    const watched = this.#watched.get(service);
    if (watched?.checker.follow(serving, failing)) {
      watched.nodes = [...serving, ...failing];
      this.#restart(watched);
    } else if (
      watched?.checker.evidence.summary.uncovered.length &&
      this.#tableOf(watched) !== watched.table
    ) {
      // A host passes its probes before it gets its buckets, so the last round could not reach it.
      watched.checker.recheck();
      this.#restart(watched);
    }
    return watched?.checker.evidence;
  }

  /** Discards a round that began earlier. The verdict is pending until a new one has ended. */
  recheck(service: string): void {
    const watched = this.#watched.get(service);
    if (!watched) return;
    watched.checker.recheck();
    this.#restart(watched);
    this.onChange.emit(service);
  }

  targets(): OutsideTarget[] {
    return [...this.#watched.values()].map(({ checker }) => checker.target);
  }

  hasWorked(service: string): boolean {
    return this.#watched.get(service)?.checker.hasWorked ?? false;
  }

  attempts(service: string): Attempt[] {
    return this.#watched.get(service)?.checker.attempts ?? [];
  }

  /** The paths on which a drill can check the service more often. Null unless it is checked regularly, and passes. */
  passingPaths(
    service: string,
  ): { target: OutsideTarget; attempts: Attempt[]; table: BucketTable | null } | null {
    const watched = this.#watched.get(service);
    if (watched?.checker.evidence.summary.state !== "passing") return null;
    const { target, attempts } = watched.checker;
    const table = this.#tableOf(watched);
    return { target, attempts, table: table === null ? null : parseTable(table) };
  }

  tick(): void {
    const now = this.#options.clock.nowMs();
    for (const watched of this.#watched.values()) {
      if (watched.isRunning || watched.checker.dueAt > now + earlyMs) continue;
      this.#round(watched).catch((error: unknown) =>
        this.#options.log.error({ err: error }, "an outside check failed"),
      );
    }
  }

  stop(): void {
    this.#cancelStart?.();
    this.#watched.clear();
  }

  #restart(watched: Watched): void {
    watched.version += 1;
    watched.isRunning = false;
    this.#startSoon();
  }

  #startSoon(): void {
    this.#cancelStart ??= this.#options.clock.after(0, () => {
      this.#cancelStart = null;
      this.tick();
    });
  }

  async #round(watched: Watched): Promise<void> {
    const { observers, clock } = this.#options;
    const { checker, version } = watched;
    const { target } = checker;
    const table = this.#tableOf(watched);
    const round = checker.begin(clock.nowMs(), table === null ? null : parseTable(table), (node) =>
      observers.isAvailable(node),
    );
    const results = new Map<string, CheckResult[]>();
    Object.assign(watched, { table, isRunning: true });
    await Promise.all(
      [...round.checks].map(async ([observer, checks]) => {
        const answer = await observers.check(observer, checks);
        if (answer) results.set(observer, answer);
      }),
    );
    if (watched.version !== version || this.#watched.get(target.service) !== watched) return;
    watched.isRunning = false;
    // The connections may have gone to other hosts than intended.
    if (this.#tableOf(watched) !== table) return this.#startSoon();
    const before = JSON.stringify(checker.evidence);
    const attempts = checker.end(round, {
      now: clock.nowMs(),
      results,
      servedAt: (node, family) => this.#servedAt(target, node, family),
    });
    this.onRound.emit(target.service, attempts);
    if (JSON.stringify(checker.evidence) !== before) this.onChange.emit(target.service);
    if (checker.dueAt <= clock.nowMs()) this.#startSoon();
  }

  /** The owners of the rule's buckets, as text. */
  #tableOf({ checker: { target }, nodes: [node = ""] }: Watched): string | null {
    const status = this.#options.live.get(node)?.status;
    if (!target.front || status?.service !== "wlbs") return null;
    const view = status.wlbs.rules.find(({ name }) => name === target.front?.rule.name);
    return status.wlbs.tables[view?.table ?? -1] ?? null;
  }

  #servedAt({ front }: OutsideTarget, node: string, family?: "ipv4" | "ipv6"): number {
    this.#options.live.parseMetrics([node]);
    const { status, statusAt } = this.#options.live.get(node) ?? {};
    const rules = status?.service === "wlbs" ? status.wlbs.rules : [];
    const view = rules.find(({ name }) => name === front?.rule.name);
    const agoMs = family ? view?.servedMsAgoBy?.[family] : view?.servedMsAgo;
    return agoMs === undefined || !statusAt ? 0 : statusAt - agoMs;
  }
}
