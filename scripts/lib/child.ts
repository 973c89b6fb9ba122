/**
 * A long-running child process, such as the controller or the lab. It has its own process group, so Ctrl-C reaches only the
 * parent, which stops its children in order. Its standard input is a pipe, the lifeline: if the parent dies, the pipe closes
 * and the child stops.
 */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import fs from "node:fs";
import readline from "node:readline";
import type { Readable, Writable } from "node:stream";
import { throwIfInterrupted } from "./interrupt.ts";

interface ChildOptions {
  name: string;
  file: string;
  args: string[];
  cwd: string;
  env?: NodeJS.ProcessEnv;
  logFile: string;
  /** Called for each line of standard output. */
  onLine?: (line: string) => void;
}

export class Child {
  readonly name: string;
  readonly logFile: string;
  readonly process: ChildProcessByStdio<Writable, Readable, null>;
  readonly exited: Promise<{ code: number | null; signal: NodeJS.Signals | null }>;
  isRunning = true;
  readonly #logStart: number;

  constructor(options: ChildOptions) {
    throwIfInterrupted();
    this.name = options.name;
    this.logFile = options.logFile;
    const log = fs.openSync(options.logFile, "a", 0o600);
    this.#logStart = fs.fstatSync(log).size;
    this.process = spawn(options.file, options.args, {
      cwd: options.cwd,
      env: { ...process.env, ...options.env },
      stdio: ["pipe", "pipe", log],
      detached: true,
    }) as Child["process"];
    fs.closeSync(log);
    this.process.stdin.on("error", () => {});
    this.exited = new Promise((resolve) => {
      this.process.on("close", (code, signal) => resolve({ code, signal }));
      this.process.on("error", () => resolve({ code: 127, signal: null }));
    });
    void this.exited.then(() => {
      this.isRunning = false;
    });
    const lines = readline.createInterface({ input: this.process.stdout });
    lines.on("line", (line) => {
      // The setup link is a credential: never log it.
      if (!line.includes("/setup?token=")) fs.appendFileSync(options.logFile, `${line}\n`);
      options.onLine?.(line);
    });
  }

  /** Closes the lifeline and sends SIGTERM, because a child that is still loading notices only the signal. Then sends SIGKILL. */
  async stop(timeoutMs = 8_000): Promise<void> {
    if (!this.isRunning) return;
    this.process.stdin.end();
    this.process.kill("SIGTERM");
    if (await exitsWithin(this.exited, timeoutMs)) return;
    this.process.kill("SIGKILL");
    await exitsWithin(this.exited, 5_000);
  }

  /** Resolves after its exit, with a message about it. */
  async exitMessage(): Promise<string> {
    const { code, signal } = await this.exited;
    return `The ${this.name} exited (${code ?? signal}). ${this.tail()}`.trim();
  }

  /** The last plain-text lines of its log or, if there are none, its last logged warnings and errors. */
  tail(count = 6): string {
    const lines = fs.readFileSync(this.logFile).subarray(this.#logStart).toString().trim().split("\n");
    const plain = lines.filter((line) => line.trim() !== "" && !line.startsWith("{"));
    return (plain.length > 0 ? plain : lines.map(warningOf).filter(Boolean)).slice(-count).join("\n");
  }
}

/** The level of warnings in the controller's JSON log. */
const warningLevel = 40;

interface LogRecord {
  level?: number;
  msg?: string;
  reason?: string;
  err?: { message?: string };
}

function warningOf(line: string): string {
  try {
    const { level = 0, msg, reason, err } = JSON.parse(line) as LogRecord;
    return level < warningLevel ? "" : [msg, reason, err?.message].filter(Boolean).join(": ");
  } catch {
    return line;
  }
}

function exitsWithin(ended: Promise<unknown>, waitMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(false), waitMs);
    void ended.then(() => {
      clearTimeout(timer);
      resolve(true);
    });
  });
}
