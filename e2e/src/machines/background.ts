/** A background process that exits when its standard input closes, so that it never outlives the test. */
import { type ChildProcess, spawn } from "node:child_process";
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { checkout } from "./manual.ts";

const stopTimeoutMs = 60_000;

export class Background {
  readonly #process: ChildProcess;
  readonly #ended: Promise<void>;
  readonly #lines: string[] = [];

  constructor(file: string, args: string[], cwd: string = checkout) {
    this.#process = spawn(file, args, { cwd, stdio: ["pipe", "pipe", "pipe"], detached: true });
    this.#process.stdin?.on("error", () => undefined);
    for (const stream of [this.#process.stdout, this.#process.stderr])
      if (stream) createInterface({ input: stream }).on("line", (line) => this.#record(line));
    this.#ended = new Promise((resolve) => {
      this.#process.on("close", () => resolve());
      this.#process.on("error", (error) => {
        this.#lines.push(error.message);
        resolve();
      });
    });
  }

  get output(): string {
    return this.#lines.join("\n");
  }

  #record(line: string): void {
    const logs = process.env["BULKHEAD_TEST_LOGS"];
    this.#lines.push(line);
    if (logs) appendFileSync(join(logs, `process-${this.#process.pid}.log`), `${line}\n`);
  }

  /** Waits for the first output line that contains `text`. Rejects with the last lines if the process exits first. */
  async waitForLine(text: string): Promise<string> {
    const isOver = this.#ended.then(() => true);
    for (;;) {
      const found = this.#lines.find((line) => line.includes(text));
      if (found !== undefined) return found;
      const pause = new Promise<false>((resolve) => setTimeout(resolve, 50, false));
      if (await Promise.race([isOver, pause]))
        throw new Error(`The process exited:\n${this.#lines.slice(-20).join("\n")}`);
    }
  }

  async kill(): Promise<void> {
    this.#process.kill("SIGKILL");
    await this.#ended;
  }

  async stop(): Promise<void> {
    this.#process.stdin?.end();
    const timer = setTimeout(() => this.#process.kill("SIGKILL"), stopTimeoutMs);
    await this.#ended;
    clearTimeout(timer);
  }
}
