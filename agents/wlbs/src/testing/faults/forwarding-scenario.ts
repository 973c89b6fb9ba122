/** Direct mode: the front host must forward the other hosts' clients, whatever its own part in their rule is. */
import { sampleRule } from "@bulkhead/core/wlbs/testing/sample";
import { monotonicNowMs, until } from "../namespaces.ts";
import { statusOf } from "../reports.ts";
import { acceptCounts, answers, beginProbing, check, endProbing, hold } from "./clients.ts";
import {
  first,
  type Host,
  hosts,
  isFullyConverged,
  isHealthy,
  policy,
  printResultsAndExit,
  second,
  section,
  startAgent,
  third,
} from "./fixture.ts";

const priorities = [2, 3, 1].map((hostId, index) => ({ hostId, priority: index + 1 }));
const rules = [
  sampleRule(3, { name: "web" }),
  sampleRule(3, { name: "shop", startPort: 8080, endPort: 8080, affinity: "single", affinityTimeoutMin: 10 }),
  sampleRule(3, { name: "admin", startPort: 9000, endPort: 9000, mode: "single", priorities }),
];
const pause = (ms: number): Promise<void> => new Promise((resolve) => void setTimeout(resolve, ms));

/** Sends a command for the rule on `port`, and waits until the buckets have moved. */
async function command(host: Host, verb: string, port: number): Promise<void> {
  const before = statusOf(host)?.epoch;
  await host.agent.ask({ verb: `wlbs.${verb}`, args: { target: `all:${port}` } });
  await until("the next epoch", () => statusOf(host)?.epoch !== before && isFullyConverged());
}

/** Counts the new connections that get no answer from now on, and lists the hosts that serve the port. */
async function observe(port: number): Promise<{ lost: number; servers: string[] }> {
  await beginProbing(port);
  await pause(1_500);
  const { lost } = await endProbing(monotonicNowMs());
  return { lost, servers: lost > 0 ? [] : Object.keys(await acceptCounts(port)).sort() };
}

await Promise.all(hosts.map((host) => startAgent(host, { wlbs: { ...policy, rules } })));
await until("a healthy cluster", isHealthy);

await section("a rule moves between other hosts", async () => {
  await command(second, "disable", 9000);
  return observe(9000);
});
await section("disabled on the front host", async () => {
  await command(first, "disable", 80);
  await hold("others", 80, 60);
  return { ...(await observe(80)), held: await check("others") };
});
await section("remembered by another host", async () => {
  await command(first, "drain", 8080);
  await command(third, "drain", 8080);
  await acceptCounts(8080);
  // Host 2 keeps its clients, although half of their buckets move to host 3.
  await command(third, "enable", 8080);
  return observe(8080);
});
await section("answers", async () => answers());
printResultsAndExit();
