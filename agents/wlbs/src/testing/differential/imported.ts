/** Imports and plans a case's files, as an admin would. */
import { type NodePolicy, planFleet } from "@bulkhead/core/plan";
import { parseFleet } from "@bulkhead/spec";
import { importKeepalived } from "@bulkhead/spec/keepalived";
import { addressOf, type Case, type Difference, machineNames, type Name } from "./types.ts";

export interface Imported {
  policies: Record<string, NodePolicy>;
  warnsAbout(warning: Difference["warning"]): boolean;
}

export function importCase({ files, hasDefaultHeartbeat }: Case): Imported {
  const machines = machineNames.map((name, at) => ({
    name,
    cluster: null,
    addresses: [
      { interface: "eth0", address: addressOf(name), prefixLength: 24 },
      { interface: "eth0", address: `fd20::${at + 1}`, prefixLength: 64 },
    ],
  }));
  const { fleetFile, warnings } = importKeepalived({
    files: Object.entries(files).map(([host, text]) => ({ host, path: host, text, include: () => [] })),
    machines,
  });
  const heartbeat = hasDefaultHeartbeat ? "" : "    heartbeat: { periodMs: 250, tolerance: 10 }\n";
  const parsed = parseFleet(fleetFile + heartbeat);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const agent = {
    servicesSeen: [],
    agentVersion: "0.3.0",
    online: true,
  };
  const nodes = machines.map(({ name, addresses }) => ({ name, machineId: name, addresses, ...agent }));
  const { plan, refusals } = planFleet({ intent: parsed.intent, inventory: { nodes }, parent: null });
  if (plan === null) throw new Error(JSON.stringify(refusals));
  return {
    policies: plan.policies,
    warnsAbout: ([line, text]) =>
      warnings.some((warning) => {
        const [file, number] = warning.split(":");
        return warning.includes(text) && files[file as Name]?.split("\n")[Number(number) - 1]?.includes(line);
      }),
  };
}
