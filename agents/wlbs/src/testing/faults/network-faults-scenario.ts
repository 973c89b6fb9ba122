/**
 * Faults on the network segment: foreign machines, wrong keys, wrong clocks, a filtering switch and a partition. Each must be
 * reported within seconds, and must not affect anything else.
 */

import type { WlbsPolicy, WlbsStatus } from "@bulkhead/core/wlbs";
import { inside, monotonicNowMs, sh, timed, until } from "../namespaces.ts";
import { isConverged, statusOf } from "../reports.ts";
import { vip } from "../scenario-policy.ts";
import { acceptCounts, answers, check, hold, ignoringPrompts } from "./clients.ts";
import {
  addHost,
  currentProblems,
  findProblem,
  first,
  forgedSecrets,
  hosts,
  isBalanced,
  isHealthy,
  killAgent,
  policy,
  printResultsAndExit,
  second,
  section,
  startAgent,
  third,
  unknownKeySecrets,
  vip6,
  waitForProblem,
} from "./fixture.ts";
import { addNamespace } from "./network.ts";

const waitUntilHealthy = (): Promise<number> => timed("a healthy cluster", isHealthy);
/** Waits until no host reports this kind of problem. */
const over = (kind: string): Promise<number> =>
  timed(`${kind} to clear`, () => hosts.every((host) => findProblem(host, kind) === undefined));

const foreignHost = await addHost("host-4", 4);
const intruder = await addNamespace("intruder", 66);

await section("boot", async () => {
  const codes = await Promise.all(hosts.map((host) => startAgent(host)));
  return { codes, calmMs: await waitUntilHealthy() };
});

// Start this first because it takes longest: receivers remember a probe frame for ten seconds.
const filteredAt = monotonicNowMs();
sh(
  "nft 'table bridge filter { chain in { type filter hook prerouting priority 0; iifname host-3 ether daddr 03:bf:0a:09:00:64 drop; }; }'",
);

const isMember = ({ members }: WlbsStatus, node: string): boolean =>
  members.some((member) => member.node === node && member.isMember);

/** Starts a fourth host with this policy and these keys, and collects the problems that both sides report. */
async function admitIntruder(how: {
  policy: WlbsPolicy;
  secrets?: typeof unknownKeySecrets;
  kind: string;
}): Promise<unknown> {
  const held = await hold("held", 80, 60);
  await startAgent(foreignHost, { wlbs: how.policy, ...(how.secrets ? { given: how.secrets } : {}) });
  const findings = await Promise.all([first, second].map((host) => waitForProblem(host, how.kind)));
  await until("the host to report the problem", () => currentProblems(foreignHost).length > 0);
  const own = statusOf(foreignHost)?.findings;
  const isAdmitted = hosts.some(({ history }) => history.some(({ status }) => isMember(status, "host-4")));
  await foreignHost.agent.ask({ verb: "release" });
  return { finding: findings[0], own, isAdmitted, held: await check("held"), of: held.length };
}

/** The fourth host's policy: the same cluster, with a new host ID or a duplicate one. */
function policyOfFour(hostId: number): WlbsPolicy {
  const others = policy.hosts.filter((host) => host.hostId !== hostId);
  const row = {
    ...(policy.hosts[0] as WlbsPolicy["hosts"][number]),
    node: "host-4",
    hostId,
    dedicatedIp: "10.9.0.4",
  };
  return { ...policy, hosts: [...others, row].toSorted((a, b) => a.hostId - b.hostId) };
}

await section("duplicate host id", () =>
  admitIntruder({ policy: policyOfFour(2), kind: "duplicate-host-id" }),
);
await section("forged", () =>
  admitIntruder({ policy: policyOfFour(4), secrets: forgedSecrets, kind: "forged-beats" }),
);
await section("unknown key", () =>
  admitIntruder({ policy: policyOfFour(4), secrets: unknownKeySecrets, kind: "wrong-key" }),
);

await section("filtered", async () => {
  const findings = await Promise.all(
    [first, second].map((host) => waitForProblem(host, "cluster-mac-blocked", filteredAt)),
  );
  const onThird = findProblem(third, "cluster-mac-blocked") ?? null;
  sh("nft delete table bridge filter");
  return { findings, onThird };
});

await section("duplicate vip", async () => {
  const since = monotonicNowMs();
  inside(intruder, `ip addr add ${vip}/32 dev eth0; ip addr add ${vip6}/128 dev eth0 nodad`);
  const found = await waitForProblem(first, "duplicate-vip", since);
  await until(
    "both addresses",
    () => (statusOf(first)?.findings ?? []).filter(({ kind }) => kind === "duplicate-vip").length === 2,
  );
  const bothMs = Math.round(monotonicNowMs() - since);
  inside(intruder, `ip addr del ${vip}/32 dev eth0; ip addr del ${vip6}/128 dev eth0`);
  return { found, bothMs };
});

