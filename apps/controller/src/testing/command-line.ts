/** Runs the CLI against a test controller. */
import { spawn } from "node:child_process";
import { resolve } from "node:path";
import type { Story } from "./story.ts";

interface Ended {
  code: number | null;
  out: string;
  err: string;
}

type Run = (args: readonly string[], input?: string) => Promise<Ended>;

const main = resolve(import.meta.dirname, "../../../cli/bin/bulkhead.mjs");

export function commandLine(story: Story): Run {
  return (args, input = "") => run(story, [process.execPath, ...lineOf(story, args)], input);
}

/** Runs on a pseudo-terminal and types the input. `out` holds everything that the user would see. */
export function terminal(story: Story): Run {
  return (args, input = "") => {
    const line = [process.execPath, ...lineOf(story, args)].map((word) => `'${word}'`).join(" ");
    return run(story, ["script", "--quiet", "--return", "--command", line, "/dev/null"], input);
  };
}

/** Starts a command that runs until it is stopped. */
export function follow(story: Story, args: readonly string[]): { output(): string; stop(): void } {
  const child = spawn(process.execPath, lineOf(story, args), {
    env: { ...process.env, BULKHEAD_TOKEN: "" },
    timeout: 60_000,
  });
  let out = "";
  child.stdout.on("data", (chunk) => (out += String(chunk)));
  return { output: () => out, stop: () => void child.kill() };
}

function lineOf(story: Story, args: readonly string[]): string[] {
  return [main, "--data", story.rig.dataDir, ...args];
}

function run(story: Story, [program = "", ...args]: readonly string[], input: string): Promise<Ended> {
  const child = spawn(program, args, {
    stdio: ["pipe", "pipe", "pipe"],
    env: { ...process.env, BULKHEAD_TOKEN: "", XDG_STATE_HOME: story.rig.dataDir },
  });
  let [out, err] = ["", ""];
  child.stdout.on("data", (chunk) => (out += String(chunk)));
  child.stderr.on("data", (chunk) => (err += String(chunk)));
  // A command can exit before it has read all of its input.
  child.stdin.on("error", () => {}).end(input);
  return new Promise((done, fail) => {
    child.on("error", fail);
    child.on("close", (code) => done({ code, out: out.trimEnd(), err: err.trimEnd() }));
  });
}
