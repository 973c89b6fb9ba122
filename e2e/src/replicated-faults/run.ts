/** One run: carries out a scenario while a writer commits rows and a watcher looks for two primaries. */
import { loadavg } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import {
  type LedgerReport,
  longestGap,
  type PooledWriter,
  startPooledWriter,
  startWatcher,
} from "../faults/observers.ts";
import type { WatchReport } from "../faults/watched-resources.ts";
import { groupOwner, pair } from "../fleet.ts";
import { waitForRest } from "../replicated/rest.ts";
import { inNode, lab, until } from "../system.ts";
import { candidates, wasLeftBehind } from "./exceptions.ts";
import { type Fault, movesEnded, pairNodes, peerOf, type Role, witness } from "./faults.ts";
import { setLoad } from "./load.ts";
import { isProtected, type Recovery, recover } from "./recovery.ts";
import type { Scenario } from "./scenario.ts";
import { longestHiddenWait, recordShownAsUp } from "./shown.ts";

/** How long a commit may wait while the service is shown as up. */
export const hiddenWaitLimitMs = 15_000;

export interface RunResult extends Recovery {
  /** When the admin action or the first fault began, in epoch ms. */
  at: number;
  load: number;
  primary: string;
  isIdle: boolean;
  adminAction: string | null;
  moment: string | null;
  /** From the last fault until commits and rows were confirmed, before anything was healed. It is at least `effectMs`. */
  resumedMs: number | null;
  /** Why commits did not have to resume. */
  exception: string | null;
  /** Why the pair was shown as not protected just before the first fault; null = it was protected. */
  unprotected: string[] | null;
  /** Null unless a single fault took out the primary. */
  takeover: "done" | "failed" | null;
  /** The longest wait of the writer while the service was shown as up, in ms. */
  hiddenWaitMs: number;
  /** The faults that could be injected. */
  faults: string[];
  /** The longest gap between answers to the writer, in ms; null = they never resumed. */
  outageMs: number | null;
  durationMs: number;
  rows: number;
  /** Null = the database did not respond after the run. */
  lostRows: number | null;
  /** The commits that one node acknowledged while the other was acknowledging commits too. */
  overlaps: number;
  polls: number;
  /** The number of polls that found two primaries. */
  twoPrimaries: number;
  /** One message per failed check; empty = the run passed. */
  problems: string[];
}

interface Injected {
  fault: Fault;
  node: string;
}

/** A reboot or a move needs a moment to begin, during which the pair still looks healthy. */
const effectMs = 4000;

/** The promise, from the last fault. */
const resumeLimitMs = 30_000;

interface Run {
  scenario: Scenario;
  isFenced: boolean;
  writer: PooledWriter;
  /** Returns a handler that records an error as a failed check. */
  note: (when: string) => (error: Error) => void;
}

const nodeOf = (role: Role, primary: string): string => (role === "primary" ? primary : peerOf(primary));
const findPrimary = (): Promise<string> => until("sql to have an owner", () => groupOwner("sql"));

/** Rejects only if the pair is not protected at the start, or the lab or the controller fails. */
export async function runScenario(scenario: Scenario, isFenced: boolean): Promise<RunResult> {
  await removeKeptData();
  await setLoad(!scenario.isIdle);
  const [watcher, writer] = await Promise.all([startWatcher(pairNodes), startPooledWriter()]);
  await until("the pair to be protected", isProtected, 180_000);
  const first = await findPrimary();
  const problems: string[] = [];
  const run: Run = {
    scenario,
    isFenced,
    writer,
    note: (when) => (error) => void problems.push(`${when}: ${error.message}`),
  };
  const { admin, isIdle } = scenario;
  const at = Date.now();
  const stopRecording = recordShownAsUp();
  const primary = await administer(run, first).catch((error: Error) => {
    run.note("the admin action")(error);
    return first;
  });
  const struck = await injectFaults(run, primary, first);
  const { injected, unprotected, loss, isServed, period } = struck;
  await healMachines(scenario, primary, struck);
  const exception = await exceptionFor(struck, at);
  if (!isServed && exception === null)
    problems.push(`commits did not resume within ${resumeLimitMs / 1000} s`);
  const recovery = await undoAndRecover(run, first);
  const shownAsUp = await stopRecording();
  const [written, watched] = await Promise.all([writer.end(), watcher.end()]);
  const promises = {
    unprotected,
    takeover: loss && takeoverAfter(loss, watched),
    hiddenWaitMs: longestHiddenWait(written.answeredAt, shownAsUp),
  };
  return {
    ...recovery,
    ...promises,
    at,
    load: Math.round(loadavg()[0] ?? 0),
    primary,
    isIdle,
    exception,
    resumedMs: isServed ? period[1] - period[0] : null,
    moment: scenario.moment?.name ?? null,
    adminAction: admin && `${admin.action.name} (${admin.target})`,
    faults: injected.map(({ fault, node }) => `${fault.name} (${node === primary ? "primary" : "replica"})`),
    outageMs: longestGap(written.answeredAt, at)?.ms ?? null,
    durationMs: Date.now() - at,
    rows: written.acknowledgedAt.length,
    lostRows: written.missing?.length ?? null,
    overlaps: written.overlaps,
    polls: watched.looks,
    twoPrimaries: watched.doubles.filter(({ thing }) => thing === "primary").length,
    problems: [...problems, ...brokenPromises(promises), ...safetyProblems(written, watched, isFenced)],
  };
}

