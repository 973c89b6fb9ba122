/** The shared state of one `npm test` run. */
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import type { Child } from "../child.ts";
import { type LabCheck, prepareLab } from "../lab.ts";
import { setUpPostgres } from "../setup.ts";
import { Tally } from "../tally.ts";

export class TestRun {
  readonly tally = new Tally();
  /** Whether the tests run at full size, and include the long ones. */
  readonly isLong: boolean;
  /** A regular expression for the names of the Vitest tests to run; empty = all. */
  readonly grep: string;
  /** A temporary directory. */
  readonly work: string;
  /** The product under test, while it runs. */
  system: Child | null = null;
  #machine: Promise<LabCheck> | undefined;

  constructor({ isLong, grep }: Pick<TestRun, "isLong" | "grep">) {
    this.grep = grep;
    this.isLong = isLong;
    const temporary = fs.existsSync("/var/tmp") ? "/var/tmp" : os.tmpdir();
    this.work = fs.mkdtempSync(path.join(temporary, "bulkhead-test-"));
    fs.chmodSync(this.work, 0o755);
  }

  /** A new directory for the output and the report of one test runner. */
  logDirectory(name: string): string {
    const logs = path.join(this.work, "logs");
    fs.mkdirSync(logs, { recursive: true });
    const directory = path.join(logs, `${fs.readdirSync(logs).length + 1}-${name}`);
    fs.mkdirSync(directory);
    return directory;
  }

  /** Installs PostgreSQL and the lab's packages once, and resolves with what the lab can do here. */
  prepareMachine(): Promise<LabCheck> {
    this.#machine ??= setUpPostgres().then(() => prepareLab({ assumeYes: true }));
    return this.#machine;
  }
}
