/** Interprets what systemd reports about a worker's units. */
import type { RunObservation } from "@bulkhead/core/wlbs";

export const shownProperties =
  "LoadState,ActiveState,SubState,Job,Unit,Type,Result,RuntimeMaxUSec,InactiveExitTimestampMonotonic,InactiveEnterTimestampMonotonic,Persistent,TimersCalendar,TimersMonotonic";

export type Properties = Partial<Record<string, string>>;

/** `systemctl show` separates units with an empty line. The values of a repeated property become lines. */
export function parseShow(output: string): Properties[] {
  const entryOf = (line: string): [string, string] => [
    line.slice(0, line.indexOf("=")),
    line.slice(line.indexOf("=") + 1),
  ];
  return output
    .trim()
    .split("\n\n")
    .map((block) => {
      const entries = Map.groupBy(block.split("\n").map(entryOf), ([name]) => name);
      return Object.fromEntries(
        [...entries].map(([name, all]) => [name, all.map(([, value]) => value).join("\n")]),
      );
    });
}

export function activityOf({ ActiveState, SubState, Type, Job }: Properties): RunObservation["activity"] {
  if (ActiveState === "active" || ActiveState === "reloading") return "active";
  if (Type === "oneshot" && SubState === "start") return "active";
  return (ActiveState === "inactive" || ActiveState === "failed") && !Job ? "inactive" : "changing";
}

/** With `RemainAfterExit`, a service stays active after its work is done. */
export function isWorking(service: Properties): boolean {
  return activityOf(service) !== "inactive" && service["SubState"] !== "exited";
}

/** Whether a line that the drop-in has recorded shows that a time limit ended the run. */
export function wasKilled(line: string): boolean {
  const [result, , status] = line.split(" ");
  return result === "timeout" || status === "KILL";
}

/** Describes a line that the drop-in has recorded, or returns null for a clean exit. */
export function exitFailure(
  service: string,
  line: string,
  { RuntimeMaxUSec, Type }: Properties,
): string | null {
  const [result = "", how, status] = line.split(" ");
  const hasTimeLimit = RuntimeMaxUSec !== "infinity" && Type !== "oneshot";
  if (result === "success" || result === "exec-condition" || (result === "timeout" && hasTimeLimit))
    return null;
  if (result === "exit-code" && how === "exited") return `${service} exited with status ${status}`;
  if (result === "signal" || result === "core-dump") return `${service} was killed by signal ${status}`;
  return `${service} failed with result ${result}`;
}
