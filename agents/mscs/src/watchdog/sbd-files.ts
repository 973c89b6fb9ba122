/** The files that configure sbd. */
import type { WatchdogSettings } from "@bulkhead/core/mscs";
import { corosyncConfHeader } from "@bulkhead/pacemaker";

/**
 * Without `-n`, sbd looks for the host name in the CIB, and never sees a loss of quorum if the node has another
 * name. Startup synchronization is off, because Pacemaker would otherwise wait at shutdown for an sbd that was
 * stopped earlier. Flushing is off, because it delays the reset if a disk hangs.
 */
export function sbdOptions({ device, timeoutS }: WatchdogSettings, node: string): string {
  return `${corosyncConfHeader}
SBD_PACEMAKER=yes
SBD_STARTMODE=always
SBD_DELAY_START=no
SBD_WATCHDOG_DEV=${device}
SBD_WATCHDOG_TIMEOUT=${timeoutS}
SBD_TIMEOUT_ACTION=noflush,reboot
SBD_MOVE_TO_ROOT_CGROUP=auto
SBD_SYNC_RESOURCE_STARTUP=no
SBD_OPTS="-n ${node}"
`;
}

/**
 * Unlike `SBD_DELAY_START`, this delays only a start right after a boot. udev may still be loading the watchdog's driver by
 * then, and Pacemaker would not start if sbd failed.
 *
 * Ubuntu deny-lists all watchdog drivers. udev and modules-load.d obey that list, but modprobe with a name does not.
 */
export function sbdDropIn({ bootDelayS, device }: WatchdogSettings, drivers: readonly string[]): string {
  return `${corosyncConfHeader}
[Service]
${drivers.map((name) => `ExecStartPre=-modprobe ${name}\n`).join("")}\
ExecStartPre=/bin/sh -c 'while [ $$(cut -d . -f 1 /proc/uptime) -lt ${bootDelayS} ]; do sleep 1; done'
ExecStartPre=-udevadm settle --timeout=60 --exit-if-exists=${device}
TimeoutStartSec=${bootDelayS + 90}
`;
}

/** The drivers that a drop-in loads. */
export function driversIn(dropIn: string): string[] {
  return dropIn.match(/(?<=^ExecStartPre=-modprobe ).+/gm) ?? [];
}
