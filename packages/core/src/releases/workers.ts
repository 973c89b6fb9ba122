/**
 * Decides whether the workers run on a release's version. A worker counts as running as soon as its unit is active, and can still fail
 * while it loads. So it must keep running on one host for the health timeout.
 */
import { type Message, paragraph } from "../fleet/index.ts";
import type { PatchFleet } from "../patching/fleet.ts";
import { say } from "../patching/messages.ts";
import type { Decision } from "../patching/progress.ts";
import { ended, reconnectMs, waiting } from "../patching/turn.ts";
import type { Service, ServiceNode } from "../services/index.ts";
import { sayRelease } from "./messages.ts";

/** Stored before the release changes anything. */
export interface WatchedWorker {
  id: string;
  /** The hosts that already reported a failure of it. */
  excused: string[];
}

/** By service ID: the worker's unbroken run on a host that has the version. */
export type WorkerRuns = ReadonlyMap<string, { node: string; since: number }>;

export interface WorkerWatch {
  fleet: PatchFleet;
  /** Null after a change of the application's settings. */
  version: string | null;
  /** The host has the version or the settings. */
  isChanged: (node: string) => boolean;
  workers: readonly WatchedWorker[];
  runs: WorkerRuns;
  steadyMs: number;
  /** When this controller began to wait for them. */
  watchedSince: number;
  now: number;
}

type Verdict = Extract<Decision, { kind: "end" | "wait" }>;

function ownerOf({ nodes }: Service): ServiceNode | undefined {
  const [owner, other] = nodes.filter(({ share }) => share > 0);
  return owner?.health === "works" && !other ? owner : undefined;
}

/** A host that can run the worker has a detail only if its last run has failed. */
const hasFailed = ({ health, detail }: ServiceNode): boolean =>
  health === "fails" || (health === "works" && detail !== null);

/** A worker that is not running now must not keep every version out. */
export function workersToWatch({ services }: PatchFleet, cluster: string): WatchedWorker[] {
  return services.flatMap((service) => {
    const owner = service.isWorker && service.cluster === cluster ? ownerOf(service) : undefined;
    if (!owner) return [];
    return { id: service.id, excused: service.nodes.filter(hasFailed).map(({ node }) => node) };
  });
}

/** Call it on every change. A run that begins while other hosts are still being changed shortens the wait at the end. */
export function followWorkers({
  fleet,
  isChanged,
  runs,
  now,
}: Pick<WorkerWatch, "fleet" | "isChanged" | "runs" | "now">): WorkerRuns {
  return new Map(
    fleet.services.flatMap((service) => {
      const node = service.isWorker ? ownerOf(service)?.node : undefined;
      if (node === undefined || !isChanged(node)) return [];
      const run = runs.get(service.id);
      return [[service.id, run?.node === node ? run : { node, since: now }] as const];
    }),
  );
}

export function judgeWorkers(watch: WorkerWatch): Verdict {
  const verdicts = watch.workers.map((worker) => judgeWorker(watch, worker));
  const failed = verdicts.find((each) => each.kind === "end" && each.state === "failed");
  const results = verdicts.flatMap((each) => (each.kind === "end" ? [each.message] : []));
  return failed ?? verdicts.find(({ kind }) => kind === "wait") ?? ended("done", ...results);
}

function judgeWorker(watch: WorkerWatch, { id, excused }: WatchedWorker): Verdict {
  const { fleet, version, isChanged, runs, steadyMs, watchedSince, now } = watch;
  const service = fleet.services.find((each) => each.id === id);
  if (!service || service.state === "off") return ended("done", sayRelease("worker-off", id));
  const fail = (why: Message): Verdict => ended("failed", sayRelease("worker-failed", id, version), why);
  const owner = ownerOf(service);
  // While the worker runs, a failure on a standby may be older than the version.
  const failing = service.nodes
    .filter((one) => hasFailed(one) && isChanged(one.node))
    .find((one) => service.cause === "hosts-failing" || (one === owner && !excused.includes(one.node)));
  if (failing) return fail(sayRelease("worker-error", failing.node, failing.detail));
  if (owner && !isChanged(owner.node)) return ended("done", sayRelease("worker-unchanged", id, owner.node));
  const run = runs.get(id);
  if (run && now - run.since >= steadyMs)
    return ended("done", sayRelease("worker-runs", id, run.node, steadyMs));
  // A run ends or proves itself, and a handover has its own limit.
  const isOverdue = !run && service.cause !== "transition" && now >= watchedSince + steadyMs + reconnectMs;
  // On an excused host, a crash looks like a handover.
  const isRestless = now >= watchedSince + 5 * (steadyMs + reconnectMs);
  if (isOverdue || isRestless) return fail(say("service", service));
  return waiting(paragraph(sayRelease("worker-watched", id, steadyMs), !run && say("service", service)));
}

/** A worker that the failed version crashes would keep the undo from taking a host, or from finishing one. */
export function withoutWorkers(fleet: PatchFleet): PatchFleet {
  const services = fleet.services.map((service): Service => {
    if (!service.isWorker) return service;
    const nodes = service.nodes.map((one) => ({ ...one, health: "off" as const }));
    return { ...service, nodes, state: "off", cause: "stopped", affectsClients: false, isPlanned: true };
  });
  return { ...fleet, services };
}
