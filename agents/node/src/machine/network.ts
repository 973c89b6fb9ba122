/** Checks a virtual IP's state in the kernel and on the network during a switch. */
import { setTimeout as pause } from "node:timers/promises";
import { canonicalAddress } from "@bulkhead/core/fleet";
import type { KeepalivedInspection } from "@bulkhead/protocol";
import { runCommand } from "@bulkhead/runtime";
import { textOf } from "../base/system-files.ts";

/** Machines on the same segment answer within milliseconds. */
const answerMs = 300;

/** Asks the segment who has these addresses. */
export async function whoAnswers(
  nic: string,
  vips: readonly string[],
): Promise<KeepalivedInspection["answers"]> {
  const answers = vips.map(async (vip) => {
    const neighbor = (verb: string, ...rest: string[]) =>
      runCommand("ip", ["neigh", verb, vip, "dev", nic, ...rest]);
    // An existing entry would answer from the cache.
    await neighbor("del");
    await neighbor("replace", "use");
    await pause(answerMs);
    const mac = /lladdr (\S+)/.exec((await neighbor("show")).stdout)?.[1];
    await neighbor("del");
    return mac === undefined ? [] : [{ vip, mac }];
  });
  return (await Promise.all(answers)).flat();
}

/** Real servers of LVS hide the virtual IP with arp_ignore. Value 1 only hides addresses of other interfaces, and is harmless. */
export function arpObstacle(nic: string): string | null {
  const valueOf = (name: string): number => Number(textOf(`/proc/sys/net/ipv4/conf/${name}/arp_ignore`));
  const value = Math.max(valueOf("all"), valueOf(nic));
  if (value !== 2 && value !== 8) return null;
  return `With arp_ignore ${value}, it would not answer ARP for a virtual IP. Set arp_ignore to 1 for all and ${nic}.`;
}

/** The addresses of the virtual servers in the text of /proc/net/ip_vs. */
export function ipvsAddresses(text = textOf("/proc/net/ip_vs")): string[] {
  return [...text.matchAll(/^(?:TCP|UDP|SCTP)\s+(?:([\dA-F]{8})|\[([\da-f:]+)\]):/gim)].flatMap(
    ([, ipv4, ipv6 = ""]) => canonicalAddress(ipv4 ? [...Buffer.from(ipv4, "hex")].join(".") : ipv6) ?? [],
  );
}
