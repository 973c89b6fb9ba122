/** One run: injects a scenario's faults while a writer commits rows and a watcher looks for two primaries. */
import { loadavg } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { longestGap, startWatcher, startWriter, type WriterReport } from "../faults/observers.ts";
import type { WatchReport } from "../faults/watched-resources.ts";
import { groupOwner, pairView } from "../fleet.ts";
import { bulkhead, lab, until } from "../system.ts";
import { type Fault, pairNodes, peerOf, witness } from "./faults.ts";
import { isProtected, type Recovery, recover } from "./recovery.ts";
import type { Role, Scenario } from "./scenario.ts";

export interface RunResult extends Recovery {
  /** When the first fault was injected, in epoch ms. */
  at: number;
  load: number;
  primary: string;
  /** The faults that could be injected. */
  faults: string[];
  /** The longest gap between acknowledged writes, in ms; null = they never resumed. */
  outageMs: number | null;
  durationMs: number;
  rows: number;
  /** Null = the database did not respond after the run. */
  lostRows: number | null;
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

/** Rejects only if the pair is not protected before the first fault. */
export async function runScenario(scenario: Scenario): Promise<RunResult> {
  await clearFailures();
  const [watcher, writer] = await Promise.all([startWatcher(pairNodes), startWriter("sql")]);
  await until("the pair to be protected", isProtected, 180_000);
  const primary = await until("sql to have an owner", () => groupOwner("sql"));
  const nodeOf = (role: Role) => (role === "primary" ? primary : peerOf(primary));
  const problems: string[] = [];
  const note = (when: string) => (error: Error) => void problems.push(`${when}: ${error.message}`);
  const at = Date.now();
  const injected: Injected[] = [];
  for (const { fault, target, pauseMs } of scenario.steps) {
    injected.push(...(await inject(fault, nodeOf(target))));
    await delay(pauseMs);
  }
  const hasTakenEffect = delay(Math.max(0, effectMs - (scenario.steps.at(-1)?.pauseMs ?? 0)));
  if (scenario.mustServe)
    await hasTakenEffect.then(() => writer.acknowledged()).catch(note("during the fault"));
  await heal(nodeOf(scenario.returnsFirst), injected);
  if (injected.length > 1 || !scenario.mustServe) await delay(scenario.returnGapMs);
  for (const node of [witness, peerOf(nodeOf(scenario.returnsFirst))]) await heal(node, injected);
  await hasTakenEffect;
  const recovery = await recover();
  if (recovery.stuck === null) await writer.acknowledged().catch(note("after the fault"));
  else problems.push(`not protected again: ${recovery.stuck.join(" ")}`);
  const [written, watched] = [await writer.end(), await watcher.end()];
  return {
    ...recovery,
    at,
    load: Math.round(loadavg()[0] ?? 0),
    primary,
    faults: injected.map(({ fault, node }) => `${fault.name} (${node === primary ? "primary" : "replica"})`),
    outageMs: longestGap(written.acknowledgedAt, at)?.ms ?? null,
    durationMs: Date.now() - at,
    rows: written.acknowledgedAt.length,
    lostRows: written.missing?.length ?? null,
    polls: watched.looks,
    twoPrimaries: watched.doubles.filter(({ thing }) => thing === "primary").length,
    problems: [...problems, ...safetyProblems(written, watched)],
  };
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

function safetyProblems({ missing }: WriterReport, { seen, doubles }: WatchReport): string[] {
  // Both nodes run PostgreSQL.
  const doubled = new Set(doubles.map(({ thing }) => thing).filter((thing) => thing !== "postgres"));
  return [
    ...(missing === null ? ["the database did not respond after the run"] : []),
    ...(missing !== null && missing.length > 0 ? [`${missing.length} acknowledged rows were lost`] : []),
    ...(seen.some(({ thing }) => thing === "primary") ? [] : ["the watcher never saw a primary"]),
    ...[...doubled].map((thing) => `${thing} was active on both nodes at the same time`),
  ];
}
