/** Faults between clients and servers, which the lab tests and `npm run bench:truth` share. */
import { query, until } from "../system.ts";
import { shell } from "./scenarios.ts";

/** Adds one nftables rule to the nodes. `hook` is `input`, `output` or `forward`. */
export const filter = (nodes: string[], hook: string, rule: string): Promise<void> =>
  shell(
    nodes,
    `nft 'add table inet fault; add chain inet fault ${hook} { type filter hook ${hook} priority 0; }; add rule inet fault ${hook} ${rule}'`,
  );

/** The node's own checks still pass. */
export const blockPort = (nodes: string[], port: number): Promise<void> =>
  filter(nodes, "input", `iifname != "lo" tcp dport ${port} drop`);

export const unblock = (nodes: string[]): Promise<void> =>
  shell(nodes, "nft 'add table inet fault; delete table inet fault'");

interface Attempt {
  observer: string;
  outcome: string;
}

const outsideAttempts = (service: string): Promise<Attempt[]> => query("history.outsideChecks", { service });

/** A failure counts only on a path that has worked. */
export function waitUntilChecked(id: string): Promise<unknown> {
  return until(`${id} to pass its outside checks`, async () => {
    const { services } = await query<{ services: { id: string; outside?: { state: string } }[] }>(
      "fleet.snapshot",
    );
    const { outside } = services.find((service) => service.id === id) ?? {};
    const observers = new Set(
      (await outsideAttempts(id))
        .filter(({ outcome }) => outcome === "passed")
        .map(({ observer }) => observer),
    );
    if (outside?.state !== "passing" || observers.size < 2) throw new Error(JSON.stringify(outside));
    return true;
  });
}
