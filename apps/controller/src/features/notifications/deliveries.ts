/** Remembers whether the last message to each contact point arrived, also across a restart. */
import type { Contact } from "@bulkhead/core/contacts";
import { maskUrlIn } from "@bulkhead/core/fleet";
import type { Db } from "@bulkhead/db";
import type { Clock, Logger } from "@bulkhead/runtime";
import { describeFailure } from "../../base/outbound/delivery-error.ts";
import type { Failing } from "../../base/outbound/retrying-sender.ts";
import { StoredMap } from "../../base/stored-map.ts";

export const deliveriesSetting = "contact-deliveries";

/** By contact point. Null if the message arrived, and absent if none was sent with the current settings. */
export class Deliveries extends StoredMap<Failing | null> {
  readonly #clock: Clock;

  constructor({ db, clock, log }: { db: Pick<Db, "notes" | "settings">; clock: Clock; log: Logger }) {
    super({ db, log, key: deliveriesSetting, what: "the state of the contact points" });
    this.#clock = clock;
  }

  arrived({ name }: Contact): void {
    if (this.entries.get(name) !== null) this.set(name, null);
  }

  failed({ name, kind, settings }: Contact, error: unknown): void {
    const before = this.entries.get(name);
    const why = maskUrlIn(describeFailure(error), kind === "mail" ? "" : (settings["to"] ?? ""));
    this.set(name, { since: before?.since ?? this.#clock.nowMs(), why });
  }
}
