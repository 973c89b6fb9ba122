/**
 * Starts hooks. Under systemd each gets a transient unit, because the agent's sandbox hides home directories and /tmp and makes
 * most of the file system read-only. The unit also enforces the time limit if the agent is gone.
 */
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { errorText } from "@bulkhead/core/fleet";
import type { HookRun } from "@bulkhead/core/wlbs";
import { type Account, findAccount } from "./accounts.ts";
import { openOutputPipe } from "./output-pipe.ts";
import { programEnvironment, runCommand, runProgram } from "./run-program.ts";
import { runScript, scriptEnvironment } from "./run-script.ts";
import { serviceDirectory, shellWords, startUnit, type TransientUnit } from "./transient-unit.ts";

interface HookControl {
  /** Kills the hook with its children. */
  signal: AbortSignal;
  onOutput(piece: string): void;
}

interface HookFailure {
  text: string;
  /** Absent if it was killed, or never started. */
  exitCode?: number;
  hasStarted: boolean;
}

export interface HookLauncher {
  /** Resolves with why the hook failed, or null. Never rejects. */
  run(run: HookRun, control: HookControl): Promise<HookFailure | null>;
  /** Whether the agent, which is exiting, will be started again. Never rejects. */
  isRestarting(): Promise<boolean>;
}

export function createHookLauncher(): HookLauncher {
  if (serviceDirectory() === null) return { run: runAsChild, isRestarting: async () => false };
  let cleanup: Promise<void> | null = null;
  return {
    async run(run, control) {
      cleanup ??= killLeftovers();
      await cleanup;
      const account = await findAccount(run.user, run.group);
      if ("problem" in account) return notStarted(account.problem);
      return runWithOutput(run, control, account).catch((error: unknown) => notStarted(errorText(error)));
    },
    // Without a job, the agent got a plain signal, and systemd restarts it.
    isRestarting: async () => !/\sstop\s/.test(await systemctl("list-jobs", "bulkhead-agent.service")),
  };
}

const notStarted = (text: string): HookFailure => ({ text, hasStarted: false });
const killed = (text: string): HookFailure => ({ text, hasStarted: true });
const exited = (exitCode: number): HookFailure => ({
  text: `exit code ${exitCode}`,
  exitCode,
  hasStarted: true,
});
const timedOut = ({ timeoutMs }: HookRun): HookFailure => killed(`timed out after ${timeoutMs / 1000} s`);

/** Without systemd there is no sandbox to leave. */
async function runAsChild(run: HookRun, control: HookControl): Promise<HookFailure | null> {
  const { exitCode, message, isUnasked, isTimeout } = await runScript({ ...run, ...control });
  if (exitCode === null) return isTimeout ? timedOut(run) : { text: message, hasStarted: !isUnasked };
  return exitCode === 0 ? null : exited(exitCode);
}

const unitPrefix = "bulkhead-hook-";
/** For systemd to start and clean up the unit. */
const marginMs = 30_000;
/** A program that a hook leaves running keeps its output open. */
const lastOutputMs = 250;

async function systemctl(...args: string[]): Promise<string> {
  return (await runCommand("systemctl", ["--plain", "--no-legend", ...args])).stdout;
}

/** A hook of an earlier agent process must not finish after one that is more recent. */
async function killLeftovers(): Promise<void> {
  const listed = await systemctl("list-units", "--state=activating", `${unitPrefix}*`);
  const units = listed.match(/^\S+/gm) ?? [];
  if (units.length > 0) await systemctl("kill", "--signal=KILL", ...units);
  await systemctl("reset-failed", `${unitPrefix}*`);
}

/** The output must not go to the journal, where secrets would not be masked. */
async function runWithOutput(
  run: HookRun,
  { signal, onOutput }: HookControl,
  account: Account,
): Promise<HookFailure | null> {
  const output = await openOutputPipe(account, onOutput);
  try {
    return await runInUnit(run, signal, output.path);
  } finally {
    await Promise.race([output.close(), sleep(lastOutputMs)]);
  }
}

async function runInUnit(run: HookRun, signal: AbortSignal, output: string): Promise<HookFailure | null> {
  const unit = `${unitPrefix}${randomBytes(6).toString("hex")}.service`;
  const kill = (): void => void systemctl("kill", "--signal=KILL", unit);
  signal.addEventListener("abort", kill);
  const limits = {
    timeoutMs: run.timeoutMs + marginMs,
    outputLimitBytes: 1024 * 1024,
    atLimit: "kill",
  } as const;
  const { code, stderr } = await startUnit(
    (file, args) => runProgram(file, args, { ...limits, env: programEnvironment() }),
    hookUnit(run, unit, output),
  );
  signal.removeEventListener("abort", kill);
  if (code === 0) return null;
  const facts = await systemctl("show", "--property=Result,ExecMainStatus", unit);
  // systemd 252 forgets a transient unit's privileged ExecStopPost at a daemon-reload.
  if (facts.includes("Result=timeout")) await systemctl("kill", "--signal=KILL", unit);
  await systemctl("reset-failed", unit);
  const status = /^ExecMainStatus=(\d+)/m.exec(facts)?.[1];
  if (facts.includes("Result=timeout")) return timedOut(run);
  if (facts.includes("Result=exit-code")) return exited(Number(status));
  if (/Result=(signal|core-dump)/.test(facts)) return killed(`killed by signal ${status}`);
  return notStarted(`systemd could not run it: ${stderr.trim().slice(0, 200) || "no response"}`);
}

function hookUnit(run: HookRun, unit: string, output: string): TransientUnit {
  const script = `exec ${shellWords([run.command, ...run.args])} </dev/null >${shellWords([output])} 2>&1\n`;
  const properties = [
    // With this type, systemd-run waits for the result.
    "Type=oneshot",
    `User=${run.user}`,
    ...(run.group === null ? [] : [`Group=${run.group}`]),
    "StandardInput=data",
    `StandardInputData=${Buffer.from(script).toString("base64")}`,
    "StandardOutput=null",
    ...(run.isProbe ? ["LogLevelMax=notice"] : []),
    // Lets it start during a shutdown.
    "DefaultDependencies=no",
    `TimeoutStartSec=${run.timeoutMs}ms`,
    "KillSignal=SIGKILL",
    // A hook may start a daemon, so its children are killed only after a timeout.
    "KillMode=process",
    // No `$` or `;` here: see `shellWords`.
    `ExecStopPost=+/bin/sh -c 'printenv SERVICE_RESULT | grep -qvx timeout || exec systemctl kill --signal=KILL ${unit}'`,
  ];
  return {
    name: unit,
    description: `Bulkhead ${run.isProbe ? "probe" : "hook"}`,
    keepsFailure: true,
    properties,
    environment: { ...scriptEnvironment, ...run.environment },
    command: ["/usr/bin/env", "/bin/sh"],
  };
}
