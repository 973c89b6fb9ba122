/** B-backup: has the machines of a new repository checked, before a plan turns archiving on. */
import { createRefusal, isSameJson, type Refusal, type Repository } from "@bulkhead/core/fleet";
import { backupSetupFindings, groupPolicyOf, scheduleOf } from "@bulkhead/core/mscs";
import { type Plan, repositoriesIn } from "@bulkhead/core/plan";
import { serviceId } from "@bulkhead/core/services";
import { mscsPairs } from "../../../base/plan-clusters.ts";
import { type AskSources, askDatabase } from "../../nodes/ask-database.ts";
import { isWatchable } from "./machines.ts";

const placeOf = ({ cluster, group, machine, directory, s3 }: Repository): unknown[] => [
  cluster,
  group,
  machine.node,
  directory,
  s3?.endpoint ?? null,
];

/** `bytesOf` is the size of a deployed database, by its service's ID. */
export async function checkBackups(
  sources: AskSources,
  plan: Plan,
  bytesOf: (id: string) => Promise<number>,
): Promise<Refusal[]> {
  const deployed = repositoriesIn(sources.fleetCache.applied?.plan.policies ?? {}).map(placeOf);
  const added = repositoriesIn(plan.policies).filter(
    (one) => !deployed.some((old) => isSameJson(old, placeOf(one))),
  );
  const checks = added.map(async (repository): Promise<Refusal[]> => {
    const { cluster, group, machine, nodes, directory, s3 } = repository;
    const id = serviceId(cluster, group);
    const asking = [machine, ...nodes].map(async ({ node }) => {
      const request = {
        ask: "backupCheck",
        directory: node === machine.node && !s3 ? directory : null,
      } as const;
      const answer = isWatchable(sources, node) && (await askDatabase(sources, node, request));
      return answer && answer.ok ? [{ ...answer.value, node }] : [];
    });
    const pair = mscsPairs(plan).find((one) => one.cluster === cluster);
    const hasTests = scheduleOf((pair && groupPolicyOf(pair, group)?.backup) ?? {}).testEveryDays > 0;
    const [machines, dataBytes] = [(await Promise.all(asking)).flat(), await bytesOf(id)];
    return backupSetupFindings({ repository, machines, dataBytes, hasTests }).map(
      ({ isError, message, fix }) => ({
        ...createRefusal("B-backup", [["fleet", `mscs.${cluster}.groups.${group}.backup`]], {
          message: isError ? `Bulkhead cannot back up ${id}` : `The backups of ${id} may run out of room`,
          reason: message,
          fix,
        }),
        severity: isError ? "error" : "warn",
      }),
    );
  });
  return (await Promise.all(checks)).flat();
}
