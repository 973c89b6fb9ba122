/** The timers of watchdog fencing, which all follow from the token timeout. docs/internals/pair-internals.md explains them. */
import { limitSeconds } from "../time-limits.ts";
import type { MscsPolicy } from "../types.ts";
import { defaultWatchdogDevice } from "./fields.ts";

/** sbd reads the CIB once a second, and feeds the watchdog for another 4 s after it has seen the loss of quorum. */
const sbdReactionS = 5;
/** For electing a coordinator, and for sbd's rounding to whole seconds. */
const marginS = 2;

export interface WatchdogSettings {
  device: string;
  /** The watchdog resets the node after this long without being fed (`SBD_WATCHDOG_TIMEOUT`). */
  timeoutS: number;
  /** How long the surviving node waits before it takes over (`stonith-watchdog-timeout`). */
  waitS: number;
  /** The uptime before which Pacemaker does not start. A node that rejoins while it is being fenced is shut out. */
  bootDelayS: number;
}

/** Null unless Bulkhead sets up watchdog fencing for the pair. */
export function watchdogOf({ engine, fencing, tokenMs }: MscsPolicy): WatchdogSettings | null {
  if (engine === "adopted" || !fencing?.watchdog) return null;
  const syncS = limitSeconds("witnessSync", tokenMs);
  // Corosync does not answer sbd while it waits for the witness. A shorter timeout would reset the survivor.
  const timeoutS = syncS + marginS;
  // The lost node may learn the result of the vote one sync timeout after the survivor.
  const waitS = syncS + marginS + sbdReactionS + timeoutS;
  const detectionS = limitSeconds("resetNoticed", tokenMs) + syncS;
  const device = fencing.watchdogDevice ?? defaultWatchdogDevice;
  return { device, timeoutS, waitS, bootDelayS: detectionS + marginS + waitS };
}

/** Pacemaker 3.0.2 introduced the second name. Older versions ignore it. */
export const watchdogWaitProperties = ["stonith-watchdog-timeout", "fencing-watchdog-timeout"];
