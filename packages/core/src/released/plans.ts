/** Plans and their reports, as versions up to 0.4 stored them. */
import type { Removal } from "../plan/index.ts";

const clusterInRemoval =
  /^(?:WLBS cluster|pair|(?:host|virtual IP|node|group) \S+ (?:leaves WLBS cluster|leaves pair|of pair)|port rule \S+ of|resource \S+ of group \S+ in) ([^\s:]+)/;

export function clusterOfRemoval({ cluster, text }: Removal): string {
  return cluster ?? clusterInRemoval.exec(text)?.[1] ?? "";
}
