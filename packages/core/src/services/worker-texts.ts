/** The reasons and fixes of a worker's states. */
import { type Fix, fixTo, fixWith } from "../fixes/fix.ts";
import type { FixAction } from "../fixes/fix-action.ts";
import { defineMessages, workerLogUnit } from "../fleet/index.ts";
import { formatRuleTarget } from "../wlbs/query/target.ts";
import type { WorkerPolicy, WorkerView } from "../wlbs/types.ts";
import { detailOf, details, having, is, names, ownersOf } from "./nodes.ts";
import { agentFix, aside, heartbeatFix } from "./rule-texts.ts";
import type { NodeVerdict } from "./service.ts";
import { explain } from "./status.ts";

export interface WorkerFacts {
  cluster: string;
  worker: WorkerPolicy;
  nodes: NodeVerdict[];
  /** The current reports, by host. */
  views: ReadonlyMap<string, WorkerView>;
}

export const say = defineMessages({
  "no-reports": (cluster: string) => explain(`no host of ${cluster} is reporting`, agentFix),
  silent: (hosts: NodeVerdict[]) =>
    explain(`it may be running on ${names(hosts)}, but there is no report from there`, agentFix),
  pending: (hosts: NodeVerdict[]) => explain(details(hosts)),
  off: ({ cluster, worker, nodes }: WorkerFacts) => {
    const start = { kind: "host", verb: "start", cluster, host: null } as const;
    if (nodes.some(is("worker-disabled")))
      return explain(
        nodes.every(is("worker-disabled")) ? "an admin disabled it on all hosts" : details(nodes),
        fixTo("enable it", enable(cluster, worker, null)),
      );
    return explain(
      nodes.every(is("stopped")) ? "all hosts are stopped" : details(nodes),
      nodes.some(is("suspended"))
        ? fixTo("run it again", { ...start, verb: "resume" }, start)
        : fixTo("run it again", start),
    );
  },
  running: (facts: WorkerFacts, stopped: NodeVerdict[]) => explain(`${runningOn(facts)}${aside(stopped)}`),
  "last-host": (facts: WorkerFacts, stopped: NodeVerdict[]) =>
    explain(`${runningOn(facts)}, and no other host can take over${aside(stopped)}`),
  "hosts-out": (facts: WorkerFacts, out: NodeVerdict[]) =>
    explain(`${runningOn(facts)}${aside(out)}`, repairFix(facts, out)),
  "has-failed": (facts: WorkerFacts) => {
    const owners = ownersOf(facts.nodes);
    const reason = `${runningOn(facts)}, but has failed there (${owners.map(detailOf).join()})`;
    return explain(reason, repairFix(facts, owners));
  },
  duplicated: (facts: WorkerFacts) =>
    explain(`${runningOn(facts)} at once, so work may be done twice`, heartbeatFix(facts.cluster)),
  changing: (facts: WorkerFacts) => explain(progressText(facts)),
  "not-running": (facts: WorkerFacts) => {
    const out = having(facts.nodes, "fails", "lost");
    const starting = inPhase(facts, "starting");
    return explain(`${progressText(facts)}${aside(out)}`, repairFix(facts, [...out, ...starting]));
  },
  "all-fail": (facts: WorkerFacts) => {
    const failing = having(facts.nodes, "fails");
    const [cause, other] = new Set(failing.map(detailOf));
    const isEverywhere = failing.length === facts.nodes.length;
    return explain(
      `it fails on every ${isEverywhere ? "" : "available "}host (${isEverywhere && other === undefined ? cause : details(facts.nodes)})`,
      repairFix(facts, failing),
    );
  },
  minority: ({ cluster, nodes, worker }: WorkerFacts) =>
    explain(
      `no host may run it (${details(nodes.filter(({ detail }) => detail))})`,
      fixWith`If the other hosts really are down, ${enable(cluster, worker, nodes.find(is("minority"))?.node ?? null)}. Otherwise, repair the network.`,
    ),
});

function enable(cluster: string, { name }: WorkerPolicy, host: string | null): FixAction {
  const target = formatRuleTarget({ vip: null, port: null, worker: name });
  return { kind: "rule", verb: "enable", cluster, host, rule: name, target };
}

const runningOn = ({ nodes }: WorkerFacts): string => `running on ${names(ownersOf(nodes))}`;

function inPhase({ nodes, views }: WorkerFacts, phase: WorkerView["phase"]): NodeVerdict[] {
  return nodes.filter(({ node }) => views.get(node)?.phase === phase);
}

function progressText(facts: WorkerFacts): string {
  const stopping = inPhase(facts, "stopping");
  const starting = inPhase(facts, "starting");
  const waiting = inPhase(facts, "waiting");
  if (starting.length > 0) return `it is starting on ${names(starting)}`;
  const isFinishing = stopping.some(({ node }) => facts.views.get(node)?.isFinishing);
  if (stopping.length > 0)
    return `it is ${isFinishing ? "finishing its work" : "stopping"} on ${names(stopping)}${waiting.length > 0 ? `, and moves to ${names(waiting)}` : ""}`;
  return waiting.length > 0
    ? `${names(waiting)} starts it once no other host can still be running it`
    : "no host has started it yet";
}

function repairFix({ cluster, worker, nodes, views }: WorkerFacts, hosts: NodeVerdict[]): Fix | string {
  const failed = hosts.filter(
    ({ node }) => views.get(node)?.failure || views.get(node)?.phase === "starting",
  );
  const missing = failed.filter(({ node }) => views.get(node)?.failure?.cause === "missing");
  if (missing.length > 0)
    return `Install ${worker.unit} on ${names(missing)}, and run systemctl daemon-reload there.`;
  const [first] = failed;
  if (first) {
    const log = { kind: "unitLog", node: first.node, unit: workerLogUnit(worker) } as const;
    const restart = { kind: "restartUnit", cluster, unit: worker.unit, host: null } as const;
    return having(nodes, "works").length > 0
      ? fixTo("find the cause", log)
      : fixWith`To find the cause, ${log}. The hosts retry automatically. To retry now, ${restart}.`;
  }
  return hosts.some(({ health }) => health === "lost" || health === "silent")
    ? agentFix
    : heartbeatFix(cluster);
}
