/** A node's platform. It decides which timers and which kinds of fencing suit the node. */

export const platformKinds = ["metal", "virtual", "container"] as const;

export interface NodePlatform {
  kind: (typeof platformKinds)[number];
  /** As systemd-detect-virt names it, such as `kvm`, `vmware` or `lxc`. Null on metal. */
  technology: string | null;
  /** The kernel has a watchdog device. Always false in a container, where it would be the host's. */
  hasWatchdog: boolean;
  /** sbd, which watchdog fencing needs, is installed. */
  hasSbd: boolean;
}