/** Carries out the admin action, if any, and resolves with the primary after it. */
async function administer({ scenario: { admin, isIdle }, writer }: Run, primary: string): Promise<string> {
  await writer.setIdle(isIdle);
  if (isIdle) await waitForRest();
  if (admin === null) return primary;
  await admin.action.apply(nodeOf(admin.target, primary));
  await delay(admin.pauseMs);
  // An idle database also gets rows that the action could put at risk.
  await commit(writer);
  await writer.setIdle(isIdle);
  return findPrimary();
}

async function commit(writer: PooledWriter): Promise<void> {
  await writer.setIdle(false);
  // The first answer may be to a read that was already under way.
  await writer.acknowledged();
  await writer.acknowledged();
}

/** The loss of the primary in a single fault. */
interface Loss {
  at: number;
  replica: string;
  /** The writer was served again while the fault lasted. */
  isServed: boolean;
}

interface Struck {
  injected: Injected[];
  unprotected: string[] | null;
  loss: Loss | null;
  /** When the last fault was injected, and when the wait for commits ended. */
  period: readonly [number, number];
  /** The nodes that had to serve, unless they were left behind. */
  due: string[];
  isServed: boolean;
}

/** Injects the faults, and judges both promises while they last. */
async function injectFaults(run: Run, primary: string, administered: string): Promise<Struck> {
  const { steps, moment } = run.scenario;
  const protection = (await pair())?.protection;
  const unprotected = protection?.isProtected ? null : (protection?.why ?? []);
  const at = Date.now();
  await moment?.reach(primary).catch(run.note(`reaching ${moment.name}`));
  const injected: Injected[] = [];
  for (const [index, { fault, target }] of steps.entries()) {
    if (index > 0) await delay(steps[index - 1]?.pauseMs);
    injected.push(...(await inject(fault, nodeOf(target, primary))));
  }
  const struckAt = Date.now();
  const due = dueNodes(run, injected, unprotected === null ? null : administered);
  const [only] = injected;
  const isLoss =
    steps.length === 1 && moment === null && only?.node === primary && only.fault.needsTakeover === true;
  await delay(effectMs);
  const isServed =
    due.length > 0 && (await succeeds(awaitCommits(run, struckAt + resumeLimitMs, isLoss ? primary : null)));
  const loss = isLoss && due.length > 0 ? { at, replica: peerOf(primary), isServed } : null;
  return { injected, unprotected, loss, period: [struckAt, Date.now()], due, isServed };
}

/** An admin's mistake counts only if Bulkhead has warned of it. `warned` is then the primary at the time of that action. */
function dueNodes(
  { scenario: { admin, moment }, isFenced }: Run,
  injected: readonly Injected[],
  warned: string | null,
): string[] {
  // Without a term, a former primary needs its replica, and a second fault can keep a node from being fenced.
  if (isFenced && (moment !== null || injected.length > 1)) return [];
  const mistake = admin?.action.sickens && warned !== null ? [{ sick: [nodeOf(admin.target, warned)] }] : [];
  return candidates([...mistake, ...injected.flatMap(({ fault, node }) => fault.harms?.(node) ?? [])]);
}

async function awaitCommits({ writer }: Run, deadline: number, lost: string | null): Promise<void> {
  const left = (): number => Math.max(1, deadline - Date.now());
  // A node that reboots may still answer for a while.
  if (lost !== null)
    await until(
      "the primary to be lost",
      async () => ((await groupOwner("sql")) === lost ? null : true),
      left(),
    );
  await writer.setIdle(false);
  // The first answer may be to a read that was already under way.
  await writer.acknowledged(left());
  await writer.verify(left());
}

/** Why commits did not have to resume. Null if they did, or should have. */
async function exceptionFor({ due, isServed, period }: Struck, since: number): Promise<string | null> {
  if (isServed) return null;
  if (due.length === 0) return "no healthy node reaches the witness or its peer";
  const isBehind = due.length === 1 && (await wasLeftBehind(due[0] ?? "", [since, period[1]]));
  return isBehind ? "the other node was running alone" : null;
}

