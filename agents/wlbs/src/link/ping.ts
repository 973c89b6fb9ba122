/** Pings a machine that has no agent. That needs a raw socket, so it runs outside the agent's sandbox. */
import { type Echoes, echoCount } from "@bulkhead/core/wlbs";
import type { HookLauncher } from "@bulkhead/runtime";

/** Empty if it doesn't answer, or `ping` is missing. Never rejects. */
export async function ping(launcher: HookLauncher, address: string): Promise<Echoes> {
  const pieces: string[] = [];
  const args = ["ping", "-n", "-c", String(echoCount), "-i", "0.01", "-W", "1", address];
  await launcher.run(
    {
      command: "/usr/bin/env",
      args,
      user: "root",
      group: null,
      timeoutMs: 5_000,
      environment: {},
      isProbe: true,
    },
    { signal: new AbortController().signal, onOutput: (piece) => void pieces.push(piece) },
  );
  return [
    ...new Set([...pieces.join("").matchAll(/icmp_seq=(\d+) ttl/g)].map(([, number]) => Number(number) - 1)),
  ];
}
