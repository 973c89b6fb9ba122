/**
 * What the controller hears without asking: inventory when it changes, status when it changes and once a
 * second, and events, of which the latest are kept while there is no link.
 */
import type { ObjectRef } from "@bulkhead/core/fleet";
import { type InventoryReport, type StatusReport, statusWords, type ToController } from "@bulkhead/protocol";
import { type Clock, type Logger, startTaskLoop, type TaskLoop } from "@bulkhead/runtime";

const statusPeriodMs = 1_000;
const eventsMax = 100;
/**
 * Halves may tell of many changes at once; the controller gets the last of them, at most ten times a second. Where only figures have changed,
 * the next second is soon enough.
 */
const statusGapMs = 100;

export interface ReporterOptions {
  clock: Clock;
  log: Logger;
  /** False when there is no link. */
  send(frame: ToController): boolean;
  inventoryPeriodMs: number;
  readInventory(): Promise<InventoryReport>;
  /** Cheap, and different whenever an address of the machine has changed. */
  addresses(): string;
  status(): StatusReport;
}

export class Reporter {
  readonly #options: ReporterOptions;
  readonly #statusLoop: TaskLoop;
  readonly #inventoryLoop: TaskLoop;
  #events: ToController[] = [];
  #sentInventory = "";
  #addresses: string | null = null;
  /** What the last status said but for its figures, and when it was sent. */
  #sentWords = "";
  #sentStatusMs = Number.NEGATIVE_INFINITY;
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

  /** A new link knows nothing yet. */
  linkReady(): void {
    this.#sentInventory = "";
    this.#sentWords = "";
    this.#inventoryLoop.nudge();
    this.#statusLoop.nudge();
    const events = this.#events;
    this.#events = [];
    for (const event of events) this.#sendOrKeep(event);
  }

  /** A deployment waits for the next report, even if that says nothing new. */
  policyChanged(): void {
    this.#sentWords = "";
    this.statusChanged();
  }

  statusChanged(): void {
    this.#cancelNudge ??= this.#options.clock.after(statusGapMs, () => {
      this.#cancelNudge = null;
      this.#statusLoop.nudge();
    });
  }

  event(kind: string, message: string, objects: ObjectRef[]): void {
    this.#sendOrKeep({ type: "event", at: this.#options.clock.nowMs(), kind, message, objects });
  }

  async stop(): Promise<void> {
    this.#cancelNudge?.();
    await Promise.all([this.#statusLoop.stop(), this.#inventoryLoop.stop()]);
  }

  #sendStatus(): void {
    const { clock, send } = this.#options;
    const status = this.#options.status();
    const words = statusWords(JSON.stringify(status));
    const now = clock.monotonicMs();
    if (words === this.#sentWords && now - this.#sentStatusMs < statusPeriodMs - statusGapMs) return;
    if (!send({ type: "status", at: clock.nowMs(), status })) return;
    this.#sentWords = words;
    this.#sentStatusMs = now;
  }

  /** Whoever has just configured an address plans with it next, and must not be told that it is missing. */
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

  #sendOrKeep(event: ToController): void {
    if (this.#options.send(event)) return;
    this.#events.push(event);
    if (this.#events.length > eventsMax) this.#events.shift();
  }
}
