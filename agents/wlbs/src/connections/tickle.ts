/** Makes clients send a packet, with the program that a pair's gate uses. That needs a raw socket, so it runs outside the agent's sandbox. */
import { fileURLToPath } from "node:url";
import type { Connection } from "@bulkhead/core/wlbs";
import { execute, executeOk, unsandboxed } from "@bulkhead/runtime";

const program = fileURLToPath(
  new URL(import.meta.url.endsWith(".ts") ? "../../../mscs/ocf/.tickle" : "./ocf/.tickle", import.meta.url),
);

export async function tickle(connections: readonly Connection[]): Promise<void> {
  const runs = [...Map.groupBy(connections, ({ vip }) => vip)].map(([vip, own]) => {
    const stdin = own.map(({ localPort, address, port }) => `${localPort}/${address}:${port}\n`).join("");
    return executeOk(unsandboxed(execute), ["python3", "-I", program, vip], { stdin });
  });
  await Promise.all(runs);
}
