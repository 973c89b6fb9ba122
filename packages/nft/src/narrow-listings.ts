/**
 * Listings that spare nft 1.0 from fetching the buckets, which takes ten times as long as the rest. It would fetch every rule
 * and set on the machine to list counters, and every set of the table to list a chain. But the commands on one line share a
 * cache, which is limited to the table, chain and set that any of them names. That is undocumented, so each has a fallback.
 */
import type { NftShell } from "./nft-shell.ts";
import { leaseSet } from "./ruleset/renewals.ts";
import { type Family, tableName } from "./ruleset/table.ts";

const listChain = (family: Family, chain: string): string => `list chain ${family} ${tableName} ${chain}`;

/** Only the netdev table has buckets. The chain comes last, because nft 1.1 takes the limits of only the last command. */
const narrowTo = (family: Family, chain: string): string =>
  `${family === "netdev" ? `list set netdev ${tableName} ${leaseSet}; ` : ""}${listChain(family, chain)}`;

/** For each table with counters, a chain that needs none of the sets that are left out. */
const plainChains = { inet: "pre", netdev: "lo" } as const;

export async function listCounters(shell: NftShell, family: keyof typeof plainChains): Promise<string> {
  const plain = `list counters table ${family} ${tableName}`;
  const text = await shell.request([`${plain}; ${narrowTo(family, plainChains[family])}`]).catch(() => null);
  // The counters come first, and the lease's remaining time would make equal listings differ.
  const counters = text?.includes("Error:") ? null : text?.match(/^table [\s\S]*?^\}/m)?.[0];
  return counters ?? shell.request([plain]);
}

/** In the narrow listing, nft complains about the sets that are left out, but still prints each rule's comment. False if nft hangs. */
export async function hasComment(
  shell: NftShell,
  { family, chain, comment }: { family: Family; chain: string; comment: string },
): Promise<boolean> {
  for (const line of new Set([narrowTo(family, chain), listChain(family, chain)]))
    if ((await shell.request([line]).catch(() => "")).includes(comment)) return true;
  return false;
}
