/** What all resources have, read back from a primitive: the way back of `compile-resource.ts`. */

import { defaultRestart, defaultRetryAfterS, type Restart } from "../resource-fields.ts";
import { type ResourceTypeName, resourceType } from "../resources/types.ts";
import type { MscsPolicy, ResourceCommon } from "../types.ts";
import type { CibOperation, CibPrimitive } from "./cib-model.ts";
import { defaultLooksAliveS } from "./compile-resource.ts";
import { engineTimeMs } from "./engine-time.ts";

/** Without dependencies and owners, which stand elsewhere in a CIB. Null = as its type has it. */
export function commonOf(
  primitive: CibPrimitive,
  {
    name,
    type,
    engine,
    revision,
  }: { name: string; type: ResourceTypeName; engine: MscsPolicy["engine"]; revision: number },
): ResourceCommon {
  const { defaults, isAliveLevel } = resourceType(type);
  const monitors = primitive.operations.filter((item) => item.name === "monitor" && item.intervalS > 0);
  const looks = monitors.find((item) => item.checkLevel === undefined) ?? monitors[0];
  const is = monitors.find((item) => item !== looks && item.checkLevel === isAliveLevel);
  const start = primitive.operations.find((item) => item.name === "start");
  return {
    name,
    dependsOn: [],
    possibleOwners: [],
    restart: restartOf(primitive, { start, engine }),
    pendingTimeoutS: unless(start?.timeoutS, defaults.pendingTimeoutS),
    looksAliveS: unless(looks?.intervalS, defaultLooksAliveS(type, revision)),
    isAliveS: unless(is?.intervalS, defaults.isAliveS),
    retryAfterS: hasNoRetry(primitive, engine) ? null : defaultRetryAfterS(defaultRestart),
  };
}

/** Failures that are counted and never forgotten. */
function hasNoRetry({ meta, operations }: CibPrimitive, engine: MscsPolicy["engine"]): boolean {
  const isHeld = operations.some((item) => item.onFail === "block");
  const isCounted = meta["migration-threshold"] !== undefined || engine === "made";
  return !isHeld && isCounted && meta["failure-timeout"] === undefined;
}

/**
 * Without a threshold the engine restarts for ever. We write that for action `restart` where giving up would touch the group;
 * in a configuration of somebody else nobody has thought about it, so the default of the field holds.
 */
function restartOf({ meta, operations }: CibPrimitive, { start, engine }: RestartSource): Restart {
  const delayMs = start?.startDelayMs ?? defaultRestart.delayMs;
  if (operations.some((item) => item.onFail === "block"))
    return { ...defaultRestart, action: "none", delayMs };
  const given = meta["migration-threshold"];
  const threshold = Number(given ?? Number.NaN);
  const periodMs = engineTimeMs(meta["failure-timeout"] ?? "");
  const isEndless = given === undefined && (engine === "made" || meta["failure-timeout"] !== undefined);
  return {
    action: meta["critical"] === "false" || isEndless ? "restart" : "failover",
    threshold: Number.isInteger(threshold) && threshold > 0 ? threshold - 1 : defaultRestart.threshold,
    periodS: periodMs === null ? defaultRestart.periodS : Math.floor(periodMs / 1000),
    delayMs,
  };
}

interface RestartSource {
  start: CibOperation | undefined;
  engine: MscsPolicy["engine"];
}

function unless(value: number | undefined, usual: number | null): number | null {
  return value === undefined || value === usual ? null : value;
}
