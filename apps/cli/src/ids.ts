/** Finds jobs, deployments and plans by the first characters of an ID, as lists and the audit log print them. */
import type { DeploymentView, JobView } from "@bulkhead/api";
import type { Api } from "./connect.ts";
import { Failure } from "./failure.ts";

const maxPageSize = 500;
/** Plans can be large, and an older one is rarely still current. */
const recentPlans = 20;

/** The audit log ends a shortened ID with an ellipsis. */
export const idPrefix = (text: string): string => text.toLowerCase().replace(/…$/, "");

const isPartial = (prefix: string): boolean => /^[0-9a-f-]{1,35}$/.test(prefix);

function onlyMatch<T>(matches: readonly T[], what: string, prefix: string): T | undefined {
  if (matches.length > 1)
    throw new Failure(`${matches.length} ${what} match ${prefix}. Enter more of the ID.`);
  return matches[0];
}

function onePer<T>(rows: readonly T[], key: keyof T): T[] {
  return [...new Map(rows.map((row) => [row[key], row])).values()];
}

/** Running jobs come first, however old they are. */
export async function listJobs(api: Api, limit: number): Promise<JobView[]> {
  const running = await api.jobs.list.query({ state: "running", limit: maxPageSize });
  return onePer([...running, ...(await api.jobs.list.query({ limit }))], "id");
}

export async function findJob(api: Api, prefix: string): Promise<JobView> {
  const jobs = isPartial(prefix) ? await listJobs(api, maxPageSize) : [];
  const matches = jobs.filter(({ id }) => id.startsWith(prefix));
  return onlyMatch(matches, "jobs", prefix) ?? (await api.jobs.get.query({ id: prefix }));
}

/** Also accepts the plan's hash, which validation reports and the console show. The controller reports an unknown ID. */
export async function findPlanId(api: Api, prefix: string): Promise<string> {
  if (!isPartial(prefix)) return prefix;
  const plans = await api.plans.list.query({ limit: recentPlans, brief: true });
  const matches = plans.filter(({ id, hash }) => id.startsWith(prefix) || hash.startsWith(prefix));
  return onlyMatch(onePer(matches, "hash"), "plans", prefix)?.id ?? prefix;
}

/** Newest first and deduplicated, because key rotations and replaced machines redeploy a revision. */
export async function deployedRevisions(api: Api, prefix = ""): Promise<DeploymentView[]> {
  const rows = await api.deployments.list.query({ limit: maxPageSize });
  return onePer(
    rows.filter(({ id }) => id.startsWith(prefix)),
    "planHash",
  );
}

export async function findRevision(api: Api, prefix: string): Promise<DeploymentView> {
  const found = onlyMatch(await deployedRevisions(api, prefix), "deployments", prefix);
  if (found) return found;
  throw new Failure(`Deployment ${prefix} not found. To list deployments, run: bulkhead history`);
}
