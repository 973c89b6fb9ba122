/** Reads the addresses that depend on keepalived without belonging to a VRRP instance. */
import { canonicalAddress } from "../../fleet/index.ts";
import type { ReadOptions } from "./lines.ts";
import type { ConfigFile } from "./source.ts";
import { entriesOf, findAll, parseConfig } from "./statements.ts";
import { vipOf } from "./virtual-ips.ts";

/** Static addresses, and the addresses of virtual servers. A stopping keepalived removes both. */
export function otherAddresses(file: ConfigFile, options: ReadOptions): string[] {
  const root = { children: parseConfig(file, options).statements };
  const entries = entriesOf(root, "static_ipaddress", "virtual_server_group");
  const addresses = [
    ...entries.map((entry) => vipOf(entry)?.address),
    ...findAll(root, "virtual_server").map(({ values }) => canonicalAddress(values[0] ?? "")),
  ];
  return [...new Set(addresses.flatMap((address) => address ?? []))];
}
