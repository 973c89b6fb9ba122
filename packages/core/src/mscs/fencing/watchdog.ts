/** The timers of watchdog fencing, which all follow from the token timeout. docs/internals/pair-internals.md explains them. */
import type { MscsPolicy } from "../types.ts";
import { defaultWatchdogDevice } from "./fields.ts";

/**
 * How long Corosync waits for the witness's vote after a membership change. With the qdevice default of 30 s,
 * a power loss causes an outage of 6 to 14 s, because ffsplit waits for the witness to drop the dead peer.
 * With three token timeouts it is about 3 s, and a node that Corosync is still waiting for keeps its witness
 * connection. The man page advises against changing it, hence this justification.
 */
export function witnessSyncMs(tokenMs: number): number {
  return 3 * tokenMs;
}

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
  const syncS = Math.ceil(witnessSyncMs(tokenMs) / 1000);
  // Corosync does not answer sbd while it waits for the witness. A shorter timeout would reset the survivor.
  const timeoutS = syncS + marginS;
  // The lost node may learn the result of the vote one sync timeout after the survivor.
  const waitS = syncS + marginS + sbdReactionS + timeoutS;
  const detectionS = Math.ceil((2 * tokenMs) / 1000) + syncS;
  const device = fencing.watchdogDevice ?? defaultWatchdogDevice;
  return { device, timeoutS, waitS, bootDelayS: detectionS + marginS + waitS };
}

/** Pacemaker 3.0.2 introduced the second name. Older versions ignore it. */
export const watchdogWaitProperties = ["stonith-watchdog-timeout", "fencing-watchdog-timeout"];
