/** `npm run faults:backups`: seeded histories of a database and its backups, with real PostgreSQL and pgBackRest, and without a lab. */
import { randomInt } from "node:crypto";
import { parseArgumentsOrHelp, requireNumbers } from "./lib/arguments.ts";
import { runProgram, setUpPackages } from "./lib/setup.ts";
import { reportError } from "./lib/steps.ts";
import { installPrograms } from "./lib/test-run/programs.ts";

const usage = `Usage: npm run faults:backups -- [options]

  --restores N   how many restores in total, five in each history (default 200)
  --seed N       the seed of the first history; each further one has the next (default random)
  --help         show this help

Requires root. Exits with 1 if a restore is wrong, a time that was shown is refused, or the database fails.
`;

async function main(): Promise<number> {
  const options = {
    restores: { type: "string", default: "200" },
    seed: { type: "string", default: String(randomInt(1, 1_000_000)) },
  } as const;
  const { restores, seed } = parseArgumentsOrHelp(options, usage);
  requireNumbers({ restores, seed });
  await setUpPackages();
  const missing = await installPrograms({ pgbackrest: "pgbackrest", pg_createcluster: "postgresql" });
  if (missing.length > 0) throw new Error(`Install these packages first: ${missing.join(" ")}`);
  return runProgram(["agents/postgresql/src/testing/backup-histories/main.ts", seed, restores]);
}

main().then(
  (code) => process.exit(code),
  (error) => process.exit(reportError(error)),
);
