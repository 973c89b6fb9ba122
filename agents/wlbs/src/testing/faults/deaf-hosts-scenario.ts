/**
 * Firewalls that drop all UDP, including replies, on one, several or all hosts. Records which hosts serve and how new connections
 * are affected. The firewalls first leave loopback open, as real ones do, and then block it too. WLBS_PARTITIONS sets the partition
 * policy for each of these two phases; without a second value, the second phase is skipped.
 */
import { heartbeatPresets, type WlbsPolicy } from "@bulkhead/core/wlbs";
import { inside, monotonicNowMs, timed } from "../namespaces.ts";
import { isConverged } from "../reports.ts";
import { acceptCounts, answers, beginProbing, check, endProbing, hold } from "./clients.ts";
import {
  each,
  first,
  type Host,
  hosts,
  isHealthy,
  policy,
  printResultsAndExit,
  secrets,
  section,
  startAgent,
  toNodePolicy,
  waitForProblem,
} from "./fixture.ts";
import { pinNeighbors } from "./network.ts";

const [whileOpen = "serve", whileClosed] = (process.env["WLBS_PARTITIONS"] ?? "").split(
  " ",
) as WlbsPolicy["partition"][];
// The default, except that dozens of agents on one machine need NLB's slower heartbeat.
const heartbeat = heartbeatPresets[hosts.length > 8 ? "nlb" : "virtual"];
const policyOf = (partition: WlbsPolicy["partition"]): WlbsPolicy => ({
  ...policy,
  partition,
  rules: hosts.length > 8 ? policy.rules.slice(0, 1) : policy.rules,
  heartbeat,
});

const pause = (ms: number): Promise<void> => new Promise((resolve) => void setTimeout(resolve, ms));
/** Hosts that don't hear each other would lose connections well within this time. */
const watchMs = 3 * heartbeat.periodMs * heartbeat.tolerance;
/** Long enough for any takeover. */
const settledMs = 20_000;
const last = hosts.slice(-1);
const allButLast = hosts.slice(0, -1);

const deafHosts = new Set<Host>();
const openLoopback = "iif lo accept;";

/** Enables the firewall on exactly these hosts. */
function deafen(wanted: readonly Host[], exception = ""): void {
  const rules = `${exception} meta l4proto udp drop`;
  for (const host of hosts) {
    const isWanted = wanted.includes(host);
    if (isWanted === deafHosts.has(host)) continue;
    inside(
      host.namespace,
      isWanted
        ? `nft 'table inet firewall { chain in { type filter hook input priority 0; ${rules}; }; }'`
        : "nft delete table inet firewall",
    );
    if (isWanted) deafHosts.add(host);
    else deafHosts.delete(host);
  }
}

async function heardBelow(wanted: readonly Host[]): Promise<unknown> {
  const held = await hold("held", 80, 60);
  await beginProbing();
  const since = monotonicNowMs();
  deafen(wanted, openLoopback);
  await pause(watchMs);
  const during = await endProbing(since);
  return { during, takers: await acceptCounts(), held: await check("held"), of: held.length };
}

/** Measures how clients are affected during and after the change. */
async function changed(wanted: readonly Host[]): Promise<unknown> {
  const held = await hold("held", 80, 60);
  await beginProbing();
  await pause(500);
  const since = monotonicNowMs();
  deafen(wanted);
  await pause(settledMs);
  const during = await endProbing(since);
  await beginProbing();
  const settledAt = monotonicNowMs();
  await pause(watchMs);
  const settled = await endProbing(settledAt);
  const findings = await Promise.all(wanted.map((host) => waitForProblem(host, "deaf", since)));
  return {
    during,
    settled,
    takers: await acceptCounts(),
    findings,
    held: await check("held"),
    of: held.length,
  };
}

async function whileLoopbackIsClosed(partition: WlbsPolicy["partition"]): Promise<void> {
  await section("another policy", async () => {
    const change = { verb: "apply", policy: toNodePolicy(policyOf(partition)), secrets };
    await Promise.all(hosts.map(({ agent }) => agent.ask(change)));
    return { calmMs: await timed("a healthy cluster", isHealthy) };
  });
  await section("closed: first", () => changed([first]));
  await section("closed: all but one", () => changed(allButLast));
  await section("closed: all", () => changed(hosts));
  await section("closed: none", () => changed([]));
}

await section("boot", async () => {
  // Strict reverse path filtering, as on hardened hosts: loopback drops packets whose source is not routed through it.
  each(hosts, "sysctl -qw net.ipv4.conf.all.rp_filter=1");
  if (hosts.length > 8) pinNeighbors(hosts.map(({ namespace }) => namespace));
  // Starting dozens of agents at once would starve them of CPU time.
  const atOnce = hosts.length > 8 ? 2 : hosts.length;
  for (let count = atOnce; count <= hosts.length; count += atOnce) {
    const next = hosts.slice(count - atOnce, count);
    await Promise.all(next.map((host) => startAgent(host, { wlbs: policyOf(whileOpen) })));
    await timed(`${count} hosts to converge`, () => isConverged(hosts.slice(0, count)));
  }
  return { calmMs: await timed("a healthy cluster", isHealthy) };
});
await section("open: one", () => heardBelow([first]));
await section("open: all but one", () => heardBelow(allButLast));
await section("open: all", () => heardBelow(hosts));
await section("findings", () => Promise.all(hosts.map((host) => waitForProblem(host, "beats-blocked"))));
await section("open: another", () => heardBelow(last));
await section("open: none", () => heardBelow([]));

if (whileClosed) await whileLoopbackIsClosed(whileClosed);
await section("answers", async () => answers());
printResultsAndExit();
