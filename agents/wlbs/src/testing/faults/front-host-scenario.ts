/** Direct mode with unicast heartbeats: what clients see while the forwarding host leaves, fails and returns. */
import { setTimeout as delay } from "node:timers/promises";
import type { WlbsPolicy } from "@bulkhead/core/wlbs";
import { inside, monotonicNowMs, sh, timed, until } from "../namespaces.ts";
import { statusOf } from "../reports.ts";
import { vip } from "../scenario-policy.ts";
import { answers, beginTraffic, broken, check, drop, endTraffic, hold, takenOver } from "./clients.ts";
import {
  clientNamespace,
  first,
  type Host,
  hosts,
  isBalanced,
  killAgent,
  policy,
  printResultsAndExit,
  section,
  startAgent,
  vip6,
} from "./fixture.ts";
import { macOf } from "./network.ts";

const wlbs: WlbsPolicy = {
  ...policy,
  heartbeatTransport: "unicast",
  rules: policy.rules.map((rule) => (rule.name === "shop" ? { ...rule, drainIdleS: 10 } : rule)),
};
const others = hosts.slice(1);
const othersServe = (): Promise<number> => takenOver(others, monotonicNowMs());
const allServe = (): Promise<unknown> => until("all hosts to serve", isBalanced);
const hasStopped = (): Promise<unknown> => until("the stop", () => statusOf(first)?.state === "stopped");
const command = (verb: string): Promise<unknown> => first.agent.ask({ verb: `wlbs.${verb}` });
const neighbors = (): string[] =>
  [vip, vip6].map((one) => inside(clientNamespace, `ip neigh show to ${one}`));
const isAddressed = (host: Host): boolean =>
  neighbors().every((line) => line.includes(macOf(host.namespace)));

async function countBroken(): Promise<number> {
  const { of, same } = await check("held");
  return of - same;
}

/** Keeps the held connections busy and opens new ones throughout `change`. */
async function underTraffic(change: () => Promise<unknown>): Promise<{ broken: number; failed: number }> {
  await beginTraffic("held");
  await change();
  return { failed: await endTraffic(), broken: await countBroken() };
}

await Promise.all(hosts.map((host) => startAgent(host, { wlbs })));
await allServe();
await hold("held", 80, 60);

await section("firewall reload", () =>
  underTraffic(async () => {
    inside(first.namespace, "nft flush ruleset");
    await until("the repair", () => first.log.some(({ message }) => message.includes("restored")));
  }),
);
await section("agent restart", () =>
  underTraffic(async () => {
    await killAgent(first);
    await startAgent(first, { wlbs });
    await allServe();
  }),
);
await section("drain", () => underTraffic(() => command("drainstop").then(othersServe)));
await section("stop and start", async () => {
  await drop("held", first.name);
  return underTraffic(async () => {
    await hasStopped();
    await command("start");
    await allServe();
  });
});
// The client has learned another host's MAC, while the first one never stopped being a forwarding host.
await section("split", async () => {
  const last = hosts.at(-1) as Host;
  const isolate = (state: string): void =>
    void sh(hosts.map(({ name }) => `bridge link set dev ${name} isolated ${state}`).join("; "));
  isolate("on");
  await until("the split", () => hosts.every((host) => statusOf(host)?.isDefaultHost));
  for (const one of [vip, vip6])
    inside(clientNamespace, `ip neigh replace ${one} dev eth0 lladdr ${macOf(last.namespace)} nud reachable`);
  isolate("off");
  await allServe();
  await until("an announcement", () => isAddressed(first));
  return { broken: await countBroken() };
});
await section("loss", async () => {
  // Some of these are in buckets that the lost host owns, because they were opened while it was stopped.
  await command("stop");
  await othersServe();
  await hasStopped();
  await drop("held");
  await hold("held", 80, 60);
  await command("start");
  await allServe();
  sh(`ip link set ${first.name} down`);
  await killAgent(first);
  return check("held");
});
await section("answers", async () => answers());
await section("idle streams", async () => {
  sh(`ip link set ${first.name} up`);
  await startAgent(first, { wlbs });
  await allServe();
  await drop("held");
  const quiet = (await hold("quiet", 8080, 32)).filter(({ host }) => host === first.name).length;
  await hold("held", 8080, 32);
  await hold("unlimited", 80, 32);
  const busy = await underTraffic(async () => {
    await command("drainstop");
    await until("the resets", async () => (await broken("quiet"))[first.name] === quiet);
  });
  const [rest, unlimited] = [await check("quiet"), await check("unlimited")];
  for (const name of ["quiet", "held", "unlimited"]) await drop(name);
  await hasStopped();
  await command("start");
  return {
    hasQuiet: quiet > 0,
    busy,
    othersBroken: rest.of - quiet - rest.same + unlimited.of - unlimited.same,
  };
});
await section("idle clients", async () => {
  await allServe();
  const held = await hold("idle", 80, 120);
  const lost = held.filter(({ host }) => host === first.name).length;
  await until("the count", () => statusOf(first)?.openConnections === lost);
  // Only connections of this age are promised.
  await delay(5_000);
  sh(`ip link set ${first.name} down`);
  await killAgent(first);
  await othersServe();
  const resetMs = await timed("the resets", async () => (await broken("idle"))[first.name] === lost);
  const { same, of } = await check("idle");
  return { hasLost: lost > 0, resetMs, othersBroken: of - lost - same };
});
printResultsAndExit();
