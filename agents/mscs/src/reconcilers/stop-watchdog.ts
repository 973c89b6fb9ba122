/**
 * Shortens the slow stop of a Generic Service. Pacemaker calls systemd directly, and systemd waits 90 s for a
 * process that ignores SIGTERM. The group's clients would wait that long too.
 */
import { errorText } from "@bulkhead/core/fleet";
import {
  type ClusterView,
  groupViewOf,
  type MscsPolicy,
  resourceId,
  resourceType,
  stateOn,
} from "@bulkhead/core/mscs";
import { type Clock, type Execute, execute, type Logger, unsandboxed } from "@bulkhead/runtime";

const graceMs = 3_000;

export interface StopWatchdogOptions {
  node: string;
  clock: Pick<Clock, "monotonicMs">;
  log: Logger;
  /** The directory of Bulkhead's resource agents. */
  ocfAgents: string;
  /** Such a server is killed even if its unit has its own stop timeout. */
  isHung?: (id: string) => boolean;
  run?: Execute;
}

/** Call the returned function on every view. It never throws. */
export function createStopWatchdog(
  options: StopWatchdogOptions,
): (policy: MscsPolicy | null, view: ClusterView) => void {
  const { node, clock, log, ocfAgents, run = unsandboxed(execute) } = options;
  const usualS = resourceType("genericService").defaults.pendingTimeoutS;
  /** The time of the next check for each resource that is starting or stopping on this node. */
  const dueAt = new Map<string, number>();

  async function shortenStop(id: string, unit: string, timeoutS: number): Promise<void> {
    dueAt.set(id, Number.POSITIVE_INFINITY);
    const variables = [`OCF_RESOURCE_INSTANCE=${id}`, `OCF_RESKEY_CRM_meta_on_node=${node}`];
    const mayKill = options.isHung?.(id) ? "always" : timeoutS > usualS ? "no" : "yes";
    const script = ["sh", `${ocfAgents}/.stop-unit`, unit, mayKill];
    await run("env", [...variables, ...script], { timeoutMs: timeoutS * 1000 }).catch((error: unknown) =>
      log.warn({ unit, error: errorText(error) }, "cannot monitor a stopping unit"),
    );
    dueAt.delete(id);
  }

  return (policy, view) => {
    if (policy === null || view.isMaintenance) return;
    const now = clock.monotonicMs();
    for (const group of policy.groups)
      for (const resource of group.resources) {
        if (resource.type !== "genericService" || resource.manager !== undefined) continue;
        const id = resourceId(group.name, resource.name, policy.engine);
        const seen = groupViewOf(view, group.name)?.resources.find(({ name }) => name === resource.name);
        const at = dueAt.get(id) ?? now + graceMs;
        const state = seen && stateOn(seen, node);
        // Pacemaker shows a failed resource as failed until it has stopped.
        if (state !== "pending" && !(state === "failed" && options.isHung?.(id))) dueAt.delete(id);
        else if (now < at) dueAt.set(id, at);
        else void shortenStop(id, resource.unit, resource.pendingTimeoutS ?? usualS);
      }
  };
}
