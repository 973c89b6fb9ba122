/** Decides the state of a worker from the reports of its cluster's hosts. */
import { workerUnits } from "../fleet/index.ts";
import type { WlbsPolicy, WorkerPolicy, WorkerView } from "../wlbs/types.ts";
import type { HostEvidence } from "./host.ts";
import { having, is, ownersOf } from "./nodes.ts";
import { isWitness, missedReportMs, withPeerEvidence } from "./rule.ts";
import { type NodeVerdict, type ServiceIdentity, type Status, serviceId, type Verdict } from "./service.ts";
import { atRisk, down, off, partlyDown, unknown, up } from "./status.ts";
import { workerHostVerdict, workerViewOf } from "./worker-host.ts";
import { say, type WorkerFacts } from "./worker-texts.ts";

type Cluster = Pick<WlbsPolicy, "cluster" | "heartbeat" | "replaces" | "rules" | "vips">;

export interface WorkerEvidence {
  /** One entry for each host of the cluster. */
  hosts: readonly HostEvidence[];
  /** The last verdict. Only what came before distinguishes a handover from a failover. */
  previous?: Verdict | undefined;
  now: number;
}

/** A handover or start that takes this much longer than the stop timeout is an outage. */
const startMaxMs = 60_000;

export const handoverMaxMs = ({ stopTimeoutS }: WorkerPolicy): number => stopTimeoutS * 1_000 + startMaxMs;

export function workerIdentity(cluster: string, { name }: WorkerPolicy): ServiceIdentity {
  const title = `${cluster} worker ${name}`;
  return { id: serviceId(cluster, name), tier: "wlbs", cluster, name, title, isWorker: true };
}

export function judgeWorker(policy: Cluster, worker: WorkerPolicy, evidence: WorkerEvidence): Verdict {
  const { hosts } = evidence;
  const witnesses = hosts.filter(isWitness);
  const nodes = hosts.map((host) => {
    const verdict = workerHostVerdict(worker, host);
    return withPeerEvidence(verdict, { policy, host, witnesses });
  });
  const current = hosts.filter(({ isFresh, ageMs }) => isFresh && ageMs <= missedReportMs);
  const views = new Map(
    current.flatMap((host): [string, WorkerView][] => {
      const view = workerViewOf(worker, host);
      return view ? [[host.node, view]] : [];
    }),
  );
  const facts = { cluster: policy.cluster, worker, nodes: withoutOutdatedOwners(nodes, views), views };
  const units = workerUnits(worker);
  if (!hosts.some(({ isFresh }) => isFresh))
    return { ...unknown("no-report", say("no-reports", policy.cluster)), nodes, units };
  if (ownersOf(facts.nodes).length > 0) return { ...runningStatus(facts), nodes: facts.nodes, units };
  return { ...idleVerdict(facts, evidence), units };
}

/** A late report that says "running" is outdated if a current one says so too. */
function withoutOutdatedOwners(nodes: NodeVerdict[], views: WorkerFacts["views"]): NodeVerdict[] {
  if (!ownersOf(nodes).some(({ node }) => views.has(node))) return nodes;
  return nodes.map((one) => (views.has(one.node) ? one : { ...one, share: 0 }));
}

function runningStatus(facts: WorkerFacts): Status {
  const { nodes } = facts;
  const owners = ownersOf(nodes);
  if (owners.length > 1) return partlyDown("split", say("duplicated", facts));
  if (owners.some(is("has-failed"))) return atRisk("resource-failed", say("has-failed", facts));
  const out = having(nodes, "fails", "lost", "silent", "pending").filter((one) => !is("awaits-worker")(one));
  if (out.length > 0) return atRisk("redundancy", say("hosts-out", facts, out));
  const stopped = having(nodes, "off");
  return stopped.length === 0 || nodes.length - stopped.length > 1
    ? up("serving", say("running", facts, stopped))
    : { ...atRisk("redundancy", say("last-host", facts, stopped)), isPlanned: true };
}

/** No host reports that it runs the worker. */
function idleVerdict(facts: WorkerFacts, evidence: WorkerEvidence): Verdict {
  const { worker, nodes, views } = facts;
  const { hosts, previous, now } = evidence;
  if (nodes.every(({ health }) => health === "off")) return { ...off("stopped", say("off", facts)), nodes };
  // A host outside the cluster doesn't know whom the others have elected.
  const elected = new Set(
    hosts
      .filter(isWitness)
      .flatMap(({ node }) => views.get(node) ?? [])
      .map(({ owner }) => owner),
  );
  const silent = having(nodes, "silent").filter(({ node }) => elected.size === 0 || elected.has(node));
  if (silent.length > 0) {
    const assumed = nodes.map((one) => (silent.includes(one) ? { ...one, share: 1 / silent.length } : one));
    return { ...unknown("no-report", say("silent", silent)), nodes: assumed };
  }
  const candidates = having(nodes, "works", "pending");
  if (candidates.length > 0 && candidates.every(is("awaits-worker")))
    return { ...unknown("pending", say("pending", candidates)), nodes };
  if (candidates.length === 0 || previous?.state === "down" || hasNewFailure(nodes, previous))
    return failedVerdict(facts);
  const startedAt = previous?.interruption?.startedAt ?? now;
  // The interruption begins once the old host has finished its work.
  const isFinishing = [...views.values()].some((view) => view.isFinishing);
  if (!isFinishing && now - startedAt > handoverMaxMs(worker)) return failedVerdict(facts);
  const message = say("changing", facts);
  // A first start must not count as having worked.
  const wasRunning = previous?.state === "up" || previous?.state === "degraded";
  const status = wasRunning || isFinishing ? atRisk("transition", message) : unknown("pending", message);
  const interruption = { startedAt, endedAt: null, isPlanned: true, message };
  return { ...status, isPlanned: true, nodes, ...(!isFinishing && { interruption }) };
}

/** A host that announces that it is leaving has no lag, and has stopped the worker. */
function hasNewFailure(nodes: readonly NodeVerdict[], previous: Verdict | undefined): boolean {
  return nodes.some((one) => {
    const old = previous?.nodes.find(({ node }) => node === one.node);
    if (one.health === "lost") return one.lagMs > 0 && (old === undefined || old.share > 0);
    if (old?.health === "fails") return false;
    return one.health === "fails" || (one.cause === "has-failed" && old?.cause !== "has-failed");
  });
}

/** While the worker is down, a host's last failure counts against that host. */
function failedVerdict(facts: WorkerFacts): Verdict {
  const nodes = facts.nodes.map(
    (one): NodeVerdict => (one.cause === "has-failed" ? { ...one, health: "fails" } : one),
  );
  return { ...failedStatus({ ...facts, nodes }), nodes };
}

function failedStatus(facts: WorkerFacts): Status {
  const { nodes } = facts;
  const failing = having(nodes, "fails");
  const hasCandidate = having(nodes, "works", "pending").length > 0;
  const hasSuccessor = [...facts.views.values()].some(
    ({ phase }) => phase === "waiting" || phase === "starting",
  );
  if (!hasSuccessor && failing.some(is("minority"))) return down("no-quorum", say("minority", facts));
  if (!hasCandidate && failing.length > 0) return down("hosts-failing", say("all-fail", facts));
  const cause = having(nodes, "lost").length > 0 ? "node-lost" : "hosts-failing";
  return down(cause, say("not-running", facts));
}
