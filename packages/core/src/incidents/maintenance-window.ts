/** A maintenance window: problems on its node, cluster or pair raise no alerts while it is active. */

export interface MaintenanceWindow {
  /** The name of the node, cluster or pair. */
  name: string;
  reason: string;
  /** Who started the window. */
  by: string;
  beganAt: number;
  /** When the window expires. */
  until: number;
  /** Present if Bulkhead started the window, for a node that is rebooting as planned or that a job has taken. */
  isAutomatic?: true;
  /** The ID of the patch run, maintenance or drill with which the window ends. */
  job?: string;
  /** Present while that job waits for the admin to finish the work. */
  isWaitingForAdmin?: true;
}

const msOf: Record<string, number> = { m: 60_000, h: 3_600_000, d: 86_400_000 };
/** For longer outages, change the fleet file instead. */
export const windowMsMax = 30 * 86_400_000;

export const windowDurationHint = "Enter a duration from 1m to 30d, such as 45m, 2h or 3d.";

/** Parses a duration such as `45m`, `2h` or `3d` into milliseconds. Returns null if it is invalid or out of range. */
export function parseWindowDuration(text: string): number | null {
  const [, digits = "", unit = ""] = /^(\d{1,5})([mhd])$/.exec(text.trim()) ?? [];
  const ms = Number(digits) * (msOf[unit] ?? 0);
  return ms > 0 && ms <= windowMsMax ? ms : null;
}
