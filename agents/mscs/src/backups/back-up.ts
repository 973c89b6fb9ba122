/** Takes a full backup on request, which depends on no earlier one. */
import { setTimeout as sleep } from "node:timers/promises";
import { asPostgres } from "../inspector/postgres/access.ts";
import { backupConfigFile, outputOf, pgBackRestOptions, type Stanza, untimed } from "./programs.ts";
import { readStanza } from "./restore-plan.ts";
import type { Progress } from "./task-records.ts";

/** Exit codes of pgBackRest. */
const [otherDatabase, locked] = [28, 50];
const lockRetryMs = 5_000;
const lockWaitMs = 12 * 3_600_000;

export async function backUp(stanza: Stanza, report: Progress): Promise<string> {
  const options = pgBackRestOptions(stanza, backupConfigFile(stanza.paths));
  const deadline = performance.now() + lockWaitMs;
  for (const command of [["stanza-create"], ["--type=full", "backup"]]) {
    for (;;) {
      await report("Taking a full backup.");
      const result = await asPostgres(stanza.run)("pgbackrest", [...options, ...command], untimed);
      if (result.code === otherDatabase)
        outputOf(
          `The stanza ${stanza.stanza} may hold the backups of another database. Restore them, or set a new backup.stanza for this database. pgBackRest`,
          result,
        );
      if (result.code !== locked || performance.now() > deadline) {
        outputOf("The backup failed. pgBackRest", result);
        break;
      }
      await report("Waiting for a running backup.");
      await sleep(lockRetryMs);
    }
  }
  return `Took the backup ${(await readStanza(stanza)).backups.at(-1)?.label}.`;
}
