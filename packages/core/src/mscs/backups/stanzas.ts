/** Finds the stanza that a disaster recovery should restore. */
import { shellWord } from "../../fleet/index.ts";

/** Null if the database's own stanza has the newest backup. A cutover or a renaming can have left it behind. */
export function newerStanza(
  own: string,
  stanzas: readonly { name: string; lastBackupAt: number }[],
): string | null {
  const [newest] = stanzas.toSorted((a, b) => b.lastBackupAt - a.lastBackupAt);
  return newest === undefined || newest.name === own ? null : newest.name;
}

/** `otherStanza` has newer backups than the database's own. */
export function foreignFix(id: string, otherStanza: string | null): string {
  const choose = (stanza: string): string =>
    `bulkhead database backup --stanza ${shellWord(stanza)} ${shellWord(id)}`;
  const back = otherStanza === null ? "use" : `run ${choose(otherStanza)}, and then use`;
  return `To get that database back, ${back} bulkhead database restore. To back up this one instead, run ${choose("NAME")} with a new name.`;
}
