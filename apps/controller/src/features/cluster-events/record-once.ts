/** Stores a result and its audit event in one transaction, unless the result is already stored. */
import type { AuditEvent } from "@bulkhead/core/audit";
import type { Db, MscsHistoryWrites } from "@bulkhead/db";

class AlreadyRecorded extends Error {}

/** `write` returns false for a known result, which rolls the transaction back. Returns whether the result was recorded now. */
export async function recordOnce(
  db: Pick<Db, "change">,
  event: AuditEvent,
  write: (mscs: MscsHistoryWrites) => Promise<boolean>,
): Promise<boolean> {
  try {
    await db.change(async (tx) => {
      if (!(await write(tx.mscs))) throw new AlreadyRecorded();
      tx.audit.append(event);
    });
    return true;
  } catch (error) {
    if (error instanceof AlreadyRecorded) return false;
    throw error;
  }
}
