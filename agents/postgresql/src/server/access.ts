/**
 * Runs programs and reads files as the server's user. That shows what the server could read, and an include cannot make
 * root read anything. Child processes do the reading, so the agent never holds a shared disk or waits on a dead one.
 */
import { type Execute, executeOk, runsAsService } from "@bulkhead/runtime";

export function hiddenBySandbox(): string[] {
  return runsAsService() ? ["/home", "/root", "/tmp", "/var/tmp"] : [];
}

export const isHiddenBySandbox = (path: string): boolean =>
  hiddenBySandbox().some((hidden) => `${path}/`.startsWith(`${hidden}/`));

/** The arguments of setpriv before a program, or before those of `env`. */
export const becomePostgres: readonly string[] =
  "--reuid postgres --regid postgres --init-groups -- env -C /".split(" ");

export function asPostgres(run: Execute): Execute {
  return (program, args, options) => run("setpriv", [...becomePostgres, program, ...args], options);
}

export function shell(run: Execute, script: string, args: readonly string[]): Promise<string> {
  return executeOk(run, ["sh", "-c", `${script}\nexit 0`, "sh", ...args]);
}
