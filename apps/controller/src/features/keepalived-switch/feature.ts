/** The switch between keepalived and a front cluster. */
import type { Actor, SwitchContext, SwitchResult } from "@bulkhead/api";
import { requestedSuffix } from "@bulkhead/core/audit";
import { formatList, isSameJson, type Refusal } from "@bulkhead/core/fleet";
import {
  planSwitch,
  type SwitchPlan,
  type SwitchRequest,
  switchRefusal,
  type WlbsPolicy,
} from "@bulkhead/core/wlbs";
import { eventBy, refusalDetail } from "../../base/audit-events.ts";
import type { Base, Feature } from "../../base/feature.ts";
import { wlbsPolicyOf } from "../../base/plan-clusters.ts";
import { noCluster } from "../commands/wlbs/service.ts";
import type { JobsFeature } from "../jobs/feature.ts";
import { jobLabel } from "../jobs/job-kind.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import { inspectMachines } from "./inspect.ts";
import { SwitchRun } from "./switch-run.ts";

export function startKeepalivedSwitch(
  base: Base,
  { nodes: { hub, safety }, jobs }: { nodes: NodesFeature; jobs: JobsFeature },
): Feature {
  const { db, clock, fleetCache, backlog } = base;
  const stop = new AbortController();
  const running = new Set<string>();

  async function plan(policy: WlbsPolicy, request: SwitchRequest): Promise<SwitchPlan> {
    const made = planSwitch(await inspectMachines({ ...base, hub }, policy, request.to), request);
    const job = jobs.runner.lockHolder({ clusters: [policy.cluster], nodes: made.nodes });
    if (job) return { ...made, refusals: [busy(policy.cluster, jobLabel(job))] };
    const unsafe = made.nodes.flatMap((node) => safety.refusal(node, "switch") ?? []);
    return {
      ...made,
      refusals: [...made.refusals, ...unsafe.map((each) => ({ ...each, rule: "B-switch" }))],
    };
  }

  async function run(actor: Actor, policy: WlbsPolicy, request: Parameters<SwitchContext["run"]>[2]) {
    const { cluster } = policy;
    const action = request.to === "cluster" ? "clusters.switch" : "clusters.switch-back";
    const event = (entry: Pick<Parameters<typeof eventBy>[1], "action" | "outcome" | "detail">) =>
      eventBy(actor, { at: clock.nowMs(), object: { kind: "wlbs-cluster", name: cluster }, ...entry });
    const refuse = async (refusals: Refusal[]) => {
      await db.audit.append(event({ action, outcome: "refused", detail: refusalDetail(refusals) }));
      return { refusals };
    };
    if (!request.confirm) return refuse([unconfirmed(cluster)]);
    if (running.has(cluster)) return refuse([busy(cluster, "another switch")]);
    running.add(cluster);
    try {
      const made = await plan(policy, request);
      if (made.refusals.length > 0) return await refuse(made.refusals);
      if (request.nodes && !isSameJson(request.nodes.toSorted(), made.nodes.toSorted()))
        return await refuse([changed(made)]);
      const detail = { nodes: made.nodes, force: request.force, message: made.steps.join(" ") };
      const command = { kind: "keepalived-switch", by: actor.name };
      const target = { clusters: [cluster], nodes: made.nodes };
      const result: SwitchResult = await jobs.runner.withLock(command, target, async () => {
        await db.audit.append(event({ action: action + requestedSuffix, outcome: "done", detail }));
        return await new SwitchRun({ ...base, hub, stop: stop.signal }, policy, made).run();
      });
      const ended = event({
        action,
        outcome: result.state === "switched" ? "done" : "failed",
        detail: { ...result },
      });
      await db.audit.append(ended).catch(() => backlog.add(ended));
      return result;
    } finally {
      running.delete(cluster);
    }
  }

  const keepalivedSwitch: SwitchContext = {
    async plan(cluster, request) {
      const policy = wlbsPolicyOf(fleetCache, cluster);
      return policy ? await plan(policy, request) : noCluster(fleetCache, cluster);
    },
    async run(actor, cluster, request) {
      const policy = wlbsPolicyOf(fleetCache, cluster);
      return policy ? await run(actor, policy, request) : noCluster(fleetCache, cluster);
    },
  };
  return { services: () => ({ keepalivedSwitch }), stop: async () => stop.abort() };
}

function busy(cluster: string, work: string): Refusal {
  return switchRefusal(cluster, {
    message: `${cluster} is busy with ${work}`,
    reason: "Both would start and stop the same hosts.",
    fix: "Wait until it has finished.",
  });
}

function changed({ cluster, nodes }: SwitchPlan): Refusal {
  return switchRefusal(cluster, {
    message: "The machines of the switch have changed since its steps were shown",
    reason: `It would now involve ${formatList(nodes)}.`,
    fix: "Review its steps again.",
  });
}

function unconfirmed(cluster: string): Refusal {
  const words = {
    message: `The switch moves all clients of ${cluster}`,
    reason: "It stops the side that serves them now.",
    fix: "Review its steps, and confirm it.",
  };
  return { ...switchRefusal(cluster, words), rule: "B-confirm" };
}