/** Fencing restarts the former primary, so being served again doesn't prove a takeover. */
function takeoverAfter({ at, replica, isServed }: Loss, { seen }: WatchReport): "done" | "failed" {
  const promoted = seen.find((change) => change.thing === "primary" && change.held && change.at > at);
  return isServed && promoted?.node === replica ? "done" : "failed";
}

async function healMachines(
  scenario: Scenario,
  primary: string,
  { injected, isServed }: Struck,
): Promise<void> {
  if (injected.length === 0) return;
  const { returnsFirst, returnGapMs } = scenario;
  const first = nodeOf(returnsFirst, primary);
  await heal(first, injected);
  if (!isServed) await delay(returnGapMs);
  for (const node of [witness, peerOf(first)]) await heal(node, injected);
}

/** `primary` is the one at the start of the run. */
async function undoAndRecover(
  { scenario: { admin }, writer, note }: Run,
  primary: string,
): Promise<Recovery> {
  // Fencing may power the node off at any moment.
  await until("the admin action to be undone", async () =>
    admin?.action.undo?.(nodeOf(admin.target, primary)),
  );
  await movesEnded();
  let recovery = await recover();
  if (recovery.stuck === null && admin?.action.undoAfterRecovery) {
    await admin.action.undoAfterRecovery().catch(note("undoing the admin action"));
    const { help, stuck } = await recover();
    recovery = { help: recovery.help ?? help, stuck };
  }
  if (recovery.help !== null) note("an admin was needed")(new Error(recovery.help));
  if (recovery.stuck === null) await commit(writer).catch(note("after the fault"));
  else note("not protected again")(new Error(recovery.stuck.join(" ")));
  return recovery;
}

function brokenPromises({
  unprotected,
  takeover,
  hiddenWaitMs,
}: Pick<RunResult, "unprotected" | "takeover" | "hiddenWaitMs">): string[] {
  return [
    ...(unprotected === null && takeover === "failed"
      ? ["the pair was shown as protected, but the replica did not take over"]
      : []),
    ...(hiddenWaitMs > hiddenWaitLimitMs
      ? [`the writer waited ${hiddenWaitMs} ms while the service was shown as up`]
      : []),
  ];
}

/** An earlier fault may have taken the node down. The fault then hits its peer, or nothing. */
async function inject(fault: Fault, target: string): Promise<Injected[]> {
  const { nodes } = (await lab({ verb: "status" })) as { nodes: { name: string; power: string }[] };
  for (const node of [target, peerOf(target)]) {
    if (!nodes.some(({ name, power }) => name === node && power === "on")) continue;
    if (await succeeds(fault.inject(node))) return [{ fault, node }];
  }
  return [];
}

const succeeds = (action: Promise<unknown> | undefined): Promise<boolean> =>
  Promise.resolve(action).then(
    () => true,
    () => false,
  );

async function heal(node: string, injected: readonly Injected[]): Promise<void> {
  for (const one of injected)
    if (one.node === node && one.fault.isLast) await succeeds(one.fault.clear?.(node));
  // Fencing may power the node off at any moment.
  await until(`${node} to be healed`, () => lab({ verb: "heal", node }));
  // If this fails, a reboot or restart has already cleared the fault.
  for (const one of injected) if (one.node === node) await succeeds(one.fault.clear?.(node));
}

/** The copies of many runs would fill the lab's disks. */
async function removeKeptData(): Promise<void> {
  for (const node of pairNodes) await inNode(node, ["sh", "-c", "rm -rf /var/lib/postgresql/*/main.old-*"]);
}

function safetyProblems(
  { missing, overlaps }: LedgerReport,
  { seen, doubles }: WatchReport,
  isFenced: boolean,
): string[] {
  // Both nodes run PostgreSQL. Without fencing, a replaced primary also keeps its role and its silenced address for a while.
  const doubled = new Set(
    doubles.map(({ thing }) => thing).filter((thing) => isFenced && thing !== "postgres"),
  );
  return [
    ...(overlaps > 0 ? [`both nodes acknowledged commits at once, ${overlaps} times`] : []),
    ...(missing === null ? ["the database did not respond after the run"] : []),
    ...(missing !== null && missing.length > 0 ? [`${missing.length} acknowledged rows were lost`] : []),
    ...(seen.some(({ thing }) => thing === "primary") ? [] : ["the watcher never saw a primary"]),
    ...[...doubled].map((thing) => `${thing} was active on both nodes at the same time`),
  ];
}
