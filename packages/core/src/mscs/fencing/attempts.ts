/** How long a fence device may take before the next level is tried. */
import type { MscsPolicy } from "../types.ts";
import { fenceDevicesOf, fenceOrder, fenceParameters } from "./devices.ts";

/** With these, the admin has said that the device needs its time. */
const timerParameters = [
  "delay",
  "login_timeout",
  "pcmk_reboot_retries",
  "pcmk_reboot_timeout",
  "power_timeout",
  "power_wait",
  "shell_timeout",
];

/** With more devices, too few levels are left to make room for the watchdog (compile-fencing.ts). */
const maxDevicesBeforeWatchdog = 5;

/** A device that has lost power with its node only delays the next level. Null if the device gets its full time. */
export function shortAttemptS({ fencing, tokenMs }: MscsPolicy, node: string, id: string): number | null {
  const [devices, order] = [fenceDevicesOf(fencing), fenceOrder(fencing, node)];
  const device = devices[order.indexOf(id)];
  if (device === undefined || id === order.at(-1)) return null;
  if (fencing?.watchdog && devices.length > maxDevicesBeforeWatchdog) return null;
  if (timerParameters.some((name) => name in fenceParameters(device, node))) return null;
  // A long token timeout implies slow machines.
  return Math.max(10, Math.ceil((2 * tokenMs) / 1000));
}
