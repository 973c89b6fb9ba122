/**
 * Compiles an MSCS resource to a primitive with its monitors, timeouts and failure handling.
 * `compile-agent.ts` selects the resource agent.
 */

import { runsOf } from "../resources/runs.ts";
import { resourceType } from "../resources/types.ts";
import type { MscsResource } from "../types.ts";
import type { CibOperation, CibPrimitive } from "./cib-model.ts";
import { type AgentContext, agentOf } from "./compile-agent.ts";

/** Pacemaker needs about this long to restart a failed resource, so shorter delays are not configured. */
const implicitDelayMs = 500;

/**
 * The resource's group, and whether the resource may stay stopped while the group keeps running. It may not
 * if it is first in the start order, or if a later resource can trigger a failover.
 */
interface ResourceContext extends AgentContext {
  mayStayStopped: boolean;
}

/** `id` is the CIB ID. */
export function compileResource(id: string, resource: MscsResource, context: ResourceContext): CibPrimitive {
  const meta = restartMeta(resource, context.mayStayStopped);
  const { agent, attributes } = agentOf(resource, context);
  const usual = operations(resource);
  const adjusted = resourceType(resource.type).operations?.(usual, resource) ?? usual;
  return { id, meta, agent, attributes, operations: adjusted };
}

/**
 * Allows N restarts on a node; failure N+1 moves the resource (a migration-threshold of N would allow only
 * N-1). The period is measured from the last failure, because Pacemaker has no sliding window. It also has no
 * separate timer for retrying after all nodes have failed, so that retry happens when the period expires. To
 * disable the retry, failures are configured to never expire.
 */
function restartMeta({ restart, retryAfterS }: MscsResource, mayEnd: boolean): Record<string, string> {
  // With action `none`, a failure triggers no move and never expires.
  if (restart.action === "none") return {};
  const period = retryAfterS === null ? {} : { "failure-timeout": `${restart.periodS}s` };
  const threshold = { "migration-threshold": String(restart.threshold + 1) };
  if (restart.action === "failover") return { ...threshold, ...period };
  // The resource may stay stopped, but must not move the group. If the group cannot run without it, a ban
  // would make the node unusable for the group, so the resource is restarted indefinitely instead.
  return mayEnd ? { ...threshold, ...period, critical: "false" } : period;
}

function operations(resource: MscsResource): CibOperation[] {
  const { defaults } = resourceType(resource.type);
  const pendingS = resource.pendingTimeoutS ?? defaults.pendingTimeoutS;
  const isLeft = resource.restart.action === "none";
  const failure = isLeft ? { onFail: "block" as const } : {};
  const { delayMs } = resource.restart;
  const delay = delayMs > implicitDelayMs ? { startDelayMs: delayMs } : {};
  const isReplicated = runsOf(resource) === "replicated";
  const checks = monitors(resource);
  const roleChanges: CibOperation[] = [
    { name: "promote", intervalS: 0, timeoutS: pendingS, ...failure },
    { name: "demote", intervalS: 0, timeoutS: pendingS },
  ];
  return [
    { name: "start", intervalS: 0, timeoutS: pendingS, ...delay, ...failure },
    { name: "stop", intervalS: 0, timeoutS: pendingS },
    ...(isReplicated ? roleChanges : []),
    ...(isReplicated ? forBothRoles(checks) : checks).map((monitor) => ({ ...monitor, ...failure })),
    // Without this operation, Pacemaker would still recover from a simulated failure.
    ...(isLeft ? [{ name: "asyncmon" as const, intervalS: 0, timeoutS: pendingS, ...failure }] : []),
  ];
}

/** A monitor checks one role, and needs its own interval. The replica gets the next free one. */
function forBothRoles(checks: readonly CibOperation[]): CibOperation[] {
  const all = checks.map((check): CibOperation => ({ ...check, role: "Promoted" }));
  for (const check of checks) {
    let { intervalS } = check;
    while (all.some((other) => other.intervalS === intervalS)) intervalS += 1;
    all.push({ ...check, intervalS, role: "Unpromoted" });
  }
  return all;
}

/**
 * The LooksAlive monitor and, if the type has one, IsAlive. Pacemaker identifies monitors by interval, so
 * equal intervals are offset by 1 s.
 */
function monitors(resource: MscsResource): CibOperation[] {
  const { defaults, isAliveLevel, monitorTimeoutS: timeoutS } = resourceType(resource.type);
  const looksS = resource.looksAliveS ?? defaults.looksAliveS;
  const isS = resource.isAliveS ?? defaults.isAliveS;
  const cheap: CibOperation = { name: "monitor", intervalS: looksS, timeoutS };
  if (isAliveLevel === null || isS === null) return [cheap];
  const intervalS = isS === looksS ? isS + 1 : isS;
  return [cheap, { name: "monitor", intervalS, timeoutS, checkLevel: isAliveLevel }];
}
