/** `drainstop --wait` on the node itself: waits until this host has stopped, and tells how many are left. */

import { setTimeout as pause } from "node:timers/promises";
import { durationForm, errorText, readSeconds } from "@bulkhead/core/fleet";
import type { CommandResult } from "@bulkhead/protocol";
import { askLocalServer } from "@bulkhead/runtime";
import { InvalidArgumentError } from "commander";
import * as z from "zod";
import { exitCodes } from "./local-client.ts";
import { writeLine } from "./terminal.ts";

const everyMs = 500;
const answerMs = 10_000;
/** The host may not have reported since the order. */
const settleMs = 3_000;
const endStates: ReadonlySet<string> = new Set(["stopped", "suspended"]);

/** What of a host's status is needed here; the frame holds no code of either half. */
const answer = z.object({
  state: z.string(),
  drain: z.object({ openConnections: z.number() }).nullable(),
  isCountUnknown: z.boolean().default(false),
  lastError: z.string().nullable().default(null),
  rules: z.array(z.object({ keptClients: z.number().optional() })),
});

/** `60`, `60s`, `5m`, `2h` as seconds. Throws InvalidArgumentError. */
export function readLimit(text: string): number {
  const seconds = readSeconds(text);
  if (seconds === null) throw new InvalidArgumentError(durationForm);
  return seconds;
}

/** `problem`: the agent could not be asked, so nothing is known. */
interface Look {
  state: string;
  left: number;
  /** Why the host cannot count its connections; null = it can. */
  uncounted: string | null;
  problem: string | null;
}

/** The exit code: done, not in time, or failed when somebody has ended the drain or the agent does not answer. */
export async function awaitDrained(
  socket: string,
  { limitS, json = false }: { limitS: number | null; json?: boolean | undefined },
): Promise<number> {
  return tellEnd(await watchDrain(socket, { limitS, json }), json);
}

/** Prints the progress unless `json`, and returns the last state. */
export async function watchDrain(
  socket: string,
  { limitS, json = false }: { limitS: number | null; json?: boolean },
): Promise<Look> {
  const end = limitS === null ? Number.POSITIVE_INFINITY : Date.now() + limitS * 1_000;
  const settledAt = Date.now() + settleMs;
  let told = "";
  for (;;) {
    const seen = await look(socket);
    const isDone = endStates.has(seen.state) || (seen.state !== "draining" && Date.now() > settledAt);
    if (isDone || Date.now() >= end) return seen;
    const progress = seen.uncounted ?? `${seen.left} open`;
    if (!json && seen.problem === null && progress !== told) writeLine(progress);
    told = progress;
    await pause(everyMs);
  }
}

async function look(socket: string): Promise<Look> {
  try {
    const request = { verb: "command", command: "wlbs.query", args: {} };
    const result = (await askLocalServer(socket, request, { timeoutMs: answerMs })) as CommandResult;
    const { state, drain, rules, isCountUnknown, lastError } = answer.parse(result.data);
    const clients = rules.reduce((sum, { keptClients = 0 }) => sum + keptClients, 0);
    const uncounted = isCountUnknown ? (lastError ?? "Open connections cannot be counted.") : null;
    return { state, left: (drain?.openConnections ?? 0) + clients, uncounted, problem: null };
  } catch (error) {
    return { state: "unknown", left: 0, uncounted: null, problem: errorText(error) };
  }
}

function tellEnd(seen: Look, json: boolean): number {
  const { state, left, uncounted } = seen;
  const unknown = uncounted === null ? {} : { isCountUnknown: true };
  const isDrained = endStates.has(state);
  if (json) writeLine(JSON.stringify({ isDrained, state, left, ...unknown }, null, 2));
  else writeLine(endText(seen), isDrained ? "stdout" : "stderr");
  if (isDrained) return exitCodes.done;
  return state === "draining" ? exitCodes.notInTime : exitCodes.failed;
}

function endText({ state, left, uncounted, problem }: Look): string {
  if (problem !== null) return `The agent does not answer, so it is not known what is open: ${problem}`;
  if (endStates.has(state)) return "Drained: nothing is open any more.";
  const open = uncounted === null ? `${left} open` : "the open connections cannot be counted";
  return state === "draining"
    ? `Not drained in time: ${open}. The drain continues; run the command again to wait for it.`
    : `The drain was ended before it was done: the host is ${state}.`;
}
