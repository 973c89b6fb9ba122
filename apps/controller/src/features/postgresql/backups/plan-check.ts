/** B-backup: has the machines of a new repository checked, before a plan turns archiving on. */
import assert from "node:assert/strict";
import { isSameJson, type Refusal, type Repository } from "@bulkhead/core/fleet";
import { type BackupSetup, backupSetupRefusals, groupPolicyOf, scheduleOf } from "@bulkhead/core/mscs";
import { mayOmitDatabases } from "@bulkhead/core/mscs/database-text";
import { type Plan, repositoriesIn } from "@bulkhead/core/plan";
import { serviceId } from "@bulkhead/core/services";
import { mscsPairs } from "../../../base/plan-clusters.ts";
import { askDatabase } from "../../nodes/ask-database.ts";
import { findDatabase } from "../catalog.ts";
import type { PostgresqlContext } from "../context.ts";

const placeOf = ({ cluster, group, machine, directory, s3 }: Repository): unknown[] => [
  cluster,
  group,
  machine.node,
  directory,
  s3?.endpoint ?? null,
];

export async function checkBackups(context: PostgresqlContext, plan: Plan): Promise<Refusal[]> {
  const deployed = repositoriesIn(context.fleetCache.applied?.plan.policies ?? {}).map(placeOf);
  const added = repositoriesIn(plan.policies).filter(
    (one) => !deployed.some((old) => isSameJson(old, placeOf(one))),
  );
  const checks = added.map(async (repository): Promise<Refusal[]> => {
    const { cluster, group, machine, nodes, directory, s3 } = repository;
    const asking = [machine, ...nodes].map(async ({ node }) => {
      const request = {
        ask: "backupCheck",
        directory: node === machine.node && !s3 ? directory : null,
      } as const;
      return { node, answer: await askDatabase(context, node, request) };
    });
    const [answers, size] = await Promise.all([
      Promise.all(asking),
      sizeOf(context, serviceId(cluster, group)),
    ]);
    const pair = mscsPairs(plan).find((one) => one.cluster === cluster);
    const backup = pair && groupPolicyOf(pair, group)?.backup;
    assert(backup, "A repository belongs to a group of the plan");
    return backupSetupRefusals({
      repository,
      machines: answers.flatMap(({ node, answer }) => (answer.ok ? { ...answer.value, node } : [])),
      unanswered: answers.flatMap(({ node, answer }) => (answer.ok ? [] : { node, why: answer.message })),
      hasTests: scheduleOf(backup).testEveryDays > 0,
      ...size,
    });
  });
  return (await Promise.all(checks)).flat();
}

/** A database that is not deployed yet is empty. */
async function sizeOf(
  { fleetCache, readings }: PostgresqlContext,
  id: string,
): Promise<Pick<BackupSetup, "dataBytes" | "isSizeKnown">> {
  const database = findDatabase(fleetCache, id);
  if (!database) return { dataBytes: 0, isSizeKnown: true };
  await readings.read(database, 60_000);
  const sizes = readings.running(database)[0]?.status.databases.map(({ bytes }) => bytes) ?? [null];
  return {
    dataBytes: sizes.reduce<number>((sum, bytes) => sum + (bytes ?? 0), 0),
    isSizeKnown: !sizes.includes(null) && !mayOmitDatabases(sizes),
  };
}
