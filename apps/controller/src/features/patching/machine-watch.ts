/** Shows core every change of state during one step, also while the step waits for a node or for the database. */
import type { Depth } from "@bulkhead/core/evidence";
import {
  type Decision,
  emptyWatch,
  type Machine,
  type Progress,
  type Reply,
  type Watch,
} from "@bulkhead/core/patching";
import type { Base } from "../../base/feature.ts";
import type { Confirmations } from "../nodes/confirmations.ts";
import type { ServiceMonitor } from "../services/monitor.ts";

export interface MachineWatchOptions extends Pick<Base, "live" | "clock" | "feed" | "failures"> {
  monitor: Pick<ServiceMonitor, "onUpdate">;
  confirmations: Pick<Confirmations, "observe">;
}

/** Null if the step cannot continue. */
type Evaluate = (progress: Progress | null, watch: Watch) => { decision: Decision; watch: Watch } | null;

export class MachineWatch {
  /** A change calls for something other than waiting. */
  isDue = false;
  readonly #options: MachineWatchOptions;
  readonly #evaluate: Evaluate;
  readonly #listeners: (() => void)[];
  #watch = emptyWatch;
  /** Ahead of the stored progress while that is being written. */
  #progress: Progress | null;
  #members: readonly string[] = [];
  #isObserving = false;

  constructor(options: MachineWatchOptions, progress: Progress | null, evaluate: Evaluate) {
    const { live, monitor, failures } = options;
    this.#options = options;
    this.#progress = progress;
    this.#evaluate = evaluate;
    this.#listeners = [
      monitor.onUpdate.add(() => this.#see()),
      // A pair's operations and protection are not part of its services.
      live.onReport.add((node) => {
        if (this.#members.includes(node) && live.get(node)?.status?.service === "mscs")
          failures.guard("follow a pair's reports", () => this.#see());
      }),
    ];
  }

  /** The decision that the step carries out. */
  decide(machine: Machine): Decision | null {
    this.isDue = false;
    this.#members = [machine.name, ...machine.peers];
    const next = this.#evaluate(this.#progress, this.#watch);
    if (!next) return null;
    const { decision } = next;
    this.#watch = next.watch;
    if (decision.kind === "store") this.#progress = decision.progress;
    if (decision.kind === "wait" && decision.observe && !this.#isObserving)
      void this.#observe(machine, decision.observe, decision.alsoProbe);
    return decision;
  }

  replied(reply: Reply): void {
    this.#watch = { ...this.#watch, reply };
  }

  stop(): void {
    for (const remove of this.#listeners) remove();
  }

  /** Keeps what core has learned. Its decision may be outdated by the time that the step could carry it out. */
  #see(): void {
    if (this.#members.length === 0) return;
    const next = this.#evaluate(this.#progress, this.#watch);
    const decision = next?.decision;
    const isNewPhase = decision?.kind === "store" && decision.progress.phase !== this.#progress?.phase;
    if (next && !isNewPhase) this.#watch = next.watch;
    if (decision?.kind !== "wait" || (decision.observe && !this.#isObserving)) this.#wake();
  }

  async #observe({ name, peers }: Machine, depth: Depth, alsoProbe: string[] = []): Promise<void> {
    const { confirmations, live, clock } = this.#options;
    const since = clock.nowMs();
    this.#isObserving = true;
    const results = await Promise.all([
      confirmations.observe(name, depth),
      ...peers
        .filter((peer) => live.isFresh(live.get(peer), since))
        .map((peer) => confirmations.observe(peer, alsoProbe.includes(peer) ? depth : "state")),
    ]);
    this.#isObserving = false;
    const [missing = null] = results.flatMap((result) => (result.state === "done" ? [] : result.node));
    this.#watch = { ...this.#watch, observation: { since, depth, missing } };
    // After a failure, the step's timer paces the next attempt.
    if (missing === null) this.#wake();
  }

  #wake(): void {
    this.isDue = true;
    this.#options.feed.notify();
  }
}
