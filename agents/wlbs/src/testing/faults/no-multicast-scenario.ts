/**
 * One cluster in direct mode: takeovers with multicast heartbeats, a change of the transport under traffic, and then a cold start
 * and the same takeovers on a bridge that drops all multicast.
 */
import type { WlbsPolicy } from "@bulkhead/core/wlbs";
import { monotonicNowMs, sh, start, timed, until } from "../namespaces.ts";
import { statusOf } from "../reports.ts";
import { scenarioPolicy, vip } from "../scenario-policy.ts";
import { answers, takenOver } from "./clients.ts";
import {
  clientNamespace,
  file,
  first,
  type Host,
  hosts,
  isBalanced,
  isHealthy,
  killAgent,
  printResultsAndExit,
  secrets,
  section,
  sources4,
  startAgent,
  toNodePolicy,
  waitForProblem,
} from "./fixture.ts";

const settings = { mode: "direct", clusterMac: null, heartbeat: { periodMs: 125, tolerance: 4 } } as const;
const overMulticast = scenarioPolicy(hosts.length, settings);
const overUnicast: WlbsPolicy = { ...overMulticast, heartbeatTransport: "unicast" };
const client = start(clientNamespace, [file("../client-program.ts"), vip, sources4.join(",")]);
const pause = (ms: number): Promise<void> => new Promise((resolve) => void setTimeout(resolve, ms));
const apply = ({ agent }: Host, policy: WlbsPolicy) =>
  agent.ask({ verb: "apply", policy: toNodePolicy(policy), secrets });

/** Opens new connections during `change`, and returns when they were attempted. */
async function probesDuring(change: () => Promise<unknown>): Promise<Record<"lost" | "served", number[]>> {
  await client.ask({ verb: "probe", port: 80 });
  await change();
  const probes = (await client.ask({ verb: "stop-probing" }))["probes"] as {
    at: number;
    host: string | null;
  }[];
  const times = (isLost: boolean) => probes.flatMap(({ at, host }) => ((host === null) === isLost ? at : []));
  return { lost: times(true), served: times(false) };
}

const lostDuring = async (change: () => Promise<unknown>): Promise<number[]> =>
  (await probesDuring(change)).lost;

let lostAfterReturn = 0;

/** In ms. The bounds are far apart if a busy machine delayed the command or the client. */
interface Outage {
  atLeast: number;
  atMost: number;
}

/** Unplugs the front host five times, and returns how long clients were not served. */
async function takeovers(dropsMulticast: boolean): Promise<Outage[]> {
  const outages: Outage[] = [];
  for (let round = 0; round < 5; round += 1) {
    const cut = { before: 0, after: 0 };
    const { lost, served } = await probesDuring(async () => {
      cut.before = monotonicNowMs();
      sh(`ip link set ${first.name} nomaster`);
      cut.after = monotonicNowMs();
      await takenOver(hosts.slice(1), cut.after);
      await pause(500);
    });
    const lastLost = Math.max(cut.after, ...lost);
    const servedAgain = Math.min(monotonicNowMs(), ...served.filter((at) => at > lastLost));
    outages.push({ atLeast: Math.round(lastLost - cut.after), atMost: Math.round(servedAgain - cut.before) });
    sh(`ip link set ${first.name} down; ip link set ${first.name} master br0`);
    floodMulticast(!dropsMulticast);
    sh(`ip link set ${first.name} up`);
    await until("the host to return", isBalanced);
    await pause(1_200);
    // The front host is still draining the buckets that it took while it was alone.
    lostAfterReturn += (await lostDuring(() => pause(500))).length;
  }
  return outages;
}

/** Broadcasts, and so ARP, still pass. */
function floodMulticast(isOn: boolean): void {
  for (const { name } of [...hosts, clientNamespace])
    sh(`bridge link set dev ${name} mcast_flood ${isOn ? "on" : "off"}`);
}

await section("multicast", async () => {
  await Promise.all(hosts.map((host) => startAgent(host, { wlbs: overMulticast })));
  await until("a healthy cluster", isHealthy);
  return takeovers(false);
});
await section("dropped", async () => {
  floodMulticast(false);
  return (await waitForProblem(first, "beats-blocked")).text;
});
await section("change", async () => {
  const lost = await lostDuring(async () => {
    for (const host of hosts) {
      await apply(host, overUnicast);
      await pause(1_000);
    }
    await until("a healthy cluster", isHealthy);
  });
  return { lost: lost.length };
});
await section("cold start", async () => {
  await Promise.all(hosts.map(killAgent));
  await Promise.all(hosts.map((host) => startAgent(host, { wlbs: overUnicast })));
  return timed("a healthy cluster", isHealthy);
});
await section("unicast", () => takeovers(true));
// Datagrams that wait for ARP must not hold up those to the live hosts.
await section("absent peers", async () => {
  const full = scenarioPolicy(32, { ...settings, heartbeatTransport: "unicast" });
  await Promise.all(hosts.map((host) => apply(host, full)));
  await until("the policy", () => isBalanced() && hosts.every((host) => statusOf(host)?.cause === null));
  for (const host of hosts) host.log = [];
  const lost = await lostDuring(() => pause(8_000));
  // A stall shows that the machine was overloaded, not the sockets.
  return {
    lost: lost.length,
    stalls: hosts.flatMap(({ log }) => log).filter(({ message }) => message.includes("stalled")),
  };
});
// The front host keeps its open connections in buckets that it has given away, whose new connections go to their owners.
await section("front drains", async () => {
  const others = hosts.slice(1);
  await Promise.all(others.map(killAgent));
  await until("the front host to serve alone", () => statusOf(first)?.members.length === 1);
  await pause(1_000);
  await client.ask({ verb: "hold", name: "front", port: 80, count: 600 });
  const full = scenarioPolicy(32, { ...settings, heartbeatTransport: "unicast" });
  await Promise.all(others.map((host) => startAgent(host, { wlbs: full })));
  await until("the others to join", isBalanced);
  const lost = await lostDuring(() => pause(3_000));
  return { lost: lost.length, held: await client.ask({ verb: "check", name: "front" }) };
});
await section("returns", async () => ({ lost: lostAfterReturn }));
await section("answers", async () => answers());
printResultsAndExit();
