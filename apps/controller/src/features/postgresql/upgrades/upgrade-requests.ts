/** Answers an admin's requests to plan and to start a major upgrade. */
import type { UpgradePlan } from "@bulkhead/api";
import { present, type Refusal } from "@bulkhead/core/fleet";
import type { Database } from "@bulkhead/core/mscs";
import {
  refuseUpgrade,
  refuseUpgradeOn,
  upgradeConsequences,
  upgradeObjection,
} from "@bulkhead/core/mscs/database-agent";
import type { FindingMessage } from "@bulkhead/core/problems";
import { askDatabase } from "../../nodes/ask-database.ts";
import { type PostgresqlContext, situationOf } from "../context.ts";
import { type JobRequest, type JobStarter, refusalsOf, type Started } from "../jobs/job-starter.ts";
import type { PlannedStep } from "../jobs/stored-job.ts";

/** The replica switches first. A start between the two steps then finds no data that it could serve. */
function upgradeSteps({ nodes, group }: Database, primary: string): PlannedStep[] {
  const replicas = nodes.filter((node) => node !== primary);
  const machines = group.backup?.machine ? [group.backup.machine] : [];
  const each = (action: PlannedStep[0], all: string[]): PlannedStep[] => all.map((node) => [action, node]);
  return [
    ...each("install", [primary, ...replicas, ...machines]),
    ...each("configure", [primary, ...replicas]),
    ["rehearse", primary],
    ["offline"],
    ["convert", primary],
    ...each("switch", [...replicas, primary]),
    ["online"],
    ["tidy", primary],
    ["analyze"],
    ["protect"],
    ...each("schedule", machines),
    ...each("back-up", machines),
  ];
}

async function planUpgrade(
  context: PostgresqlContext,
  database: Database,
  version: number,
): Promise<{ primary: string; plan: UpgradePlan } | FindingMessage> {
  const situation = situationOf(context, database);
  const why = refuseUpgrade(situation);
  if (why) return why;
  const primary = present(situation.live?.primary, "the primary");
  const request = { ask: "planUpgrade", ...database.target, major: `${version}` } as const;
  const answers = await Promise.all(
    database.nodes.map(async (node) => ({
      node,
      answer: await askDatabase(context, { node, timeoutMs: 60_000 }, request),
    })),
  );
  let plan: UpgradePlan | undefined;
  for (const { node, answer } of answers) {
    if (!answer.ok) return upgradeObjection("unanswered", answer.message);
    const objection = refuseUpgradeOn(node, answer.value, version);
    if (objection) return objection;
    if (node === primary)
      plan = { from: Number(answer.value.major), consequences: upgradeConsequences(answer.value) };
  }
  return { primary, plan: present(plan, "the primary's answer") };
}

export async function showUpgrade(
  context: PostgresqlContext,
  database: Database,
  version: number,
): Promise<UpgradePlan | { refusals: Refusal[] }> {
  const planned = await planUpgrade(context, database, version);
  return "plan" in planned ? planned.plan : refusalsOf({ database, verb: "upgrade" }, planned);
}

export async function upgrade(
  context: PostgresqlContext & { starter: JobStarter },
  request: JobRequest,
  version: number,
): Promise<Started> {
  const { database } = request;
  const planned = await planUpgrade(context, database, version);
  if (!("plan" in planned)) return await context.starter.refuse(request, planned);
  return await context.starter.start(
    request,
    () =>
      refuseUpgrade(situationOf(context, database)) ?? {
        work: "upgrade",
        title: `Upgrade of ${database.id} to PostgreSQL ${version}`,
        versions: { from: `${planned.plan.from}`, to: `${version}` },
        steps: upgradeSteps(database, planned.primary),
      },
  );
}
