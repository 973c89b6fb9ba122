/** Reads the common resource fields from a primitive; the inverse of `compile-resource.ts`. */

import { defaultRestart, defaultRetryAfterS, type Restart } from "../resource-fields.ts";
import { type ResourceTypeName, resourceType } from "../resources/types.ts";
import type { MscsPolicy, ResourceCommon } from "../types.ts";
import type { CibOperation, CibPrimitive } from "./cib-model.ts";
import { failureHandling, keptRestart } from "./decompile-kept.ts";
import { parsePacemakerDuration } from "./duration.ts";

interface ResourceOrigin {
  name: string;
  type: ResourceTypeName;
  engine: MscsPolicy["engine"];
  /** For a primitive that an admin wrote: its meta attributes, including inherited ones. */
  keptMeta: Readonly<Record<string, string>> | null;
}

/** The operations and limits that a fleet file has fields for. Values are cut to the fields' ranges. */
interface Timing {
  pendingTimeoutS: number | undefined;
  delayMs: number;
  looksAlive: CibOperation | undefined;
  isAlive: CibOperation | undefined;
  /** True if a failure is left alone. */
  isBlocking: boolean;
}

const thoroughLevel = 10;
export const withinDay = (seconds: number): number => Math.max(1, Math.min(Math.round(seconds), 86_400));

/** The checks of a replicated resource are those of its primary, if it has any. */
export function timingOf({ operations }: CibPrimitive): Timing {
  const all = operations.filter(({ name, intervalS }) => name === "monitor" && intervalS > 0);
  const ofPrimary = all.filter(({ role }) => role === "Promoted");
  const monitors = ofPrimary.length > 0 ? ofPrimary : all;
  const looksAlive = monitors.find(({ checkLevel }) => checkLevel === undefined) ?? monitors[0];
  const start = operations.find(({ name }) => name === "start");
  return {
    pendingTimeoutS: start && withinDay(start.timeoutS),
    delayMs: Math.min(Math.max(start?.startDelayMs ?? 0, defaultRestart.delayMs), 600_000),
    looksAlive,
    isAlive: monitors.find((item) => item !== looksAlive && item.checkLevel === thoroughLevel),
    isBlocking: looksAlive?.onFail === "block",
  };
}

/**
 * Excludes dependencies and owners, which are stored elsewhere in the CIB. A null value means the type's
 * default.
 */
export function commonOf(primitive: CibPrimitive, origin: ResourceOrigin): ResourceCommon {
  const { name, type, engine, keptMeta } = origin;
  const { defaults, isAliveLevel } = resourceType(type);
  const { pendingTimeoutS, delayMs, looksAlive, isAlive, isBlocking } = timingOf(primitive);
  const handling = keptMeta === null ? restartOf(primitive, engine) : keptRestart(keptMeta);
  const restart: Restart = isBlocking
    ? { ...defaultRestart, action: "none", delayMs }
    : { ...handling, delayMs };
  const isFinal =
    keptMeta === null ? hasNoRetry(primitive, engine) : failureHandling(keptMeta).periodS === null;
  // An adopted disk keeps its interval, because the default is another one while it has the stock agent.
  const usualLooksS = keptMeta !== null && type === "filesystem" ? null : defaults.looksAliveS;
  const thorough = isAliveLevel === null ? undefined : isAlive;
  return {
    name,
    dependsOn: [],
    possibleOwners: [],
    restart,
    pendingTimeoutS: nullIfDefault(pendingTimeoutS, defaults.pendingTimeoutS),
    looksAliveS: nullIfDefault(looksAlive && withinDay(looksAlive.intervalS), usualLooksS),
    isAliveS: nullIfDefault(thorough && withinDay(thorough.intervalS), defaults.isAliveS),
    retryAfterS: isFinal && !isBlocking ? null : defaultRetryAfterS(restart),
  };
}

/** True if failures are counted and never expire. */
function hasNoRetry({ meta }: CibPrimitive, engine: MscsPolicy["engine"]): boolean {
  const isCounted = meta["migration-threshold"] !== undefined || engine === "made";
  return isCounted && meta["failure-timeout"] === undefined;
}

/**
 * Without a threshold, Pacemaker restarts a resource forever. Bulkhead omits it deliberately for action
 * `restart` when giving up would affect the group. In an adopted configuration the omission is probably not
 * deliberate, so the field's default applies.
 */
function restartOf({ meta }: CibPrimitive, engine: MscsPolicy["engine"]): Omit<Restart, "delayMs"> {
  const given = meta["migration-threshold"];
  const threshold = Number(given ?? Number.NaN);
  const periodMs = parsePacemakerDuration(meta["failure-timeout"] ?? "");
  const isEndless = given === undefined && (engine === "made" || meta["failure-timeout"] !== undefined);
  return {
    action: meta["critical"] === "false" || isEndless ? "restart" : "failover",
    threshold: Number.isInteger(threshold) && threshold > 0 ? threshold - 1 : defaultRestart.threshold,
    periodS: periodMs === null ? defaultRestart.periodS : Math.floor(periodMs / 1000),
  };
}

function nullIfDefault(value: number | undefined, usual: number | null): number | null {
  return value === undefined || value === usual ? null : value;
}
