/**
 * Pushes reports to the controller: the inventory on change, the status on change and once a second, and events.
 * The most recent events are buffered while the link is down.
 */
import type { Stamp } from "@bulkhead/core/evidence";
import type { ObjectRef } from "@bulkhead/core/fleet";
import { type InventoryReport, maskNumbers, type StatusReport, type ToController } from "@bulkhead/protocol";
import { type Clock, type Logger, startTaskLoop, type TaskLoop } from "@bulkhead/runtime";

const statusPeriodMs = 1_000;
const eventsMax = 100;
/**
 * Coalesces bursts of status changes into at most ten reports a second. If only metrics changed, the report waits
 * for the next regular one.
 */
const statusGapMs = 100;

export interface ReporterOptions {
  clock: Clock;
  log: Logger;
  /** Returns false if the link is down. */
  send(frame: ToController): boolean;
  inventoryPeriodMs: number;
  readInventory(): Promise<InventoryReport>;
  /** A cheap fingerprint that changes whenever one of the machine's addresses does. */
  addresses(): string;
  status(): StatusReport;
  stamp(): Stamp | null;
}

const summaryOf = (status: StatusReport): string => maskNumbers(JSON.stringify(status));

export class Reporter {
  readonly #options: ReporterOptions;
  readonly #statusLoop: TaskLoop;
  readonly #inventoryLoop: TaskLoop;
  #events: ToController[] = [];
  #sentInventory = "";
  #addresses: string | null = null;
  /** The last status sent, without its metrics. */
  #sentSummary = "";
  #cancelNudge: (() => void) | null = null;

  constructor(options: ReporterOptions) {
    const { clock, log } = options;
    this.#options = options;
    this.#statusLoop = startTaskLoop({
      name: "status",
      clock,
      log,
      periodMs: statusPeriodMs,
      run: async () => {
        this.#sendStatus();
        this.#watchAddresses();
      },
    });
    this.#inventoryLoop = startTaskLoop({
      name: "inventory",
      clock,
      log,
      periodMs: options.inventoryPeriodMs,
      run: () => this.#sendInventory(),
    });
  }

  /** Resends everything, because the controller has no state for a new connection. */
  linkReady(): void {
    this.#sentInventory = "";
    this.#inventoryLoop.nudge();
    this.#statusLoop.nudge();
    const events = this.#events;
    this.#events = [];
    for (const event of events) this.#sendOrBuffer(event);
  }

  /** Reports at once, even if nothing changed, because the controller is waiting for the stamp. */
  stampChanged(): void {
    this.#statusLoop.nudge();
  }

  inventoryChanged(): void {
    this.#inventoryLoop.nudge();
  }

  statusChanged(): void {
    this.#cancelNudge ??= this.#options.clock.after(statusGapMs, () => {
      this.#cancelNudge = null;
      // A nudge restarts the period, so one that sent nothing would delay the regular report.
      if (summaryOf(this.#options.status()) !== this.#sentSummary) this.#statusLoop.nudge();
    });
  }

  event(kind: string, message: string, objects: ObjectRef[]): void {
    this.#sendOrBuffer({ type: "event", at: this.#options.clock.nowMs(), kind, message, objects });
  }

  async stop(): Promise<void> {
    this.#cancelNudge?.();
    await Promise.all([this.#statusLoop.stop(), this.#inventoryLoop.stop()]);
  }

  #sendStatus(): void {
    const { clock, send } = this.#options;
    const status = this.#options.status();
    const stamp = this.#options.stamp();
    if (send({ type: "status", at: clock.nowMs(), status, ...(stamp && { stamp }) }))
      this.#sentSummary = summaryOf(status);
  }

  /** An admin who just configured an address is about to plan with it, and must not see it reported as missing. */
  #watchAddresses(): void {
    const before = this.#addresses;
    this.#addresses = this.#options.addresses();
    if (before !== null && before !== this.#addresses) this.#inventoryLoop.nudge();
  }

  async #sendInventory(): Promise<void> {
    const inventory = await this.#options.readInventory();
    const text = JSON.stringify(inventory);
    if (text === this.#sentInventory) return;
    if (this.#options.send({ type: "inventory", inventory })) this.#sentInventory = text;
  }

  #sendOrBuffer(event: ToController): void {
    if (this.#options.send(event)) return;
    this.#events.push(event);
    if (this.#events.length > eventsMax) this.#events.shift();
  }
}
