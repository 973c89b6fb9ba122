/** Detects that the database was restored, and records which jobs came from the backup. */
import { type Db, restoredSetting } from "@bulkhead/db";

export const restoreSetting = "last-restore";

export interface Restore {
  /** When a controller first started on the restored database; 0 if there was no restore. */
  at: number;
  /** The jobs that no admin has resumed. */
  held: string[];
  /** The evidence that has been acted on. */
  storageId: string | null;
  lostEvent: string | null;
}

export const noRestore: Restore = { at: 0, held: [], storageId: null, lostEvent: null };

/**
 * Call it after the migrations have imported the unfinished work of earlier versions. `bulkhead server restore` leaves a mark. A dump
 * that other tools load has new tables. A copy of the files lacks `lostEvent`, the hash of an audit event that this controller has seen.
 */
export async function detectRestore(
  db: Pick<Db, "settings" | "notes" | "jobs">,
  { lostEvent, now }: { lostEvent: string | null; now: number },
): Promise<Restore> {
  const stored = await db.settings.get(restoreSetting);
  const known = stored === null ? noRestore : (JSON.parse(stored) as Restore);
  const isMarked = (await db.settings.get(restoredSetting)) === "true";
  const next = { ...known, storageId: await db.jobs.storageId(), lostEvent: lostEvent ?? known.lostEvent };
  const isReloaded = known.storageId !== null && known.storageId !== next.storageId;
  if (isMarked || isReloaded || next.lostEvent !== known.lostEvent) {
    next.at = now;
    next.held = (await db.jobs.unfinished()).map(({ id }) => id);
  }
  if (JSON.stringify(next) !== stored) await db.notes.set(restoreSetting, JSON.stringify(next));
  if (isMarked) await db.notes.set(restoredSetting, "false");
  return next;
}
