/** One round: injects a fault into the running pair while a watcher and two writers are active, and evaluates the result. */
import { loadavg } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { groupOwner, healAll, pairView, waitForHealthyPair } from "../fleet.ts";
import { bulkhead, until } from "../system.ts";
import type { Expected, Fault, NodeRoles, Symptom } from "./faults.ts";
import { longestGap, startWatcher, startWriter, type Writer, type WriterReport } from "./observers.ts";
import type { WatchReport } from "./watched-resources.ts";

export interface RoundResult {
  fault: string;
  round: number;
  /** When the fault was injected, in epoch ms. */
  at: number;
  /** The machine's one-minute load average. Everything takes longer on a busy machine. */
  load: number;
  owner: string;
  /** Pacemaker's designated controller (DC) at the time of the fault. A failover takes longer if the DC is the node that fails. */
  coordinator: string | null;
  /** The owner of the affected group after the round. */
  after: string | null;
  /** The affected group's longest gap between acknowledged writes after the fault, in ms; null = it never recovered. */
  outageMs: number | null;
  writes: number;
  unknownWrites: number;
  missingWrites: number | null;
  messages: number;
  missingMessages: number | null;
  looks: number;
  longestPauseMs: number;
  doubles: WatchReport["doubles"];
  /** One message per failed check; empty = the round passed. */
  problems: string[];
}

export interface RoundOptions {
  round: number;
  hasQueue: boolean;
}

/** How long to leave a fault in place if it causes no failover. */
const holdMs = 6000;
const failoverTimeoutMs = 120_000;
/** A full disk must cause an outage at least this long, or the fault had no effect. */
const fullAtLeastMs = 1000;
/** The broker persists a message shortly after acknowledging it, so more recent messages may be lost (docs/internals/lab.md). */
const brokerGraceMs = 1000;

/** Rejects only if the lab is not healthy before the fault. */
export async function runRound(fault: Fault, options: RoundOptions): Promise<RoundResult> {
  await healAll();
  await clearFailures();
  await waitForHealthyPair();
  const owner = await until("sql to have an owner", () => groupOwner("sql"));
  const scene: NodeRoles = { owner, peer: owner === "db-1" ? "db-2" : "db-1" };
  const coordinator = (await pairView())?.dc ?? null;
  const homeBefore = await groupOwner(fault.group);
  const watcher = await startWatcher(["db-1", "db-2"]);
  const sql = await startWriter("sql");
  const queue = options.hasQueue ? await startWriter("queue") : null;
  const at = Date.now();
  await fault.inject(scene);
  const mine = fault.group === "sql" || queue === null ? sql : queue;
  const problems = await settle(fault, scene, mine);
  const [written, published, watched] = [await sql.end(), await queue?.end(), await watcher.end()];
  const after = await until("the group to have an owner", () => groupOwner(fault.group)).catch(() => null);
  const report = fault.group === "sql" ? written : published;
  const outageMs = longestGap(report?.acknowledgedAt ?? [], at)?.ms ?? null;
  return {
    fault: fault.name,
    round: options.round,
    at,
    load: Math.round(loadavg()[0] ?? 0),
    owner,
    coordinator,
    after,
    outageMs,
    ...tally(written, published, at),
    looks: watched.looks,
    longestPauseMs: watched.longestPauseMs,
    doubles: watched.doubles,
    problems: [
      ...problems,
      ...outageProblems(fault.expected, outageMs),
      ...placementProblems(fault.expected, homeBefore, after),
      ...lossProblems(written, published, at),
      ...duplicateProblems(watched),
    ],
  };
}

