/** Client for the local socket: sends a request, prints the result, and maps the result code to an exit code. */

import { errorText } from "@bulkhead/core/fleet";
import type { CommandCode, CommandResult } from "@bulkhead/protocol";
import { requestLocalServer } from "@bulkhead/runtime";
import type { LocalRequest } from "../base/local-protocol.ts";
import { writeLine } from "../base/terminal.ts";
import { confirmOutage } from "./confirm-outage.ts";

/** Applying a bundle for a pair may start Pacemaker, which takes a while. */
const answerTimeoutMs = 120_000;

/** 0: done or nothing to do. 1: refused or failed. 2: usage error. 3: timed out while the drain continues. */
export const exitCodes = { done: 0, failed: 1, usage: 2, notInTime: 3 } as const;

export interface AskOptions {
  /** Response timeout in milliseconds. Defaults to two minutes. */
  answerMs?: number;
  /** Print the full response as JSON. */
  json?: boolean;
  /** Suppress a successful response, because another one follows. */
  isQuiet?: boolean;
  /** The query for the services that the command would leave without a node. */
  warningsQuery?: LocalRequest;
  yes?: boolean;
}

export async function ask(
  socketPath: string,
  request: LocalRequest,
  options: AskOptions = {},
): Promise<void> {
  const { warningsQuery } = options;
  if (warningsQuery && !(await confirmOutage(socketPath, warningsQuery, options))) {
    writeLine("Nothing was changed.", "stderr");
    process.exitCode = exitCodes.failed;
    return;
  }
  try {
    const result = (await requestLocalServer(socketPath, request, {
      timeoutMs: options.answerMs ?? answerTimeoutMs,
    })) as CommandResult;
    process.exitCode = exitCodeOf(result.code, request);
    const isGood = process.exitCode === exitCodes.done;
    if (isGood && options.isQuiet) return;
    const text = options.json ? JSON.stringify(result, null, 2) : result.message;
    writeLine(text, isGood || options.json ? "stdout" : "stderr");
  } catch (error) {
    writeLine(
      `bulkhead-agent: the agent is not responding (${errorText(error)}); ${fixFor(error)}.`,
      "stderr",
    );
    process.exitCode = exitCodes.failed;
  }
}

/** Draining a stopped host counts as success. Any other command that finds the host stopped fails. */
export function exitCodeOf(code: CommandCode, request: LocalRequest): number {
  if (code === "ok" || code === "already" || code === "drain-stop") return exitCodes.done;
  const isDrain =
    request.verb === "drainstop" || (request.verb === "command" && request.command === "wlbs.drainstop");
  if (code === "stopped" && isDrain) return exitCodes.done;
  return code === "bad-params" ? exitCodes.usage : exitCodes.failed;
}

/** Only root can open the socket, and it exists only while the agent is running. */
function fixFor(error: unknown): string {
  const code = error instanceof Error && "code" in error ? error.code : null;
  if (code === "EACCES") return "run this as root";
  if (code === "ENOENT" || code === "ECONNREFUSED")
    return 'it is not running or is still starting: see "systemctl status bulkhead-agent"';
  return 'see "journalctl -u bulkhead-agent"';
}
