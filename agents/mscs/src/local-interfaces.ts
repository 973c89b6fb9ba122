/** Resolves the interface for each group address from this machine's network interfaces. */
import { networkInterfaces } from "node:os";
import { type MscsPolicy, withLocalInterfaces } from "@bulkhead/core/mscs";

export function resolveLocalInterfaces(policy: MscsPolicy): MscsPolicy {
  const own = Object.entries(networkInterfaces()).flatMap(([name, rows]) =>
    (rows ?? []).map(({ address }) => ({ interface: name, address })),
  );
  return withLocalInterfaces(policy, own);
}
