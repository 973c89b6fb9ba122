/** How long a fence device may take before the next level is tried. */
import type { Fencing } from "../types.ts";
import { fenceDevicesOf, fenceParameters } from "./devices.ts";

/** Pacemaker's time limit for a device, including its retries. */
export const attemptParameter = "pcmk_reboot_timeout";

/** For each device that another level follows, whether the admin has limited its time for this node. */
export function limitedAttempts(fencing: Fencing | null, node: string): boolean[] {
  return fenceDevicesOf(fencing)
    .slice(0, fencing?.watchdog ? undefined : -1)
    .map((device) => attemptParameter in fenceParameters(device, node));
}
