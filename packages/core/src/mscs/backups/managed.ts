/** The names and places of the backups that Bulkhead takes itself. */
import type { MscsGroup } from "../types.ts";

/** On each machine, the files that PostgreSQL's user must be able to read. */
export const declaredDirectory = "/etc/bulkhead-postgresql";

export const defaultBackupDirectory = "/var/lib/bulkhead-backups";

export function stanzaOf(pair: string, { name, backup }: Pick<MscsGroup, "name" | "backup">): string {
  return backup?.stanza ?? `${pair}-${name}`;
}
