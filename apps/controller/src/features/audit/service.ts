/** The `audit` part of the API context. */
import type { ApiContext } from "@bulkhead/api";
import { type AuditFilter, auditFilterText } from "@bulkhead/core/audit";
import { maskUrl } from "@bulkhead/core/fleet";
import type { Db } from "@bulkhead/db";
import type { Clock } from "@bulkhead/runtime";
import { eventBy, refusalDetail } from "../../base/audit-events.ts";
import type { Forwarder } from "./forwarding/forwarder.ts";
import { completedTarget, refuseTarget, targetDetail } from "./forwarding/target-settings.ts";
import type { LogGuard } from "./integrity-check.ts";

export interface AuditServiceOptions {
  db: Pick<Db, "audit" | "change">;
  clock: Clock;
  forwarder: Pick<Forwarder, "targets" | "put" | "drop">;
  logGuard: LogGuard;
}

export function auditService({ db, clock, forwarder, logGuard }: AuditServiceOptions): ApiContext["audit"] {
  const targetEntry = (action: string, url: string) => {
    return { at: clock.nowMs(), action, object: { kind: "audit-target", name: maskUrl(url) } };
  };
  return {
    list: (query) => db.audit.list(query),
    summary: (filter) => db.audit.summary(filter),
    whyNone: (filter) => whyNone(db, filter),
    head: () => db.audit.head(),
    integrity: () => logGuard.integrity,
    check: async () => ({ checkpoint: await logGuard.checkAll(), ...logGuard.integrity }),
    async accept(actor, reason) {
      if (await logGuard.accept(actor, reason)) return logGuard.integrity;
      return { missing: "An audit log fault", fix: "To verify the log, run: bulkhead audit check" };
    },
    targets: () => forwarder.targets,
    async sendTo(actor, input) {
      const before = (await db.audit.targets()).find(({ url }) => url === input.url);
      const row = completedTarget(input, before);
      const { sentSeq: after } = row;
      const { seq } = await db.audit.head();
      if (after > seq) return { missing: `Event ${after}`, fix: `The audit log ends at event ${seq}.` };
      const refusals = refuseTarget(row);
      if (refusals.length > 0) {
        const entry = { ...targetEntry("audit.send-to", row.url), detail: refusalDetail(refusals) };
        await db.audit.append(eventBy(actor, { ...entry, outcome: "refused" }));
        return { refusals };
      }
      await db.change(async (tx) => {
        await tx.auditTargets.put(row);
        const detail = {
          after,
          from: before ? targetDetail(before, before) : {},
          to: targetDetail(row, before),
        };
        tx.audit.append(
          eventBy(actor, { ...targetEntry("audit.send-to", row.url), outcome: "done", detail }),
        );
      });
      void logGuard.look(true);
      return forwarder.put(row);
    },
    async stopSending(actor, url) {
      const isGone = await db.change(async (tx) => {
        const isThere = await tx.auditTargets.remove(url);
        const outcome = isThere ? "done" : "failed";
        tx.audit.append(eventBy(actor, { ...targetEntry("audit.stop-sending", url), outcome }));
        return isThere;
      });
      forwarder.drop(url);
      if (isGone) return { stopped: url };
      return { missing: `Target ${url}`, fix: "To list the targets, run: bulkhead audit targets" };
    },
    async refused(actor, procedure, refusal) {
      const object = { kind: "procedure", name: procedure };
      const detail = refusalDetail([refusal]);
      const entry = {
        at: clock.nowMs(),
        action: "access.refuse",
        object,
        outcome: "refused" as const,
        detail,
      };
      await db.audit.append(eventBy(actor, entry));
    },
  };
}

/** Tries each filter term alone, because usually one of them is misspelled. */
export async function whyNone({ audit }: Pick<Db, "audit">, filter: AuditFilter): Promise<string> {
  const { from, until, ...rest } = filter;
  const span = { from, until };
  const parts = [span, ...Object.entries(rest).map(([name, value]) => ({ [name]: value }))].filter(
    (part) => auditFilterText(part) !== "",
  );
  const alone = await Promise.all(
    parts.map(async (part) =>
      (await audit.list({ ...part, limit: 1 })).length === 0 ? auditFilterText(part) : "",
    ),
  );
  const unmatched = alone.filter((text) => text !== "");
  const whole = `No event in the audit log matches: ${auditFilterText(filter)}.`;
  if (parts.length < 2) return whole;
  return unmatched.length === 0
    ? `${whole} Each term matches events on its own.`
    : `${whole} The log has no events at all for ${unmatched.join(" or for ")}.`;
}
