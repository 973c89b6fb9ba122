/** Reads how long the running Corosync waits for a link's pings, which can differ from what its file implies. */
import type { Execute } from "@bulkhead/runtime/machine";

const limitMs = 5_000;

/** In ms, by link number. It can include removed links, and is empty if Corosync is not responding. */
export async function readPingTimeouts(run: Execute): Promise<Map<number, number>> {
  const done = await run("corosync-cmapctl", ["runtime.config.totem.interface."], {
    timeoutMs: limitMs,
  }).catch(() => null);
  const rows = done?.stdout.matchAll(/\.(\d+)\.knet_ping_timeout \(u32\) = (\d+)$/gm) ?? [];
  return new Map([...rows].map(([, link, ms]) => [Number(link), Number(ms)]));
}
