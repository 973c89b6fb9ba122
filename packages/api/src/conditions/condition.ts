/** A status as the console and the CLI show it: a color, a short label and an explanation. */
import type { MaintenanceWindow } from "@bulkhead/core/incidents";

/** Determines the color and icon. */
type StateRole = "ok" | "active" | "warn" | "bad" | "off" | "unknown";

export interface Condition {
  role: StateRole;
  word: string;
  /** The cause, duration and next step. Null only if there is nothing to explain. */
  why: string | null;
}

/** Turns an alarming status gray during a maintenance window, but keeps its explanation. */
export function duringMaintenance(work: MaintenanceWindow | undefined, condition: Condition): Condition {
  const isAlarm = condition.role === "bad" || condition.role === "warn" || condition.role === "unknown";
  if (!work || !isAlarm) return condition;
  return {
    role: "off",
    word: "Maintenance window",
    why: [windowText(work), condition.why].filter(Boolean).join(" "),
  };
}

/** For example, "New disk, until 2026-12-23 14:00 (Ada)." */
export function windowText({ reason, until, by }: MaintenanceWindow): string {
  return `${reason}, until ${new Date(until).toLocaleString("sv-SE").slice(0, 16)} (${by}).`;
}
