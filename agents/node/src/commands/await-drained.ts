/** `drainstop --wait` on the node: waits until this host has stopped, and prints the remaining connections. */

import { setTimeout as pause } from "node:timers/promises";
import { durationHint, errorText, readSeconds } from "@bulkhead/core/fleet";
import type { CommandResult } from "@bulkhead/protocol";
import { requestLocalServer } from "@bulkhead/runtime";
import { InvalidArgumentError } from "commander";
import * as z from "zod";
import { writeLine } from "../base/terminal.ts";
import { exitCodes } from "./local-client.ts";

const everyMs = 500;
const answerMs = 10_000;
const endStates: ReadonlySet<string> = new Set(["stopped", "suspended"]);

/** The subset of a host's status used here. The agent core imports no service module code. */
const answer = z.object({
  state: z.string(),
  drain: z.object({ openConnections: z.number() }).nullable(),
  isCountUnknown: z.boolean().default(false),
  lastError: z.string().nullable().default(null),
  rules: z.array(z.object({ keptClients: z.number().optional() })),
});

/** Parses `60`, `60s`, `5m` or `2h` into seconds. Throws InvalidArgumentError. */
export function readLimit(text: string): number {
  const seconds = readSeconds(text);
  if (seconds === null) throw new InvalidArgumentError(durationHint);
  return seconds;
}

/** If `problem` is set, the query failed and the other fields are meaningless. */
interface DrainState {
  state: string;
  left: number;
  /** Why the host cannot count its connections; null if it can. */
  uncounted: string | null;
  problem: string | null;
}

/** Returns the exit code: done, timed out, or failed if the drain was canceled or the agent does not respond. */
export async function awaitDrained(
  socket: string,
  { limitS, json = false }: { limitS: number | null; json?: boolean | undefined },
): Promise<number> {
  return printResult(await watchDrain(socket, { limitS, json }), json);
}

/** Prints progress unless `json` is set, and returns the last state. */
export async function watchDrain(
  socket: string,
  { limitS, json = false }: { limitS: number | null; json?: boolean },
): Promise<DrainState> {
  const end = limitS === null ? Number.POSITIVE_INFINITY : Date.now() + limitS * 1_000;
  let lastProgress = "";
  for (;;) {
    const seen = await readDrainState(socket);
    if (seen.state !== "draining" || Date.now() >= end) return seen;
    const progress = seen.uncounted ?? `${seen.left} open`;
    if (!json && progress !== lastProgress) writeLine(progress);
    lastProgress = progress;
    await pause(everyMs);
  }
}

async function readDrainState(socket: string): Promise<DrainState> {
  try {
    const request = { verb: "command", command: "wlbs.query", args: {} };
    const result = (await requestLocalServer(socket, request, { timeoutMs: answerMs })) as CommandResult;
    const { state, drain, rules, isCountUnknown, lastError } = answer.parse(result.data);
    const clients = rules.reduce((sum, { keptClients = 0 }) => sum + keptClients, 0);
    const uncounted = isCountUnknown ? (lastError ?? "Open connections cannot be counted.") : null;
    return { state, left: (drain?.openConnections ?? 0) + clients, uncounted, problem: null };
  } catch (error) {
    return { state: "unknown", left: 0, uncounted: null, problem: errorText(error) };
  }
}

function printResult(seen: DrainState, json: boolean): number {
  const { state, left, uncounted } = seen;
  const unknown = uncounted === null ? {} : { isCountUnknown: true };
  const isDrained = endStates.has(state);
  if (json) writeLine(JSON.stringify({ isDrained, state, left, ...unknown }, null, 2));
  else writeLine(resultText(seen), isDrained ? "stdout" : "stderr");
  if (isDrained) return exitCodes.done;
  return state === "draining" ? exitCodes.notInTime : exitCodes.failed;
}

function resultText({ state, left, uncounted, problem }: DrainState): string {
  if (problem !== null) return `The agent is not responding, so the drain status is unknown: ${problem}`;
  if (endStates.has(state)) return "Drained: no open connections remain.";
  const open = uncounted === null ? `${left} open` : "open connections cannot be counted";
  return state === "draining"
    ? `Timed out waiting for the drain: ${open}. The drain continues; run the command again to keep waiting.`
    : `The drain was canceled before it finished: the host is ${state}.`;
}
