/** Lists the other machines on an interface's link. */
import { runTool } from "../tool.ts";

export interface Neighbors {
  gateways: string[];
  /** The machines that the kernel has had an answer or a request from. */
  heard: string[];
}

/** Null if `ip` fails, for example because the interface does not exist. */
export async function readNeighbors(device: string): Promise<Neighbors | null> {
  const list = (table: string) => runTool("ip", [table, "show", "dev", device]).catch(() => null);
  const [routes, neighbors] = await Promise.all([list("route"), list("neigh")]);
  if (routes?.code !== 0 || neighbors?.code !== 0) return null;
  const addresses = (text: string, form: RegExp): string[] => [
    ...new Set([...text.matchAll(form)].map(([, address = ""]) => address)),
  ];
  return {
    gateways: addresses(routes.stdout, / via ([\d.]+) /g),
    heard: ["REACHABLE", "STALE|DELAY|PROBE"].flatMap((state) =>
      addresses(neighbors.stdout, new RegExp(`^(\\S+) lladdr .*(?:${state})`, "gm")),
    ),
  };
}

/** Static entries stay, and the kernel asks for the others again when it needs them. Never rejects. */
export async function forgetNeighbors(device: string): Promise<void> {
  await runTool("ip", ["neigh", "flush", "dev", device]).catch(() => null);
}
