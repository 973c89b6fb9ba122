/** The state of one `npm test` run. Its parts share all of it, except that each has a tally of its own. */
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import type { Child } from "../child.ts";
import { type LabCheck, prepareLab } from "../lab.ts";
import { setUpPostgres } from "../setup.ts";
import type { Tally } from "../tally.ts";

export interface RunSettings {
  /** Whether the tests run at full size, and include the long ones. */
  readonly isLong: boolean;
  /** A regular expression for the names of the Vitest tests to run; empty = all. */
  readonly grep: string;
}

export interface SharedRun extends RunSettings {
  /** A temporary directory. */
  readonly work: string;
  /** The products that were started for tests. */
  readonly systems: Child[];
  /** A new directory for the output and the report of one test runner. */
  logDirectory(name: string): string;
  /** Installs PostgreSQL and the lab's packages once, and resolves with what the lab can do here. */
  prepareMachine(): Promise<LabCheck>;
}

export interface TestRun extends SharedRun {
  readonly tally: Tally;
}

export function createRun({ isLong, grep }: RunSettings): SharedRun {
  const temporary = fs.existsSync("/var/tmp") ? "/var/tmp" : os.tmpdir();
  const work = fs.mkdtempSync(path.join(temporary, "bulkhead-test-"));
  fs.chmodSync(work, 0o755);
  const logs = path.join(work, "logs");
  fs.mkdirSync(logs);
  let machine: Promise<LabCheck> | undefined;
  return {
    isLong,
    grep,
    work,
    systems: [],
    logDirectory(name) {
      const directory = path.join(logs, `${fs.readdirSync(logs).length + 1}-${name}`);
      fs.mkdirSync(directory);
      return directory;
    },
    prepareMachine: () => (machine ??= setUpPostgres().then(() => prepareLab({ assumeYes: true }))),
  };
}
