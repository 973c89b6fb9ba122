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
import { groupOwner, pair, pairView } from "../fleet.ts";
import { waitForRest } from "../replicated/rest.ts";
import { bulkhead, lab, until } from "../system.ts";
import { type Fault, movesEnded, pairNodes, peerOf, type Role, witness } from "./faults.ts";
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

/** How long the faults last if Bulkhead has warned that it may not survive them. */
const unprotectedPatienceMs = 25_000;

interface Run {
  scenario: Scenario;
  writer: PooledWriter;
  /** Returns a handler that records an error as a failed check. */
  note: (when: string) => (error: Error) => void;
}

const nodeOf = (role: Role, primary: string): string => (role === "primary" ? primary : peerOf(primary));
const findPrimary = (): Promise<string> => until("sql to have an owner", () => groupOwner("sql"));

/** Rejects only if the pair is not protected at the start, or the lab or the controller fails. */
export async function runScenario(scenario: Scenario, isFenced: boolean): Promise<RunResult> {
  await clearFailures();
  const [watcher, writer] = await Promise.all([startWatcher(pairNodes), startPooledWriter()]);
  await until("the pair to be protected", isProtected, 180_000);
  const first = await findPrimary();
  const problems: string[] = [];
  const run: Run = {
    scenario,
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
  const { injected, unprotected, loss } = await injectFaults(run, primary);
  await healMachines(scenario, primary, injected);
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

async function injectFaults(
  { scenario: { steps, mustServe, admin }, writer, note }: Run,
  primary: string,
): Promise<{ injected: Injected[]; unprotected: string[] | null; loss: Loss | null }> {
  const protection = (await pair())?.protection;
  const unprotected = protection?.isProtected ? null : (protection?.why ?? []);
  const at = Date.now();
  const injected: Injected[] = [];
  for (const { fault, target, pauseMs } of steps) {
    injected.push(...(await inject(fault, nodeOf(target, primary))));
    await delay(mustServe ? Math.max(pauseMs, effectMs) : pauseMs);
  }
  if (!mustServe) return { injected, unprotected, loss: null };
  const onPrimary = injected.find(({ node }) => node === primary)?.fault;
  const isExcused =
    admin !== null && unprotected !== null && onPrimary !== undefined && !onPrimary.sparesServer;
  const timeoutMs = isExcused ? unprotectedPatienceMs : undefined;
  const served = (async () => {
    // A node that reboots may still answer for a while.
    if (onPrimary?.needsTakeover)
      await until(
        "the primary to be lost",
        async () => ((await groupOwner("sql")) === primary ? null : true),
        timeoutMs,
      );
    await writer.acknowledged(timeoutMs);
  })();
  if (!isExcused) served.catch(note("during the fault"));
  const isServed = await succeeds(served);
  return {
    injected,
    unprotected,
    loss: onPrimary?.needsTakeover ? { at, replica: peerOf(primary), isServed } : null,
  };
}

/** Fencing restarts the former primary, so being served again doesn't prove a takeover. */
function takeoverAfter({ at, replica, isServed }: Loss, { seen }: WatchReport): "done" | "failed" {
  const promoted = seen.find((change) => change.thing === "primary" && change.held && change.at > at);
  return isServed && promoted?.node === replica ? "done" : "failed";
}

async function healMachines(
  scenario: Scenario,
  primary: string,
  injected: readonly Injected[],
): Promise<void> {
  if (injected.length === 0) return;
  const { mustServe, steps, returnsFirst, returnGapMs } = scenario;
  const hasTakenEffect = delay(mustServe ? 0 : Math.max(0, effectMs - (steps.at(-1)?.pauseMs ?? 0)));
  const first = nodeOf(returnsFirst, primary);
  await heal(first, injected);
  if (!mustServe) await delay(returnGapMs);
  for (const node of [witness, peerOf(first)]) await heal(node, injected);
  await hasTakenEffect;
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
  // Fencing may power the node off at any moment.
  await until(`${node} to be healed`, () => lab({ verb: "heal", node }));
  // If this fails, a reboot or restart has already cleared the fault.
  for (const one of injected) if (one.node === node) await succeeds(one.fault.clear?.(node));
}

/** Otherwise the restart thresholds would be reached by faults of unrelated runs. */
async function clearFailures(): Promise<void> {
  const resources = (await pairView())?.groups.flatMap((group) => group.resources) ?? [];
  if (resources.some(({ failCount }) => failCount > 0)) await bulkhead("mscs", "clear", "data");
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
