/** Runs one update to its end, and records the result. It runs in a systemd unit of its own, which outlives the agent. */
import { spawn } from "node:child_process";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { errorText } from "@bulkhead/core/fleet";
import type { NodePaths } from "../base/paths.ts";
import { recordOutdatedProcesses } from "../machine/outdated-processes.ts";
import { runSystemctl } from "../machine/systemctl.ts";
import { runRelease } from "./run-release.ts";
import { runRestart } from "./run-restart.ts";
import { type Exit, type UpdateCommand, updateCommands, updateEnvironment } from "./update-commands.ts";
import { lastOutputMs, UpdateFiles, type UpdateResult, updateIdPattern } from "./update-records.ts";

const lockRetryMs = 3_000;
const outputCharsMax = 4 * 1024 * 1024;
const promptPattern = /\[y(es)?\/no?\]|\(y(es)?\/no?\)|\? *$/im;

export interface RunOptions {
  /** Once it is aborted, no further command of the update starts. */
  signal?: AbortSignal;
  pause?(ms: number): Promise<unknown>;
}

interface Update extends RunOptions {
  root: string;
  files: UpdateFiles;
  /** When to stop waiting for a lock, by `performance.now()`. */
  lockDeadline: number;
}

/** Throws unless the agent has recorded this update, and nothing has run it yet. */
export async function runUpdate(paths: NodePaths, id: string, options: RunOptions = {}): Promise<void> {
  const { root, patches } = paths;
  const files = new UpdateFiles(patches, id);
  const entry = updateIdPattern.test(id) ? files.record.read() : null;
  if (entry?.kind !== "good") throw new Error(`No update ${id} was requested.`);
  files.createLog();
  const { script, isCheckOnly, release, lockWaitS = 300 } = entry.value;
  if (entry.value.isRestart) {
    const failure = await runRestart(paths, { systemctl: runSystemctl });
    return files.record.write({ ...entry.value, result: { failure } });
  }
  if (release) {
    const failure = await runRelease(paths, release, files);
    return files.record.write({ ...entry.value, result: { failure } });
  }
  const update = { ...options, root, files, lockDeadline: performance.now() + lockWaitS * 1000 };
  const result = isCheckOnly ? { failure: null } : await install(script, update);
  files.record.write({ ...entry.value, result: { ...result, isChecked: checkProcesses(update) } });
}

async function install(script: string | null, update: Update): Promise<UpdateResult> {
  const commands = updateCommands(update.root, script);
  if (!commands.ok) return { failure: commands.problem };
  const program = join(update.root, "usr/bin/systemctl");
  const isActive = async (unit: string): Promise<boolean> =>
    (await runOne({ program, args: ["is-active", unit] }, null)).code === 0;
  const hadQdevice = await isActive("corosync-qdevice");
  const result = await runAll(commands.value, update);
  // Debian's package stops it for an upgrade and leaves it stopped. The agent doesn't supervise it in an adopted pair.
  if (hadQdevice && !(await isActive("corosync-qdevice")) && (await isActive("corosync")))
    await runOne({ program, args: ["start", "corosync-qdevice"] }, update.files);
  return result;
}

/** Returns false if the check failed. */
function checkProcesses({ root, files }: Update): boolean {
  try {
    // Limited, so that hundreds of workers don't displace the package manager's output.
    for (const line of recordOutdatedProcesses(root).slice(0, 100)) files.append(`${line}\n`);
    return true;
  } catch (error) {
    files.append(`Cannot check for processes that run old code: ${errorText(error)}\n`);
    return false;
  }
}

async function runAll(commands: readonly UpdateCommand[], update: Update): Promise<UpdateResult> {
  const warnings: string[] = [];
  let options: string[] = [];
  for (const each of commands) {
    const command = { ...each, args: [...options, ...each.args] };
    const name = basename(command.program);
    let exit = await runUnlocked(command, update);
    if (command.isLocked?.(exit))
      return {
        failure: `Another program kept ${name} locked, so nothing was installed. The output names it. Wait for it to finish, or raise --update-timeout.`,
        isUnchanged: true,
      };
    if (exit.code === command.repeatCode) exit = await runUnlocked(command, update);
    const { code } = exit;
    if (code !== 0 && !command.successCodes?.some((success) => success === code)) {
      const how = typeof code === "number" ? `exited with code ${code}` : code;
      const hint = promptPattern.test(update.files.output().slice(-2_000))
        ? " It seems to have asked a question, but an update gets no input."
        : "";
      return { failure: `${name} ${how}.${hint}` };
    }
    warnings.push(...(command.warnings?.(exit) ?? []));
    options = command.nextOptions?.(exit) ?? [];
  }
  return { failure: null, warnings };
}

/** Repeats the command while another program holds its lock, up to the deadline. */
async function runUnlocked(command: UpdateCommand, update: Update): Promise<Exit> {
  const { files, signal, lockDeadline, pause = sleep } = update;
  while (!signal?.aborted) {
    const exit = await runOne(command, files);
    if (!command.isLocked?.(exit) || performance.now() + lockRetryMs >= lockDeadline) return exit;
    files.append("Waiting for the other package manager.\n");
    await pause(lockRetryMs);
  }
  return { code: "was stopped", stdout: "", stderr: "" };
}

function runOne({ program, args, environment }: UpdateCommand, log: UpdateFiles | null): Promise<Exit> {
  log?.append(`$ ${[program, ...args].join(" ")}\n`);
  return new Promise((resolve) => {
    const child = spawn(program, args, {
      cwd: "/",
      env: { ...updateEnvironment, ...environment },
      stdio: ["ignore", "pipe", "pipe"],
    });
    const output = { stdout: "", stderr: "" };
    for (const name of ["stdout", "stderr"] as const) {
      child[name].on("data", (chunk: Buffer) => {
        log?.append(chunk);
        if (output[name].length < outputCharsMax) output[name] += chunk.toString();
      });
      child.on("exit", () => setTimeout(() => child[name].destroy(), lastOutputMs).unref());
    }
    child.on("error", (error) => resolve({ ...output, code: `could not be started (${errorText(error)})` }));
    child.on("close", (code, signal) => resolve({ ...output, code: code ?? `was stopped by ${signal}` }));
  });
}
