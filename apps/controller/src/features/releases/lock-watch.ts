/** Has the primaries of the fleet's databases limit a running migration's waits for locks. */
import type { Message } from "@bulkhead/core/fleet";
import type { LockWait } from "@bulkhead/core/mscs";
import { lockTimeoutMs, lockWaitText, migrationApplication } from "@bulkhead/core/releases";
import type { Base } from "../../base/feature.ts";
import { type AskSources, askDatabase } from "../nodes/ask-database.ts";
import { deployedDatabases, observe } from "../postgresql/catalog.ts";

export type LockWatchOptions = AskSources & Pick<Base, "clock">;

const timeoutMs = 10_000;

/** It asks all databases, because `uses` is optional. A slow one delays neither the others nor the migration's step. */
export class LockWatch {
  readonly #options: LockWatchOptions;
  readonly #application: string;
  /** Both by database. */
  readonly #requests = new Map<string, Promise<void>>();
  readonly #waits = new Map<string, LockWait | undefined>();
  #canceled: LockWait | undefined;
  #checkedSecond: number | null = null;

  constructor(options: LockWatchOptions, cluster: string) {
    this.#options = options;
    this.#application = migrationApplication(cluster);
  }

  /** Checks once in each second, however often the step polls the migration. */
  checkIfDue(): void {
    const second = Math.floor(this.#options.clock.monotonicMs() / 1_000);
    if (second !== this.#checkedSecond) this.check();
    this.#checkedSecond = second;
  }

  check(): void {
    for (const database of deployedDatabases(this.#options.fleetCache)) {
      const { id, target } = database;
      const node = observe(this.#options, database)?.primary;
      if (!node || this.#requests.has(id)) continue;
      const limit = { application: this.#application, limitMs: lockTimeoutMs };
      const asked = askDatabase(
        this.#options,
        { node, timeoutMs },
        { ask: "limitLockWaits", ...target, ...limit },
      );
      const request = asked.then((answer) => {
        const waits = answer.ok ? answer.value.waits : [];
        this.#requests.delete(id);
        this.#waits.set(id, waits[0]);
        this.#canceled = waits.find(({ isCanceled }) => isCanceled) ?? this.#canceled;
      });
      this.#requests.set(id, request);
    }
  }

  /** The present wait, or else the last one that was canceled. */
  current(): Message | null {
    const wait = [...this.#waits.values()].find(Boolean) ?? this.#canceled;
    return wait ? lockWaitText(wait) : null;
  }

  /** For a migration that has failed. Its report can arrive before that of the cancellation. */
  async canceled(): Promise<Message | null> {
    await Promise.all(this.#requests.values());
    return this.#canceled ? lockWaitText(this.#canceled) : null;
  }
}
