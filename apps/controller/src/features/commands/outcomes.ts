/** Converts nodes' command results for the API and the audit log. */
import type { Actor, CommandOutcome } from "@bulkhead/api";
import type { AuditEvent, AuditOutcome } from "@bulkhead/core/audit";
import type { Refusal } from "@bulkhead/core/fleet";
import { statusCodes } from "@bulkhead/core/wlbs";
import type { Db } from "@bulkhead/db";
import type { CommandResult } from "@bulkhead/protocol";
import type { Clock } from "@bulkhead/runtime";
import { eventBy, refusalDetail } from "../../base/audit-events.ts";

export interface OutcomeLog {
  db: Pick<Db, "audit">;
  clock: Clock;
}

export function outcomeOf(node: string, { code, message, data, refusal }: CommandResult): CommandOutcome {
  return {
    node,
    code,
    status: statusCodes[code],
    message,
    ...(data === undefined ? {} : { data }),
    ...(refusal ? { refusal } : {}),
  };
}

export interface CommandEntry {
  action: string;
  kind: string;
  name: string;
  args: Record<string, string>;
}

type AnsweredEntry = CommandEntry & { result: CommandResult };

/** The audit event for one command and its result. */
export function commandEvent(
  actor: Actor,
  at: number,
  { action, kind, name, args, result }: AnsweredEntry,
): AuditEvent {
  const { code, message, refusal } = result;
  const told = refusal ? { rule: refusal.rule, cure: refusal.cure } : {};
  return eventBy(actor, {
    at,
    action,
    object: { kind, name },
    outcome: auditOutcomeOf(code, refusal),
    detail: { ...args, code, message, ...told },
  });
}

export async function auditCommand(
  { db, clock }: OutcomeLog,
  actor: Actor,
  entry: AnsweredEntry,
): Promise<void> {
  await db.audit.append(commandEvent(actor, clock.nowMs(), entry));
}

/** Audits a command that was refused before it was sent. */
export async function auditRefusals(
  { db, clock }: OutcomeLog,
  actor: Actor,
  { action, kind, name, args, refusals }: CommandEntry & { refusals: readonly Refusal[] },
): Promise<void> {
  await db.audit.append(
    eventBy(actor, {
      at: clock.nowMs(),
      action,
      object: { kind, name },
      outcome: "refused",
      detail: { ...args, ...refusalDetail(refusals) },
    }),
  );
}

/** Result codes that mean the host declined the command. */
const refusedCodes = new Set<CommandResult["code"]>([
  "refused",
  "bad-params",
  "not-found",
  "stopped",
  "draining",
  "suspended",
]);

export function isDone({ code, refusal }: CommandResult): boolean {
  return auditOutcomeOf(code, refusal) === "done";
}

function auditOutcomeOf(code: CommandResult["code"], refusal: Refusal | undefined): AuditOutcome {
  if (refusal || refusedCodes.has(code)) return "refused";
  return code === "failed" || code === "timeout" ? "failed" : "done";
}
