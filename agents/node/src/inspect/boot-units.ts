/** Works out whether systemd starts a unit at boot. A disabled unit does start if an enabled unit or socket pulls it in. */
import type { BootUnit } from "@bulkhead/core/doctor";
import type { RunCommand } from "@bulkhead/runtime";
import { failureOf, outputOf } from "./output.ts";

export type ReadBootUnit = (unit: string) => Promise<BootUnit>;

const bootTargets = /^(default|graphical|multi-user|basic|sysinit|sockets|timers|paths)\.target$/;

/** The reader caches its results, so use one per inspection. */
export function bootUnitReader(run: RunCommand): ReadBootUnit {
  const results = new Map<string, Promise<BootUnit>>();
  return (unit) => {
    const result = results.get(unit) ?? readUnit(run, unit, new Set());
    results.set(unit, result);
    return result;
  };
}

async function readUnit(run: RunCommand, unit: string, seen: Set<string>): Promise<BootUnit> {
  seen.add(unit);
  const { stdout, stderr } = await run("systemctl", ["is-enabled", "--", unit]);
  const state = stdout.trim() || (/unit file state.*No such file/.test(stderr) ? "not-found" : "");
  if (state === "") throw failureOf("systemctl", stderr);
  if (/^(enabled|masked|transient|not-found)$/.test(state))
    return { unit, state, startsAtBoot: state === "enabled" };
  // `Id` leads from an alias to its unit.
  const shown = await outputOf(run, "systemctl", [
    "show",
    "--property=Id,WantedBy,RequiredBy,BoundBy,UpheldBy,TriggeredBy",
    "--value",
    "--",
    unit,
  ]);
  for (const parent of shown.split(/\s+/).filter(Boolean)) {
    // In any other state, the target's dependency is left over in memory or in /run.
    const startsIt = bootTargets.test(parent)
      ? state === "static" || state === "generated"
      : !seen.has(parent) && (await readUnit(run, parent, seen)).startsAtBoot;
    if (startsIt) return { unit, state, startsAtBoot: true };
  }
  return { unit, state, startsAtBoot: false };
}
