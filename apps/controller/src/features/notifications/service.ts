/** The `contacts` part of the API context: adds, tests and removes contact points. */
import type { Actor, ContactsContext, Missing } from "@bulkhead/api";
import { contactChange, refuseContact, refuseOverwrite, withStoredSecrets } from "@bulkhead/core/contacts";
import { maskUrlIn } from "@bulkhead/core/fleet";
import type { Db } from "@bulkhead/db";
import { type Clock, createSerialQueue } from "@bulkhead/runtime";
import { type AuditEntry, eventBy, refusalDetail } from "../../base/audit-events.ts";
import { describeFailure } from "../../base/outbound/delivery-error.ts";
import type { Notifier } from "./notifier.ts";

export interface ContactsServiceOptions {
  db: Pick<Db, "audit" | "change">;
  notifier: Notifier;
  clock: Clock;
}

export function contactsService({ db, notifier, clock }: ContactsServiceOptions): ContactsContext {
  const eventOf = (actor: Actor, name: string, entry: Pick<AuditEntry, "action" | "outcome" | "detail">) =>
    eventBy(actor, { at: clock.nowMs(), object: { kind: "contact", name }, ...entry });
  // Two requests for the same new name must not both find it free.
  const saving = createSerialQueue();
  return {
    list: () => notifier.contacts,
    set: (actor, written, replace) =>
      saving.run(async () => {
        const before = notifier.find(written.name);
        const contact = withStoredSecrets(written, before);
        const losses = before ? refuseOverwrite(written, before, replace) : [];
        const refusals = losses.length > 0 ? losses : refuseContact(contact);
        const action = "alerts.set-contact";
        if (refusals.length > 0) {
          const detail = refusalDetail(refusals);
          await db.audit.append(eventOf(actor, contact.name, { action, outcome: "refused", detail }));
          return { refusals };
        }
        await db.change(async (tx) => {
          await tx.contacts.put(contact);
          tx.audit.append(
            eventOf(actor, contact.name, { action, outcome: "done", detail: contactChange(before, contact) }),
          );
        });
        return notifier.put(contact);
      }),
    async remove(actor, name) {
      const isGone = await db.change(async (tx) => {
        const isThere = await tx.contacts.remove(name);
        const outcome = isThere ? "done" : "failed";
        tx.audit.append(eventOf(actor, name, { action: "alerts.remove-contact", outcome, detail: {} }));
        return isThere;
      });
      notifier.drop(name);
      return isGone ? { removed: name } : unknown(name);
    },
    async test(actor, name) {
      const contact = notifier.find(name);
      if (!contact) return unknown(name);
      const result = await notifier.test(name).then(
        (answer) => ({ hasArrived: true, answer }),
        (error: unknown) => ({ hasArrived: false, answer: describeFailure(error) }),
      );
      const outcome = result.hasArrived ? "done" : "failed";
      const detail = { answer: maskUrlIn(result.answer, contact.settings["to"] ?? "") };
      await db.audit.append(eventOf(actor, name, { action: "alerts.test-contact", outcome, detail }));
      return result;
    },
  };
}

function unknown(name: string): Missing {
  return { missing: `Contact point ${name}`, fix: "To list contact points, run bulkhead alerts." };
}
