/** This machine's network interfaces, and the one for each group address. */
import { networkInterfaces } from "node:os";
import { type MscsPolicy, withLocalInterfaces } from "@bulkhead/core/mscs";

/** One round of the tracker needs them several times, and each reading makes the kernel list every interface. */
const sharedMs = 20;
let last: { atMs: number; interfaces: ReturnType<typeof networkInterfaces> } | null = null;

/** Node.js lists only interfaces that are up and have a carrier. */
export function localInterfaces(): ReturnType<typeof networkInterfaces> {
  const atMs = performance.now();
  if (last === null || atMs - last.atMs > sharedMs) last = { atMs, interfaces: networkInterfaces() };
  return last.interfaces;
}

export function resolveLocalInterfaces(policy: MscsPolicy): MscsPolicy {
  const own = Object.entries(localInterfaces()).flatMap(([name, rows]) =>
    (rows ?? []).map(({ address }) => ({ interface: name, address })),
  );
  return withLocalInterfaces(policy, own);
}
