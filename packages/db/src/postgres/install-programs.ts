/** Run by the set-up: prints where the programs of the embedded server are, and fetches them first if the machine has none. */
import { dirname } from "node:path";
import { ensurePrograms } from "./fetch-programs.ts";

try {
  process.stdout.write(`${dirname(ensurePrograms().postgres)}\n`);
} catch (error) {
  process.stderr.write(`${(error as Error).message}\n`);
  process.exitCode = 1;
}
