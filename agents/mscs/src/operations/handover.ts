/** Holds an operation between its checks and the step that stops a group, so that the controller can pause the group's clients. */
import type { GroupStop } from "@bulkhead/core/pools";
import type { Clock } from "@bulkhead/runtime";

/** Until the controller names a time of its own. */
const usualLimitMs = 10_000;

export class Handover {
  /** The controller's sentences for the operation's result. */
  notes = "";
  readonly #clock: Clock;
  readonly #onWait: (text: string) => void;
  #stops = Promise.withResolvers<GroupStop[] | null>();
  #verdict = Promise.withResolvers<string | null>();
  #isHolding = false;
  #cancelTimer = (): void => {};

  constructor(clock: Clock, onWait: (text: string) => void) {
    this.#clock = clock;
    this.#onWait = onWait;
  }

  /** Resolves to why the groups must not stop, or to null. After the last step, pass null: the controller then adds its notes. */
  async reach(stops: GroupStop[] | null): Promise<string | null> {
    this.#verdict = Promise.withResolvers();
    this.#isHolding = true;
    this.#stops.resolve(stops);
    this.#expireIn(usualLimitMs);
    const objection = await this.#verdict.promise;
    this.#cancelTimer();
    return objection;
  }

  /** The operation has finished or was refused. */
  end(): void {
    this.#stops.resolve(null);
  }

  /** `say` is `next`, `wait`, `go` or `stop`. All but `wait` resolve with the next argument of `reach`. */
  async hear({ say, text = "", limitMs }: Record<string, string>): Promise<GroupStop[] | null> {
    if (say === "wait") {
      if (this.#isHolding) this.#expireIn(Number(limitMs));
      if (text !== "") this.#onWait(text);
      return null;
    }
    if (say === "go") this.notes = text;
    if (say !== "next") this.#decide(say === "go" ? null : text);
    return await this.#stops.promise;
  }

  #decide(objection: string | null): void {
    this.#isHolding = false;
    this.#stops = Promise.withResolvers();
    this.#verdict.resolve(objection);
  }

  #expireIn(ms: number): void {
    this.#cancelTimer();
    this.#cancelTimer = this.#clock.after(ms, () =>
      this.#decide("Nothing was stopped, because the controller did not confirm the pause of PgBouncer"),
    );
  }
}
