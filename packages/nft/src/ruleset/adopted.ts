/**
 * Adopted connections were open before the rules were loaded, for example under keepalived. Conntrack may never have
 * seen them, and would take their packets for strays. Pure.
 */
import type { Connection } from "@bulkhead/core/wlbs";
import type { RenderContext } from "./context.ts";
import { isIpv6 } from "./facts.ts";
import { tableName } from "./table.ts";

const setOf = (isSix: boolean): string => (isSix ? "adopted6" : "adopted4");

/** Keeps each command short, because renewals may be waiting for the same nft process. */
const batchSize = 200;

/** Declares a family's set. Returns a test for packets that are not part of it, and one for replies that are. */
export function declareAdopted(
  { inet }: RenderContext,
  isSix: boolean,
): { isOther: string; isReply: string } {
  const [name, ip] = [setOf(isSix), isSix ? "ip6" : "ip"];
  const spec = `{ type ${isSix ? "ipv6_addr" : "ipv4_addr"} . inet_service . inet_service; flags dynamic; size 1048576; }`;
  inet.set({ kind: "set", name, spec, elements: null });
  return {
    isOther: `${ip} saddr . tcp sport . tcp dport != @${name}`,
    isReply: `${ip} daddr . tcp dport . tcp sport @${name}`,
  };
}

export function adoptionCommands(connections: readonly Connection[]): string[] {
  return [false, true].flatMap((isSix) => {
    const keys = connections
      .filter(({ address }) => isIpv6(address) === isSix)
      .map(({ address, port, localPort }) => `${address} . ${port} . ${localPort}`);
    return Array.from({ length: Math.ceil(keys.length / batchSize) }, (_, index) => {
      const batch = keys.slice(index * batchSize, (index + 1) * batchSize);
      return `add element inet ${tableName} ${setOf(isSix)} { ${batch.join(", ")} }`;
    });
  });
}
