/** The `drills` part of the API context. */
import type { DrillsContext, Missing } from "@bulkhead/api";
import {
  asPatchRequest,
  type DrillPlan,
  type DrillRequest,
  drillAction,
  drillTarget,
  planDrill,
} from "@bulkhead/core/drills";
import { candidatesText, fleetObjects } from "@bulkhead/core/names";
import { canDrain } from "@bulkhead/core/patching";
import { coversCluster } from "@bulkhead/core/people";
import { mscsPairs, wlbsClusters } from "../../base/plan-clusters.ts";
import type { NewStep } from "../jobs/job-kind.ts";
import { createRun, type NewRun, type NewRunOptions, planFacts, type Within } from "../patching/new-run.ts";
import { checkWiring } from "./fence-commands.ts";
import { type DrillStepData, reportOf } from "./stored-drill.ts";

/** How many of a pair's latest failovers the preview searches for its estimates. */
const failoversMax = 32;

export function drillsService(options: NewRunOptions): DrillsContext {
  const { runner, starts } = options;
  return {
    plan: (request, within) => plan(options, request, within),
    start: (actor, request, within) =>
      starts.run(async () => {
        const planned = await plan(options, request, within);
        return "missing" in planned ? planned : await createRun(options, runOf(planned), { actor, within });
      }),
    async report(id, within) {
      const row = await runner.find(id);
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

async function plan(
  options: NewRunOptions,
  asked: DrillRequest,
  within: Within,
): Promise<DrillPlan | Missing> {
  const objects = fleetObjects(options.snapshots.now()).filter(
    ({ cluster }) => within === null || (cluster !== null && coversCluster({ clusters: within }, cluster)),
  );
  const request: DrillRequest = { ...asked, targets: [] };
  for (const text of asked.targets) {
    const target = drillTarget(objects, text);
    if (typeof target !== "string")
      return {
        missing: `A single service or node named ${text}`,
        fix: `Use one of: ${candidatesText(target)}.`,
      };
    request.targets.push(target);
  }
  const facts = planFacts(options, asPatchRequest(request), within);
  if ("missing" in facts) return facts;
  const deployed = options.fleetCache.applied?.plan;
  const names = facts.machines.filter(canDrain).map(({ name }) => name);
  const policies = mscsPairs(deployed).filter(({ nodes }) => nodes.some(({ node }) => names.includes(node)));
  const pairs = policies.map(async (policy) => {
    const query = { cluster: policy.cluster, group: null, before: null, limit: failoversMax };
    const history = await options.commands.mscs.history(query);
    const failovers = "missing" in history ? [] : history;
    return { policy, failovers, wiring: await checkWiring(options, policy) };
  });
  const clusters = wlbsClusters(deployed);
  return planDrill(request, { ...facts, clusters, pairs: await Promise.all(pairs) });
}

function runOf({ request, steps, refusals }: DrillPlan): NewRun {
  const { reviewed = [], endAt } = request;
  const newSteps = steps.flatMap(({ node, isHard, action }) =>
    reviewed
      .filter(({ name }) => name === node)
      .map(({ name, role, machineId, clusters }): NewStep => {
        const data: DrillStepData = { role, machineId, isHard, progress: null };
        if (action !== drillAction(role, isHard)) data.isCrashed = true;
        return { name, clusters, nodes: [name], data };
      }),
  );
  // A limited role can read the title, so it names a cluster only if there are no others.
  const [cluster, ...others] = new Set(steps.map((step) => step.cluster));
  const several = `${reviewed.length} machines${others.length === 0 ? ` in ${cluster}` : ""}`;
  const what = reviewed.length === 1 ? reviewed[0]?.name : several;
  return {
    kind: "drill",
    subject: request.isHard ? "hard" : "gentle",
    title: `${request.isHard ? "Hard drill" : "Drill"} of ${what}`,
    steps: newSteps,
    request: { ...asPatchRequest(request), endAt },
    refusals,
    detail: { isHard: request.isHard, reason: request.reason },
  };
}
