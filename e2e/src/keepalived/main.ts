/** Compares how long a client waits in a switch, in a switch back, and when keepalived itself hands over. */
import { until } from "../system.ts";
import {
  importAndDeploy,
  keepalivedServes,
  master,
  reach,
  removeCluster,
  runKeepalived,
  sh,
  succeed,
  underTraffic,
  untilReported,
} from "./steps.ts";

const rounds = 3;
const goalMs = 1_000;

const changes: Record<string, () => Promise<unknown>> = {
  switch: () => succeed("wlbs", "switch", "web", "--yes"),
  "switch back": () => succeed("wlbs", "switch-back", "web", "--yes"),
  "keepalived stops on its master": () => sh(master, "systemctl stop keepalived"),
};

await removeCluster();
await runKeepalived();
await importAndDeploy((file) => until("a plan", () => succeed("plan", "-f", file, "--only", "web")));
const waits = new Map(Object.keys(changes).map((name) => [name, [] as number[]]));
for (let round = 0; round < rounds; round += 1) {
  for (const [name, change] of Object.entries(changes)) {
    if (name !== "switch back") await reach(keepalivedServes);
    await untilReported(name === "switch back" ? ["replaced", "replaced"] : ["master", "backup"]);
    waits.get(name)?.push((await underTraffic(change)).longestWaitMs);
  }
  await sh(master, "systemctl start keepalived");
}

const medians = [...waits.values()].map((all) => all.toSorted((a, b) => a - b)[(rounds - 1) / 2] ?? 0);
const [there = 0, back = 0, baseline = 1] = medians;
console.log(`Longest wait of a client, median of ${rounds}. The goal is less than ${goalMs} ms.`);
for (const [index, name] of [...waits.keys()].entries()) {
  const ms = medians[index] ?? 0;
  console.log(`${String(ms).padStart(6)} ms  ${(ms / baseline).toFixed(2)} x  ${name}`);
}
process.exitCode = Math.max(there, back) < goalMs ? 0 : 1;