async function splitAndMerge(): Promise<unknown> {
  const held = await hold("held", 80, 60);
  sh("ip link add br1 type bridge mcast_snooping 0; ip link set br1 up; ip link set host-3 master br1");
  const apart = (): boolean => isConverged([first, second], 2) && isConverged([third], 1);
  const apartMs = await timed("two clusters", apart);
  const since = monotonicNowMs();
  sh("ip link set host-3 master br0");
  const sides = await Promise.all(
    [first, third].map((host) => waitForProblem(host, "two-coordinators", since)),
  );
  return {
    apartMs,
    sides,
    wholeMs: await timed("one cluster", isBalanced),
    held: await check("held"),
    of: held.length,
  };
}

await section("split", () => ignoringPrompts(splitAndMerge));

/** A typical firewalld, ufw or nftables setup: allows the services and replies, and drops everything else. */
const firewall =
  "table inet firewall { chain in { type filter hook input priority 0; policy drop; iif lo accept; ct state established,related accept; meta l4proto { icmp, ipv6-icmp } accept; tcp dport { 80, 8080, 9000 } accept; udp dport 5300-5309 accept; }; }";

/** Blocks the heartbeat port, even for replies. */
const closedPort =
  "table inet firewall { chain in { type filter hook input priority -1; udp dport 7719 drop; }; }";

/** Drops all UDP except on loopback, including replies. */
const closedHost =
  "table inet firewall { chain in { type filter hook input priority 0; iif lo accept; meta l4proto udp drop; }; }";

/** Enables a firewall on these hosts while the cluster is serving. */
async function firewalled(among: typeof hosts, rules = firewall): Promise<unknown> {
  const held = await hold("held", 80, 60);
  const epochs = new Set(hosts.map((host) => statusOf(host)?.epoch));
  const since = monotonicNowMs();
  for (const host of among) inside(host.namespace, `nft '${rules}'`);
  const findings = await Promise.all(among.map((host) => waitForProblem(host, "beats-blocked", since)));
  const seen = hosts.flatMap(({ history }) => history.filter(({ at }) => at >= since));
  for (const { status } of seen) epochs.add(status.epoch);
  const facts = {
    findings,
    epochs: epochs.size,
    during: await acceptCounts(),
    held: await check("held"),
    of: held.length,
  };
  for (const host of among) inside(host.namespace, "nft delete table inet firewall");
  await over("beats-blocked");
  return facts;
}

await section("firewall on one", () => firewalled([second]));
await section("firewall on all", () => firewalled(hosts));
await section("port closed on one", () => firewalled([second], closedPort));
await section("starts behind a firewall", async () => {
  await killAgent(third);
  await until("two hosts", () => isConverged([first, second], 2));
  const held = await hold("held", 80, 60);
  inside(third.namespace, `nft '${closedHost}'`);
  await startAgent(third);
  const wholeMs = await timed("one cluster", isBalanced);
  const wasAlone = third.history.some(
    ({ status }) => isMember(status, "host-3") && !isMember(status, "host-1"),
  );
  const facts = { wholeMs, wasAlone, held: await check("held"), of: held.length };
  inside(third.namespace, "nft delete table inet firewall");
  await over("beats-blocked");
  return facts;
});

await section("clock jumps", async () => {
  await third.agent.ask({ verb: "strain", how: { skewMs: 3_600_000 } });
  const since = monotonicNowMs();
  // Longer than the failure detection time.
  await until("reports after the jump", () => (third.history.at(-1)?.at ?? 0) > since + 2_000);
  return {
    stale: hosts.map((host) => statusOf(host)?.rejectedBeats["stale"] ?? 0),
    isSaid: hosts.some((host) => findProblem(host, "clock-skew") !== undefined),
    takers: await acceptCounts(),
  };
});

await section("wrong clock", async () => {
  await killAgent(third);
  await until("two hosts", () => isConverged([first, second], 2));
  await startAgent(third, { skewMs: 3_600_000 });
  await until("one cluster", isBalanced);
  await killAgent(first);
  await startAgent(first, { skewMs: -3_600_000 });
  await until("one cluster again", isBalanced);
  // The second host still remembers the earlier split.
  const wasSplit = [first, third].some((host) => findProblem(host, "two-coordinators"));
  return { isSaid: wasSplit || hosts.some((host) => findProblem(host, "clock-skew")) };
});

await section("after", async () => {
  for (const kind of ["cluster-mac-blocked", "duplicate-vip"]) await over(kind);
  return { takers: await acceptCounts() };
});
await section("answers", async () => answers());
printResultsAndExit();
