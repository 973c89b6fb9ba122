/** `drainstop --wait` on the node itself: waits until this host has stopped, and tells how many are left. */
import { setTimeout as pause } from "node:timers/promises";
import { durationForm, errorText, readSeconds } from "@bulkhead/core/fleet";
import type { CommandResult } from "@bulkhead/protocol";
import { askLocalServer } from "@bulkhead/runtime";
import { InvalidArgumentError } from "commander";
import * as z from "zod";
import { exitCodes } from "./local-client.ts";

const everyMs = 500;
const answerMs = 10_000;
/** The host may not have reported since the order. */
const settleMs = 3_000;
const endStates: ReadonlySet<string> = new Set(["stopped", "suspended"]);

/** What of a host's status is needed here; the frame holds no code of either half. */
const answer = z.object({
  state: z.string(),
  drain: z.object({ openConnections: z.number() }).nullable(),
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
  problem: string | null;
}

/** The exit code: done, not in time, or failed when somebody has ended the drain or the agent does not answer. */
export async function awaitDrained(
  socket: string,
  { limitS, json = false }: { limitS: number | null; json?: boolean | undefined },
): Promise<number> {
  const end = limitS === null ? Number.POSITIVE_INFINITY : Date.now() + limitS * 1_000;
  const settledAt = Date.now() + settleMs;
  let told = -1;
  for (;;) {
    const seen = await look(socket);
    const isDone = endStates.has(seen.state) || (seen.state !== "draining" && Date.now() > settledAt);
    if (isDone || Date.now() >= end) return tellEnd(seen, json);
    if (!json && seen.problem === null && seen.left !== told) process.stdout.write(`${seen.left} open\n`);
    told = seen.left;
    await pause(everyMs);
  }
}

async function look(socket: string): Promise<Look> {
  try {
    const request = { verb: "command", command: "wlbs.query", args: {} };
    const result = (await askLocalServer(socket, request, { timeoutMs: answerMs })) as CommandResult;
    const { state, drain, rules } = answer.parse(result.data);
    const clients = rules.reduce((sum, { keptClients = 0 }) => sum + keptClients, 0);
    return { state, left: (drain?.openConnections ?? 0) + clients, problem: null };
  } catch (error) {
    return { state: "unknown", left: 0, problem: errorText(error) };
  }
}

function tellEnd({ state, left, problem }: Look, json: boolean): number {
  const isDrained = endStates.has(state);
  if (json) process.stdout.write(`${JSON.stringify({ isDrained, state, left }, null, 2)}\n`);
  else (isDrained ? process.stdout : process.stderr).write(`${endText({ state, left, problem })}\n`);
  if (isDrained) return exitCodes.done;
  return state === "draining" ? exitCodes.notInTime : exitCodes.failed;
}

function endText({ state, left, problem }: Look): string {
  if (problem !== null) return `The agent does not answer, so it is not known what is open: ${problem}`;
  if (endStates.has(state)) return "Drained: nothing is open any more.";
  return state === "draining"
    ? `Not drained in time: ${left} open. The drain continues; run the command again to wait for it.`
    : `The drain was ended before it was done: the host is ${state}.`;
}
