/**
 * Firewalls that drop every datagram, answers too, on one host, on some and on all: who serves then, and what new connections notice, while
 * that changes and afterwards. First they leave loopback open, as firewalls do, and then they drop what comes there as well.
 * WLBS_PARTITIONS has the cluster's partition policy for the one and the other; without the second, loopback stays open.
 */
import type { WlbsPolicy } from "@bulkhead/core/wlbs";
import { isConverged } from "../reports.ts";
import { inside, sharedMs, timed } from "../tree.ts";
import { answers, beginProbing, check, endProbing, hold, takers } from "./clients.ts";
import {
  conclude,
  each,
  findingWithin,
  first,
  type Host,
  hosts,
  isCalm,
  policy,
  secrets,
  section,
  startAgent,
  whole,
} from "./scene.ts";
import { pinNeighbours } from "./wires.ts";

const [whileOpen = "serve", whileClosed] = (process.env["WLBS_PARTITIONS"] ?? "").split(
  " ",
) as WlbsPolicy["partition"][];
const policyOf = (partition: WlbsPolicy["partition"]): WlbsPolicy => ({
  ...policy,
  partition,
  rules: hosts.length > 8 ? policy.rules.slice(0, 1) : policy.rules,
  // Dozens of agents on one machine get a heartbeat as NLB has it.
  heartbeat: hosts.length > 8 ? { periodMs: 1_000, tolerance: 5 } : { periodMs: 125, tolerance: 4 },
});

const pause = (ms: number): Promise<void> => new Promise((resolve) => void setTimeout(resolve, ms));
/** Long enough for any takeover. */
const settledMs = hosts.length > 8 ? 20_000 : 5_000;
const last = hosts.slice(-1);
const allButLast = hosts.slice(0, -1);

const deafHosts = new Set<Host>();
const openLoopback = "iif lo accept;";

/** These drop datagrams from now on, and no others do. */
function deafen(wanted: readonly Host[], exception = ""): void {
  const rules = `${exception} meta l4proto udp drop`;
  for (const host of hosts) {
    const isWanted = wanted.includes(host);
    if (isWanted === deafHosts.has(host)) continue;
    inside(
      host.place,
      isWanted
        ? `nft 'table inet firewall { chain in { type filter hook input priority 0; ${rules}; }; }'`
        : "nft delete table inet firewall",
    );
    if (isWanted) deafHosts.add(host);
    else deafHosts.delete(host);
  }
}

const pausesOfHosts = (): number =>
  hosts.flatMap(({ log }) => log).filter(({ message }) => message.includes("stood still")).length;

/** Nothing is to change, so the seconds in which something would are enough. */
async function heardBelow(wanted: readonly Host[], triesLeft = 2): Promise<unknown> {
  const before = { deaf: [...deafHosts], pauses: pausesOfHosts() };
  const held = await hold("held", 80, 60);
  await beginProbing();
  const since = sharedMs();
  deafen(wanted, openLoopback);
  await pause(settledMs / 2);
  const during = await endProbing(since);
  // If the whole machine is paused, its hosts join again, with or without a firewall. Both clients and hosts must have noticed it.
  const wasPaused = during.stalledMs > 200 && pausesOfHosts() > before.pauses;
  if (wasPaused && triesLeft > 0) {
    process.stderr.write(`the machine was paused, so the step is repeated: ${JSON.stringify(during)}\n`);
    deafen(before.deaf, openLoopback);
    await pause(settledMs / 2);
    return heardBelow(wanted, triesLeft - 1);
  }
  return { during, takers: await takers(), held: await check("held"), of: held.length };
}

/** What clients notice of the change, and of what it leads to. */
async function changed(wanted: readonly Host[]): Promise<unknown> {
  const held = await hold("held", 80, 60);
  await beginProbing();
  await pause(500);
  const since = sharedMs();
  deafen(wanted);
  await pause(settledMs);
  const during = await endProbing(since);
  await beginProbing();
  const settledAt = sharedMs();
  await pause(settledMs / 2);
  const settled = await endProbing(settledAt);
  const findings = await Promise.all(wanted.map((host) => findingWithin(host, "deaf", since)));
  return { during, settled, takers: await takers(), findings, held: await check("held"), of: held.length };
}

async function whileLoopbackIsClosed(partition: WlbsPolicy["partition"]): Promise<void> {
  await section("another policy", async () => {
    const change = { verb: "apply", policy: whole(policyOf(partition)), secrets };
    await Promise.all(hosts.map(({ agent }) => agent.ask(change)));
    return { calmMs: await timed("a calm cluster", isCalm) };
  });
  await section("closed: first", () => changed([first]));
  await section("closed: all but one", () => changed(allButLast));
  await section("closed: all", () => changed(hosts));
  await section("closed: none", () => changed([]));
}

await section("boot", async () => {
  // As hardened hosts have it: a sender whom the routes do not lead back to through loopback is none there.
  each(hosts, "sysctl -qw net.ipv4.conf.all.rp_filter=1");
  if (hosts.length > 8) pinNeighbours(hosts.map(({ place }) => place));
  // Dozens of them at once would take each other the time to begin.
  const atOnce = hosts.length > 8 ? 2 : hosts.length;
  for (let count = atOnce; count <= hosts.length; count += atOnce) {
    const next = hosts.slice(count - atOnce, count);
    await Promise.all(next.map((host) => startAgent(host, { wlbs: policyOf(whileOpen) })));
    await timed(`${count} hosts to converge`, () => isConverged(hosts.slice(0, count)));
  }
  return { calmMs: await timed("a calm cluster", isCalm) };
});
await section("open: one", () => heardBelow([first]));
await section("open: all but one", () => heardBelow(allButLast));
await section("open: all", () => heardBelow(hosts));
await section("findings", () => Promise.all(hosts.map((host) => findingWithin(host, "beats-blocked"))));
await section("open: another", () => heardBelow(last));
await section("open: none", () => heardBelow([]));

if (whileClosed) await whileLoopbackIsClosed(whileClosed);
await section("answers", async () => answers());
conclude();
