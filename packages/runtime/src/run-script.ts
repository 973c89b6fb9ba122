/**
 * Runs an admin's script, such as a health probe: without a shell, with minimal privileges, at a lower priority than
 * the agent, and with a timeout that also covers its children.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { setPriority } from "node:os";
import { type Account, findAccount } from "./accounts.ts";
import { afterExit } from "./after-exit.ts";

export const scriptEnvironment = {
  PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
  LANG: "C",
};

export interface ScriptRun {
  /** Absolute path. */
  command: string;
  args: readonly string[];
  timeoutMs: number;
  /** Added to PATH and LANG, which are the only other variables that the script gets. */
  environment: Record<string, string>;
  /** The default is `nobody`. The script gets no supplementary groups. */
  user?: string;
  group?: string | null;
  /** Kills the script with its children. */
  signal?: AbortSignal;
  onOutput?: (piece: string) => void;
}

export interface ScriptResult {
  /** Null if the script could not be started, was killed, or timed out. */
  exitCode: number | null;
  /** The script's last line of output, or why it did not run. At most 200 characters. */
  message: string;
  /** The script could not be started, so the result says nothing about the service. */
  isUnasked?: true;
  isTimeout?: true;
}

const keptCharacters = 4_096;

/** Never rejects. Only root can switch users, so any other process runs the script as itself. */
export async function runScript(run: ScriptRun): Promise<ScriptResult> {
  const { user = "nobody", group = null } = run;
  const account: Partial<Account> | { problem: string } =
    process.getuid?.() === 0 ? await findAccount(user, group) : {};
  if ("problem" in account) return { exitCode: null, message: account.problem, isUnasked: true };
  return runAs(run, account).catch((error: NodeJS.ErrnoException) => {
    const known: Record<string, string> = {
      ENOENT: "no such file",
      EACCES: `not executable by user "${user}"`,
      EPERM: `not permitted to switch to user "${user}"`,
    };
    return { exitCode: null, message: known[error.code ?? ""] ?? error.message, isUnasked: true };
  });
}

/** Rejects if the script cannot be started. */
function runAs(run: ScriptRun, account: Partial<Account>): Promise<ScriptResult> {
  return new Promise((resolve, reject) => {
    const child = spawn(run.command, [...run.args], {
      ...account,
      // Use a separate session, so that it can be killed with its children and does not share our priority.
      detached: true,
      cwd: "/",
      env: { ...scriptEnvironment, ...run.environment },
      stdio: ["ignore", "pipe", "pipe"],
      ...(run.signal && { signal: run.signal, killSignal: "SIGKILL" }),
    });
    resetPriority(child);
    const limit = setTimeout(
      () => end({ exitCode: null, message: `timed out after ${run.timeoutMs} ms`, isTimeout: true }),
      run.timeoutMs,
    );
    const end = (result: ScriptResult | Error): void => {
      clearTimeout(limit);
      killGroup(child);
      if (result instanceof Error) reject(result);
      else resolve(result);
    };
    const written = captureLastLine(child, run.onOutput);
    child.on("error", end);
    child.on("exit", () => clearTimeout(limit));
    afterExit(child, (exitCode, signal) => {
      const message = signal === null ? written() : `killed by ${signal}`;
      end({ exitCode, message: message || `exit code ${exitCode}` });
    });
  });
}

/** Keeps reading, so that a verbose script never blocks on output, and retains only the tail. */
function captureLastLine(child: ChildProcess, onOutput: ScriptRun["onOutput"]): () => string {
  let text = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream?.setEncoding("utf8").on("data", (piece: string) => {
      text = (text + piece).slice(-keptCharacters);
      onOutput?.(piece);
    });
  }
  return () => (text.trim().split("\n").at(-1) ?? "").slice(0, 200);
}

function resetPriority(child: ChildProcess): void {
  try {
    if (child.pid !== undefined) setPriority(child.pid, 0);
  } catch {
    // The process has already exited.
  }
}

function killGroup(child: ChildProcess): void {
  try {
    if (child.pid !== undefined) process.kill(-child.pid, "SIGKILL");
  } catch {
    // The process group is already gone.
  }
}
