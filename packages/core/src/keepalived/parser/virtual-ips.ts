/** Reads the virtual IPs of VRRP instances. */
import { type Cidr, canonicalAddress, isIpv4, parseCidr } from "../../fleet/index.ts";
import type { ReadOptions } from "./lines.ts";
import type { ConfigFile } from "./source.ts";
import { entriesOf, findAll, parseConfig, type Statement } from "./statements.ts";

export const vipEntriesOf = (instance: Statement): Statement[] =>
  entriesOf(instance, "virtual_ipaddress", "virtual_ipaddress_excluded");

const addressOptions = new Set([
  "dev",
  "scope",
  "label",
  "brd",
  "broadcast",
  "peer",
  "preferred_lft",
  "track_group",
]);

/** As in `ip address add`, options may come first, and an address without a prefix length is a single address. */
export function vipOf({ keyword, values }: Statement): Cidr | null {
  const words = [keyword, ...values];
  let at = 0;
  while (addressOptions.has(words[at] ?? "")) at += 2;
  const written = words[at] ?? "";
  const address = canonicalAddress(written);
  return address === null ? parseCidr(written) : { address, prefixLength: isIpv4(address) ? 32 : 128 };
}

/** The addresses that keepalived may add to a host with this configuration. */
export function configuredVips(file: ConfigFile, options: ReadOptions): string[] {
  const instances = findAll({ children: parseConfig(file, options).statements }, "vrrp_instance");
  return [...new Set(instances.flatMap(vipEntriesOf).flatMap((entry) => vipOf(entry)?.address ?? []))];
}
