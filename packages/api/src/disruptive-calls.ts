/** Calls that can take a service down. They require the second factor again. */
import { isSameName } from "@bulkhead/core/fleet";
import { wlbsCommand, wlbsVerbs } from "@bulkhead/core/wlbs";
import type { Services } from "./context.ts";
import { idInput } from "./inputs.ts";

const stoppingVerbs: readonly unknown[] = wlbsVerbs.filter((verb) => wlbsCommand(verb).stopsServing);

const disruptivePaths = [
  "patch.start",
  "releases.start",
  "releases.restart",
  "drills.start",
  "databases.restore",
  "databases.follow",
  "databases.cutOver",
];

/** `input` is raw: the procedure validates it later. */
export async function isDisruptive(
  { fleet, plans }: Services,
  path: string,
  input: unknown,
): Promise<boolean> {
  const { confirm, planId, verb, cluster, host } = (input ?? {}) as Record<string, unknown>;
  if (confirm === true || disruptivePaths.includes(path)) return true;
  if (path === "deployments.start") {
    const id = idInput.safeParse(planId).data;
    return id !== undefined && Boolean((await plans.get(id))?.report.endings?.length);
  }
  if (path !== "wlbs.command" || !stoppingVerbs.includes(verb)) return false;
  if (typeof host !== "string" || typeof cluster !== "string") return true;
  const hosts = fleet.snapshot().wlbs.find(({ name }) => isSameName(name, cluster))?.hosts ?? [];
  return !hosts.some(
    ({ node, isFresh, status }) => !isSameName(node, host) && isFresh && status?.state === "converged",
  );
}
