/** Two faults at once, after which the nodes cannot say what runs. The outside checks must settle the state before anything is healed. */
import { setTimeout as delay } from "node:timers/promises";
import { waitUntilOffline, webHosts } from "../fleet.ts";
import { lab } from "../system.ts";
import { blockPort, unblock, waitUntilChecked } from "./path-faults.ts";
import { ownerOf, type Scenario, type Steps, shell, systemctl } from "./scenarios.ts";

/** Longer than the 15 s after which an outage must be shown as down. */
const holdMs = 25_000;
const pairNodes = ["db-1", "db-2"];

/** `inject` resolves to the function that heals both faults. */
function double(
  name: string,
  service: "http" | "sql",
  inject: (steps: Steps) => Promise<() => Promise<unknown>>,
): Scenario {
  return {
    name,
    kind: "double",
    tier: service === "sql" ? "back" : "front",
    isSlow: true,
    requests: { [service]: service },
    prepare: async () => void (await waitUntilChecked(service === "sql" ? "data/sql" : "web/http")),
    async run(steps) {
      const heal = await inject(steps);
      await delay(holdMs);
      steps.beginHealing();
      await heal();
    },
  };
}

async function powerOff(nodes: string[]): Promise<() => Promise<unknown>> {
  await Promise.all(nodes.map((node) => lab({ verb: "kill", node })));
  return () => Promise.all(nodes.map((node) => lab({ verb: "heal", node })));
}

export const doubleFaults: readonly Scenario[] = [
  double("witness-then-owner", "sql", async (steps) => {
    const owner = await ownerOf(steps, "sql");
    const startWitness = await powerOff(["witness-1"]);
    await waitUntilOffline("witness-1");
    const startOwner = await powerOff([owner]);
    return () => Promise.all([startWitness(), startOwner()]);
  }),
  double("both-nodes", "sql", () => powerOff(pairNodes)),
  double("agents-then-firewall", "sql", async (steps) => {
    const owner = await ownerOf(steps, "sql");
    await systemctl(pairNodes, "stop", "bulkhead-agent");
    await blockPort([owner], 5432);
    return () => Promise.all([unblock([owner]), systemctl(pairNodes, "start", "bulkhead-agent")]);
  }),
  double("all-hosts", "http", () => powerOff(webHosts)),
  double("host-then-nginx", "http", async () => {
    const [lost = "", ...others] = webHosts;
    const startHost = await powerOff([lost]);
    await shell(others, "systemctl stop nginx");
    return () => Promise.all([startHost(), shell(others, "systemctl start nginx")]);
  }),
];
