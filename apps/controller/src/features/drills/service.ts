/** The `drills` part of the API context. */
import type { Actor, DrillsContext, Missing } from "@bulkhead/api";
import {
  asPatchRequest,
  type DrillPlan,
  type DrillRequest,
  fencingFingerprint,
  planDrill,
  serviceFingerprints,
} from "@bulkhead/core/drills";
import { formatList } from "@bulkhead/core/fleet";
import { canDrain } from "@bulkhead/core/patching";
import { coversCluster } from "@bulkhead/core/people";
import type { JobRow } from "@bulkhead/db";
import type { Mutex } from "../../base/mutex.ts";
import { mscsPairs, wlbsClusters } from "../../base/plan-clusters.ts";
import { type NewStep, newJob } from "../jobs/job-kind.ts";
import { createRun, type NewRunOptions, planFacts, runInput, type Within } from "../patching/new-run.ts";
import type { NodeCommandOptions } from "../patching/node-commands.ts";
import { canDrill, checkWiring } from "./fence-commands.ts";
import { type DrillJobInput, type DrillStepData, reportOf } from "./stored-drill.ts";

type Options = NewRunOptions & NodeCommandOptions & { starts: Mutex };

export function drillsService(options: Options): DrillsContext {
  const { db, runner, starts } = options;
  return {
    plan: (request, within) => plan(options, request, within),
    start: (actor, request, within) =>
      starts.run(async () => {
        const planned = await plan(options, request, within);
        if ("missing" in planned) return planned;
        const row = jobOf(options, planned, { actor, within });
        const detail = { isHard: request.isHard, reason: request.reason };
        return await createRun(options, row, {
          actor,
          action: "drill.start",
          detail,
          refusals: planned.refusals,
        });
      }),
    async report(id, within) {
      const row = runner.get(id)?.row ?? (await db.jobs.get(id));
      if (row?.kind !== "drill") return null;
      const steps = row.steps.filter(({ clusters }) =>
        clusters.every((name) => coversCluster({ clusters: within }, name)),
      );
      const report = reportOf({ ...row, steps });
      if (steps.length === row.steps.length) return report;
      const summary = "This report omits the steps outside your role.";
      return steps.length === 0 ? null : { ...report, summary };
    },
  };
}

async function plan(options: Options, request: DrillRequest, within: Within): Promise<DrillPlan | Missing> {
  const facts = planFacts(options, asPatchRequest(request), within);
  if ("missing" in facts) return facts;
  const deployed = options.fleetCache.applied?.plan;
  const names = facts.machines.filter(canDrain).map(({ name }) => name);
  const policies = mscsPairs(deployed).filter(({ nodes }) => nodes.some(({ node }) => names.includes(node)));
  const pairs = policies.map(async (policy) => ({
    policy,
    failovers: options.snapshots.now().mscs.find(({ name }) => name === policy.cluster)?.failovers ?? [],
    wiring: await checkWiring(options, policy),
  }));
  const involved = new Set([...names, ...policies.flatMap(({ nodes }) => nodes.map(({ node }) => node))]);
  const outdated = [...involved].filter((node) => !canDrill(options, node));
  return planDrill(request, {
    ...facts,
    outdated,
    clusters: wlbsClusters(deployed),
    pairs: await Promise.all(pairs),
  });
}

function jobOf(
  { fleetCache, clock }: Options,
  { request, steps }: DrillPlan,
  by: { actor: Actor; within: Within },
): JobRow {
  const nodes = new Set(steps.map(({ node }) => node));
  const whole = new Set<string>();
  const newSteps = steps.flatMap(({ node, cluster, isHard }): NewStep[] => {
    const own = fleetCache.policyOf(node);
    if (own?.service !== "wlbs" && own?.service !== "mscs") return [];
    const [policy, members] =
      own.service === "wlbs" ? [own.wlbs, own.wlbs.hosts] : [own.mscs, own.mscs.nodes];
    if (members.every((member) => nodes.has(member.node))) whole.add(cluster);
    const machineId = request.reviewed?.find(({ name }) => name === node)?.machineId ?? "";
    const fingerprints = {
      fencing: own.service === "mscs" ? fencingFingerprint(own.mscs, machineId) : 0,
      services: serviceFingerprints(policy),
    };
    const data: DrillStepData = { role: own.service, machineId, isHard, progress: null, fingerprints };
    return [{ name: node, clusters: [cluster], nodes: [node], data }];
  });
  const startedAt = clock.nowMs();
  const run = runInput({ ...asPatchRequest(request), endAt: request.endAt }, { ...by, startedAt });
  const input: DrillJobInput = { ...run, whole: [...whole] };
  // A limited role can read the title, so it names a cluster only if there are no others.
  const isOne =
    new Set(steps.map(({ cluster }) => cluster)).size === 1 && (whole.size === 1 || nodes.size === 1);
  const what = isOne ? formatList([...(whole.size === 1 ? whole : nodes)]) : `${nodes.size} machines`;
  return newJob({
    kind: "drill",
    subject: request.isHard ? "hard" : "gentle",
    title: `${request.isHard ? "Hard drill" : "Drill"} of ${what}`,
    by: by.actor.name,
    startedAt,
    input,
    steps: newSteps,
  });
}
