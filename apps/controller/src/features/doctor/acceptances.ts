/** Stores accepted risks, each change in one transaction with its audit event. */

import type { Actor } from "@bulkhead/api";
import { type Risk, type RiskAcceptance, withCurrentIds } from "@bulkhead/core/doctor";
import { createSerialQueue } from "@bulkhead/runtime";
import { eventBy, systemEvent } from "../../base/audit-events.ts";
import type { Base } from "../../base/feature.ts";

const setting = "accepted-risks";

export class Acceptances {
  readonly #base: Pick<Base, "db" | "clock">;
  readonly #mutex = createSerialQueue();

  constructor(base: Pick<Base, "db" | "clock">) {
    this.#base = base;
  }

  async list(): Promise<RiskAcceptance[]> {
    return JSON.parse((await this.#base.db.settings.get(setting)) ?? "[]") as RiskAcceptance[];
  }

  /** Stores the current IDs of older acceptances, which only the risks themselves reveal. A later rewording then cannot void them. */
  migrate(risks: readonly Risk[]): Promise<void> {
    return this.#mutex.run(async () => {
      const stored = await this.list();
      const current = withCurrentIds(stored, risks);
      const migrated = current.filter((one, at) => one !== stored[at]);
      if (migrated.length === 0) return;
      const [at, action] = [this.#base.clock.nowMs(), "risk.migrate"];
      await this.#base.db.change(async (tx) => {
        await tx.settings.set(setting, JSON.stringify(current));
        for (const { id: name, currentId } of migrated)
          tx.audit.append(
            systemEvent({
              at,
              action,
              object: { kind: "risk", name },
              outcome: "done",
              detail: { currentId },
            }),
          );
      });
    });
  }

  change(actor: Actor, action: "risk.accept" | "risk.unaccept", acceptance: RiskAcceptance): Promise<void> {
    const { db, clock } = this.#base;
    const { id, place, severity, message, reason } = acceptance;
    // `cluster` lets a limited role read the event.
    const detail = { reason, severity, message, ...(place.kind !== "controller" && { cluster: place.name }) };
    return this.#mutex.run(async () => {
      const others = (await this.list()).filter(
        (one) => (one.currentId ?? one.id) !== (acceptance.currentId ?? id),
      );
      await db.change(async (tx) => {
        await tx.settings.set(
          setting,
          JSON.stringify(action === "risk.accept" ? [...others, acceptance] : others),
        );
        tx.audit.append(
          eventBy(actor, {
            at: clock.nowMs(),
            action,
            object: { kind: "risk", name: id },
            outcome: "done",
            detail,
          }),
        );
      });
    });
  }
}
