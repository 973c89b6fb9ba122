/** Finds the stanza that a disaster recovery should restore. */

/** Null if the database's own stanza has the newest backup. A cutover or a renaming can have left it behind. */
export function newerStanza(
  own: string,
  stanzas: readonly { name: string; lastBackupAt: number }[],
): string | null {
  const [newest] = stanzas.toSorted((a, b) => b.lastBackupAt - a.lastBackupAt);
  return newest === undefined || newest.name === own ? null : newest.name;
}
