/** Whether tests can load Bulkhead's rules in a network namespace of their own. */
import { spawnSync } from "node:child_process";

/** Without root, a user namespace grants the right to administer the network. */
export const networkFlags: string = process.getuid?.() === 0 ? "-n" : "-Urn";

/** Some kernels, such as Linux 7.3, accept other rules in a user namespace, but none that rewrites a packet. */
const rewrite = "table ip trial { chain trial { ip saddr set 192.0.2.1; }; }";

export function canLoadRules(unshareFlags: readonly string[] = [networkFlags]): boolean {
  return spawnSync("unshare", [...unshareFlags, "nft", rewrite]).status === 0;
}