/** Waits for the group to recover, clears the fault, and waits for a healthy pair. Resolves with the waits that timed out. */
async function settle(fault: Fault, scene: NodeRoles, writer: Writer): Promise<string[]> {
  const problems: string[] = [];
  const note = (error: unknown) => void problems.push(error instanceof Error ? error.message : String(error));
  if (fault.expected === "moves") await awaitMove(fault, scene).catch(note);
  else if (fault.expected === "serves") await delay(2 * holdMs);
  else await delay(holdMs);
  if (fault.expected !== "heals") await writer.acknowledged().catch(note);
  if (fault.during !== undefined) await awaitSymptom(fault.during, scene).catch(note);
  await healAll();
  // PostgreSQL exits when it cannot write its WAL, first on one node and then on the other, and Pacemaker gives up on both.
  // An admin would free some space and clear the failures.
  if (fault.expected === "heals") await clearFailures();
  await waitForHealthyPair().catch(note);
  await writer.acknowledged().catch(note);
  if (fault.after !== undefined) await awaitSymptom(fault.after, scene).catch(note);
  return problems;
}

/** Fail counts from the previous round must not cause a failover in this one. */
async function clearFailures(): Promise<void> {
  await until("the pair's failures to be cleared", async () => {
    const { code, stdout, stderr } = await bulkhead("mscs", "clear", "data");
    if (code !== 0) throw new Error(`${stdout}${stderr}`.trim());
    return true;
  });
}

const awaitSymptom = ({ what, isPresent }: Symptom, scene: NodeRoles) =>
  until(what, async () => ((await isPresent(scene)) ? true : null));

function awaitMove(fault: Fault, scene: NodeRoles): Promise<string> {
  const isThere = async () => ((await groupOwner(fault.group)) === scene.peer ? scene.peer : null);
  return until(`group ${fault.group} on ${scene.peer} after ${fault.name}`, isThere, failoverTimeoutMs);
}

type Tally = Pick<RoundResult, "writes" | "unknownWrites" | "missingWrites" | "messages" | "missingMessages">;

function tally(written: WriterReport, published: WriterReport | undefined, at: number): Tally {
  return {
    writes: written.acknowledgedAt.length,
    unknownWrites: written.unknown,
    missingWrites: written.missing?.length ?? null,
    messages: published?.acknowledgedAt.length ?? 0,
    missingMessages: lostMessages(published, at),
  };
}

/** Counts lost acknowledged messages, except those within the grace period of a killed broker. Null = the broker did not respond. */
function lostMessages(published: WriterReport | undefined, faultAt: number): number | null {
  const missing = published?.missing ?? null;
  if (published === undefined || missing === null) return null;
  // The broker may keep serving for a few seconds after the fault, until its node is fenced.
  const endedAt = longestGap(published.acknowledgedAt, faultAt)?.from ?? faultAt;
  return missing.filter(({ at }) => Math.abs(at - endedAt) > brokerGraceMs).length;
}

function outageProblems(expected: Expected, outageMs: number | null): string[] {
  if (outageMs === null) return ["no write was acknowledged after the fault"];
  return expected === "heals" && outageMs < fullAtLeastMs ? ["the fault caused no outage"] : [];
}

function placementProblems(expected: Expected, before: string | null, after: string | null): string[] {
  const moved = before !== after;
  if (expected === "moves" && !moved) return [`the group did not move and is on ${after ?? "no node"}`];
  if ((expected === "stays" || expected === "restarts") && moved)
    return [`the group moved from ${before ?? "no node"} to ${after ?? "no node"}`];
  return [];
}

function lossProblems(written: WriterReport, published: WriterReport | undefined, at: number): string[] {
  const problems: string[] = [];
  if (written.missing === null) problems.push("the database did not respond after the round");
  else if (written.missing.length > 0) problems.push(`${written.missing.length} committed rows were lost`);
  if (published === undefined) return problems;
  const lost = lostMessages(published, at);
  if (lost === null) problems.push("the broker did not respond after the round");
  else if (lost > 0) problems.push(`${lost} acknowledged messages were lost`);
  return problems;
}

function duplicateProblems({ doubles }: WatchReport): string[] {
  const things = [...new Set(doubles.map(({ thing }) => thing))];
  return things.map((thing) => `${thing} was active on both nodes at the same time`);
}
