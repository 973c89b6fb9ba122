/** Random histories, in which a client's record judges each restore. `npm run faults:backups` runs them with other seeds. */
import { describe, it } from "vitest";
import { runHistory } from "../testing/backup-histories/history.ts";
import { canRunBackups } from "../testing/backup-site.ts";

const seeds = Array.from({ length: 40 }, (_, index) => index + 1);

describe.skipIf(!canRunBackups)("a history of backups", { timeout: 900_000 }, () => {
  it.concurrent.for(seeds)("with seed %i restores exactly what was committed", async (seed, { expect }) => {
    const { restores, violations, log } = await runHistory(seed, 5);
    expect([violations, restores], log.join("\n")).toEqual([[], 5]);
  });
});
