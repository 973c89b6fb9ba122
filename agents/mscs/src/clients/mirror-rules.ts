/**
 * The nftables rules with which each node of a pair keeps a list of its peer's clients, so that its gate can reset even a connection
 * that began just before the peer was lost (docs/internals/decisions/0017).
 */
import { createHash } from "node:crypto";

export type Family = "ip" | "ip6";

export interface MirrorRules {
  /** Its name changes with the rules, so it shows whether the kernel has the current ones. */
  chain: string;
  script: string;
}

export const tableOf = (family: Family): string => `${family} mscs_clients`;

/** Adding the table first keeps the deletion from failing. */
export const removal = (family: Family): string =>
  `table ${tableOf(family)}\ndelete table ${tableOf(family)}\n`;

/** The gate reads this set (ocf/gate). */
const setOf = (address: string): string => `of_${address.replaceAll(":", "_")}`;

const isOpeningOrClosing = "tcp flags & (syn | fin | rst) != 0";

/**
 * The owner of an address sends a copy of each SYN-ACK, FIN and reset to the `gateways`, which are its peer. No rule drops or changes
 * a packet. A connection that its client resets stays listed until it expires.
 */
export function mirrorRules(
  family: Family,
  addresses: readonly string[],
  gateways: readonly string[],
): MirrorRules {
  const type = `inet_service . ${family === "ip" ? "ipv4_addr" : "ipv6_addr"} . inet_service`;
  const key = `{ tcp sport . ${family} daddr . tcp dport }`;
  const isOurs = `${family} saddr { ${addresses.join(", ")} } ${isOpeningOrClosing}`;
  const sets = addresses.map(
    (address) => `set ${setOf(address)} { type ${type}; flags dynamic, timeout; timeout 1h; size 65535; }`,
  );
  // The gate's own SYN-ACKs have sequence number 0.
  const notes = addresses.flatMap((address) => [
    `${family} saddr ${address} tcp flags & (syn | ack) == syn | ack tcp sequence != 0 update @${setOf(address)} ${key}`,
    `${family} saddr ${address} tcp flags & (fin | rst) != 0 delete @${setOf(address)} ${key}`,
  ]);
  const body = (chain: string): string => `${removal(family)}table ${tableOf(family)} {
${sets.join("\n")}
chain note {
${notes.join("\n")}
}
chain receive { type filter hook prerouting priority -350; ${isOurs} iif != lo jump note; }
chain ${chain} { type filter hook output priority 300; ${isOurs} oif != lo ${gateways.map((gateway) => `dup to ${gateway}`).join(" ")}; }
}
`;
  const chain = `send_${createHash("sha256").update(body("send")).digest("hex").slice(0, 8)}`;
  return { chain, script: body(chain) };
}
