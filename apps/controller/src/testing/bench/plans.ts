/** Measures the time to check and plan large fleets, without a database. */
import { performance } from "node:perf_hooks";
import { type Inventory, planFleet } from "@bulkhead/core/plan";
import { parseFleet } from "@bulkhead/spec";
import { planHash } from "../../features/deployments/planning/make-plan.ts";
import { clustersOf, fleetText, type Machine } from "./fleet.ts";

const rounds = 5;

function inventoryOf(machines: readonly Machine[]): Inventory {
  return {
    nodes: machines.map(({ name, address }) => ({
      name,
      machineId: `machine-${name}`,
      addresses: [{ interface: "eth0", address, prefixLength: 24 }],
      servicesSeen: [],
      agentVersion: "0.1.0",
      online: true,
    })),
  };
}

/** Returns each round's duration in seconds. The second plan builds on the first and changes nothing. */
function planned(text: string, machines: readonly Machine[]): number[] {
  const parsed = parseFleet(text);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems[0]));
  const plan = (parent: Parameters<typeof planFleet>[0]["parent"]) => {
    // Parsed again for each plan, as in the controller.
    const report = planFleet({
      intent: structuredClone(parsed.intent),
      inventory: inventoryOf(machines),
      parent,
    });
    if (!report.plan) throw new Error(report.refusals[0]?.message);
    return { hash: planHash(report.plan), plan: report.plan };
  };
  const first = plan(null);
  return Array.from({ length: rounds }, () => {
    const begin = performance.now();
    plan(first);
    return (performance.now() - begin) / 1_000;
  });
}

export function planHosts(hosts: number): number[] {
  return planned(
    fleetText(hosts, { affinity: "none" }),
    clustersOf(hosts).flatMap((cluster) => cluster.hosts),
  );
}

export function planPairs(pairs: number): number[] {
  const names = Array.from({ length: pairs }, (_, pair) => ({
    name: `data-${pair + 1}`,
    net: `10.${100 + (pair >> 8)}.${pair & 255}`,
  }));
  const machines = names.flatMap(({ name, net }) =>
    ["a", "b", "w"].map((part, index) => ({ name: `${name}-${part}`, address: `${net}.${index + 1}` })),
  );
  const texts = names.map(
    ({ name, net }) => `  ${name}:
    nodes: [${name}-a, ${name}-b]
    witness: ${name}-w
    fencing: { agent: fence_test, nodes: { ${name}-a: { plug: a }, ${name}-b: { plug: b } } }
    groups:
      sql:
        resources:
          disk: { type: filesystem, device: /dev/sdb1, mount: /srv/sql, fs: ext4 }
          ip: { type: ipAddress, address: ${net}.50/24 }
          db: { type: postgresql, dataDir: /srv/sql/data, dependsOn: [disk, ip] }
`,
  );
  return planned(`version: 1\nwlbs: {}\nmscs:\n${texts.join("")}`, machines);
}
