/** The names and places of the backups that Bulkhead takes itself. */
import type { MscsGroup } from "../types.ts";

/** On each machine, the files that PostgreSQL's user must be able to read. */
export const declaredDirectory = "/etc/bulkhead-postgresql";

/** In that directory. It runs `archive_command`, unless the WAL must be dropped. */
export const archiveScript = "archive-wal.sh";

/** In pg_wal, from the moment that WAL is dropped until a backup has closed the gap. */
export const droppedWalFile = "bulkhead.dropped";

export const defaultBackupDirectory = "/var/lib/bulkhead-backups";

export function stanzaOf(pair: string, { name, backup }: Pick<MscsGroup, "name" | "backup">): string {
  return backup?.stanza ?? `${pair}-${name}`;
}
