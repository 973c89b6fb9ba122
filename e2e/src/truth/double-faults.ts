/** Two faults at once, after which the nodes cannot say what runs. The outside checks must settle the state before anything is healed. */
import { setTimeout as delay } from "node:timers/promises";
import { groupOwner, waitUntilOffline, webHosts } from "../fleet.ts";
import { lab, until } from "../system.ts";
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
    // The page needs the database, unlike the front tier's usual request.
    requests: service === "sql" ? { sql: "sql", http: "page" } : { http: "http" },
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
    steps.blame("witness-1", owner);
    return () => Promise.all([startWitness(), startOwner()]);
  }),
  double("witness-returns-first", "sql", async (steps) => {
    const owner = await ownerOf(steps, "sql");
    const [startWitness, startOwner] = await Promise.all([powerOff(["witness-1"]), powerOff([owner])]);
    steps.blame("witness-1", owner);
    return async () => {
      await startWitness();
      await until("sql to run again", () => groupOwner("sql"));
      await startOwner();
    };
  }),
  double("both-nodes", "sql", () => powerOff(pairNodes)),
  double("agents-then-firewall", "sql", async (steps) => {
    const owner = await ownerOf(steps, "sql");
    await systemctl(pairNodes, "stop", "bulkhead-agent");
    await blockPort([owner], 5432);
    return () => Promise.all([unblock([owner]), systemctl(pairNodes, "start", "bulkhead-agent")]);
  }),
  double("agents-return-first", "sql", async (steps) => {
    const owner = await ownerOf(steps, "sql");
    await systemctl(pairNodes, "stop", "bulkhead-agent");
    await blockPort([owner], 5432);
    return async () => {
      await systemctl(pairNodes, "start", "bulkhead-agent");
      await steps.hold();
      await steps.hold();
      await unblock([owner]);
    };
  }),
  double("all-hosts", "http", () => powerOff(webHosts)),
  double("host-then-nginx", "http", async () => {
    const [lost = "", ...others] = webHosts;
    const startHost = await powerOff([lost]);
    await shell(others, "systemctl stop nginx");
    return () => Promise.all([startHost(), shell(others, "systemctl start nginx")]);
  }),
];
