/** Runs the probes of one server, from its start until it stops. */
import {
  initialProbeState,
  type JointVerdict,
  jointVerdict,
  nextProbeState,
  type Probe,
  type ProbeOutcome,
  type ProbeState,
} from "@bulkhead/core/probes";
import type { Clock } from "@bulkhead/runtime";

interface Options {
  clock: Pick<Clock, "monotonicMs" | "after">;
  /** Never rejects. */
  attempt(probe: Probe): Promise<ProbeOutcome>;
  onResult(): void;
}

interface RunningProbe {
  probe: Probe;
  state: ProbeState;
  cancel?: () => void;
}

export class ServerProbes {
  verdict: JointVerdict | null = null;
  hasPassed = false;
  readonly #options: Options;
  #running: RunningProbe[];

  /** `isPatient`: even the first verdict takes `fall` failures, because a deployment depends on it. */
  constructor(probes: readonly Probe[], isPatient: boolean, options: Options) {
    this.#options = options;
    this.#running = probes.map((probe) => ({
      probe,
      state: { ...initialProbeState, against: isPatient ? 0 : probe.fall - 1 },
    }));
    for (const each of this.#running) void this.#run(each);
  }

  stop(): void {
    for (const { cancel } of this.#running.splice(0)) cancel?.();
  }

  async #run(running: RunningProbe): Promise<void> {
    const { clock } = this.#options;
    const { probe } = running;
    const dueAt = clock.monotonicMs() + probe.periodMs;
    const outcome = await this.#options.attempt(probe);
    if (!this.#running.includes(running)) return;
    // A script can print anything, which must not read as Bulkhead's own advice.
    const text = probe.check.kind === "script" ? JSON.stringify(outcome.text) : outcome.text;
    running.state = nextProbeState(running.state, this.hasPassed ? probe : { ...probe, rise: 1 }, {
      ...outcome,
      text,
    });
    this.verdict = jointVerdict(this.#running.map((each) => ({ ...each, isOnTrial: false })));
    this.hasPassed ||= this.verdict?.health === "healthy";
    running.cancel = clock.after(Math.max(0, dueAt - clock.monotonicMs()), () => void this.#run(running));
    this.#options.onResult();
  }
}
