/** Faults of host 2's interface, nftables, disk and agent process. The other hosts must keep serving. */

import { setTimeout as delay } from "node:timers/promises";
import { inside, monotonicNowMs, sh, timed, until } from "../namespaces.ts";
import { statusOf } from "../reports.ts";
import { vip } from "../scenario-policy.ts";
import {
  acceptCounts,
  answers,
  beginProbing,
  broken,
  check,
  drop,
  endProbing,
  hold,
  ignoringPrompts,
  takenOver,
} from "./clients.ts";
import {
  currentProblems,
  first,
  type Host,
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
  vip6,
  waitForProblem,
} from "./fixture.ts";
import { plugIn } from "./network.ts";

const others = [first, third];
const waitUntilHealthy = (): Promise<number> => timed("a healthy cluster", isHealthy);
const here = (command: string): string => inside(second.namespace, command);

interface Fault {
  strike(): void | Promise<void>;
  relieve(): void | Promise<void>;
  /** The kind of problem that the host must report. */
  finding: string;
}

/** Injects a fault while connections are open, waits for its report and the takeover, then clears it and waits for recovery. */
async function injectFault({ strike, relieve, finding: kind }: Fault): Promise<unknown> {
  const held = await hold("held", 80, 60);
  const onHost2 = held.filter(({ host }) => host === "host-2").length;
  const since = monotonicNowMs();
  await strike();
  let seen: Record<string, unknown>;
  try {
    const finding = await waitForProblem(second, kind, since);
    const takenMs = await takenOver(others, since);
    seen = { finding, takenMs, during: await acceptCounts() };
  } finally {
    await relieve();
  }
  return {
    onHost2,
    ...seen,
    calmMs: await waitUntilHealthy(),
    held: await check("held"),
    after: await acceptCounts(),
  };
}

const makeUnreachable = (fault: Fault): Promise<unknown> => ignoringPrompts(() => injectFault(fault));

await section("boot", async () => {
  const codes = await Promise.all(hosts.map((host) => startAgent(host)));
  return { codes, calmMs: await waitUntilHealthy() };
});

await section("link", () =>
  makeUnreachable({
    strike: () => void sh("ip link set host-2 down"),
    relieve: () => void sh("ip link set host-2 up"),
    finding: "media-disconnected",
  }),
);

await section("deleted", () =>
  makeUnreachable({
    strike: () => void here("ip link del eth0"),
    relieve: () => plugIn(second.namespace),
    finding: "no-interface",
  }),
);

await section("nft gone at start", async () => {
  await killAgent(second);
  here("mount --bind /dev/null /usr/sbin/nft");
  await takenOver(others, monotonicNowMs());
  await startAgent(second);
  const finding = await waitForProblem(second, "kernel-refuses");
  const { lastError } = statusOf(second) ?? {};
  const during = await acceptCounts();
  here("umount /usr/sbin/nft");
  return { finding, lastError, during, calmMs: await waitUntilHealthy(), after: await acceptCounts() };
});

/** Replaces nft with a script on this host only, and kills the running nft processes. */
function replaceNft(script: string): void {
  here(
    `printf '#!/bin/sh\\n${script}\\n' > /mnt/nft; chmod +x /mnt/nft; mount --bind /mnt/nft /usr/sbin/nft`,
  );
  here(`for p in $(pgrep -P ${second.agent.pid} nft); do kill $p; done`);
}

const restoreNft = (): void => void here("umount /usr/sbin/nft");

await section("nft fails", () =>
  injectFault({
    strike: () => replaceNft('echo "Error: Could not process rule: Operation not permitted" >&2; exit 1'),
    relieve: restoreNft,
    finding: "kernel-refuses",
  }),
);

await section("nft hangs", () =>
  injectFault({
    strike: () => replaceNft("exec sleep 600"),
    relieve: restoreNft,
    finding: "kernel-refuses",
  }),
);

const tables = ["arp", "inet", "netdev"].map((family) => `${family} bulkhead`);
const isInPlace = (): boolean => {
  const there = here("nft list tables; (ip addr show dev eth0; ip maddr show dev eth0) 2>/dev/null");
  return [...tables, vip, vip6, `${policy.clusterMac}`].every((part) => there.includes(part));
};

/** Damages the data plane, and measures how long the host takes to restore it. */
async function expectRestored(harm: string): Promise<unknown> {
  const held = await hold("held", 80, 60);
  const since = monotonicNowMs();
  here(harm);
  const backMs = await timed("the data plane to be restored", isInPlace);
  await until("a warning", () =>
    second.log.some(({ message }) => message.includes("restored the data plane")),
  );
  const warning = second.log.find(({ message }) => message.includes("restored the data plane"))?.message;
  second.log = [];
  return {
    of: held.length,
    backMs,
    warning,
    tookMs: Math.round(monotonicNowMs() - since),
    calmMs: await waitUntilHealthy(),
    held: await check("held"),
    after: await acceptCounts(),
  };
}

await section("flushed", () => expectRestored("nft flush ruleset"));
await section("table gone", () => expectRestored("nft delete table netdev bulkhead"));
await section("different layout", () =>
  expectRestored(
    "nft 'delete table netdev bulkhead; table netdev bulkhead { set leased { type ipv4_addr; }; chain in { type filter hook ingress device eth0 priority 5; ip daddr 10.9.0.100 drop; }; chain own { }; }'",
  ),
);

await section("unrelated table", async () => {
  const theirs =
    "table netdev theirs { chain early { type filter hook ingress device eth0 priority -10; ip daddr 10.9.0.100 drop; }; chain late { type filter hook ingress device eth0 priority 10; ip daddr 10.9.0.100 accept; }; }";
  const held = await hold("held", 80, 60);
  here(`nft '${theirs}'`);
  const before = here("nft list table netdev theirs");
  const renewals = (): number => statusOf(second)?.traffic.leaseRenewals ?? 0;
  const enough = renewals() + 26;
  // A host checks its tables every 5 s, and renews its lease five times a second.
  await until("a check of the tables", () => renewals() >= enough);
  const untouched = here("nft list table netdev theirs") === before;
  here("nft delete table netdev theirs");
  return {
    of: held.length,
    untouched,
    held: await check("held"),
    after: await acceptCounts(),
  };
});

// None of this makes a lease renewal fail, so only the periodic check detects it.
await section("partly deleted", () =>
  expectRestored(
    `nft delete table arp bulkhead; nft flush table netdev bulkhead; ip addr del ${vip}/32 dev eth0; ip addr del ${vip6}/128 dev eth0; ip maddr del ${policy.clusterMac} dev eth0`,
  ),
);

const fill = "dd if=/dev/zero of=FULL bs=4096 2>/dev/null; true".replace("FULL", `${second.stateDir}/full`);
const target = { target: "all:8080" };
const ruleState = (): string | undefined => statusOf(second)?.rules[1]?.state;

/** The total number of the `shop` rule's buckets that these hosts own. */
const shopOf = (among: readonly Host[]): number =>
  among.reduce((sum, host) => sum + (statusOf(host)?.rules[1]?.ownedCount ?? 0), 0);

/** A command that cannot be saved still takes effect and is reported. It is saved once the disk is writable again. */
async function withoutDisk(spoil: string, mend: string): Promise<unknown> {
  here(spoil);
  const answer = await second.agent.ask({ verb: "wlbs.disable", args: target });
  await until("the others to have the rule", () => ruleState() === "disabled" && shopOf(others) === 4096);
  await until("an error report", () => currentProblems(second).length > 0);
  const [complaint] = currentProblems(second);
  const during = await acceptCounts(8080);
  here(mend);
  const calmMs = await timed("the error to clear", () => currentProblems(second).length === 0);
  await killAgent(second);
  await startAgent(second);
  const rememberedMs = await timed(
    "the command to survive a restart",
    () => ruleState() === "disabled" && isHealthy(),
  );
  await second.agent.ask({ verb: "wlbs.enable", args: target });
  await until(
    "the rule to be shared",
    () => ruleState() === "enabled" && shopOf([second]) > 0 && isHealthy(),
  );
  return { answer, complaint, during, calmMs, rememberedMs, after: await acceptCounts(8080) };
}

await section("small disk", async () => {
  await killAgent(second);
  here(`mkdir -p ${second.stateDir}; mount -t tmpfs -o size=1m none ${second.stateDir}`);
  await startAgent(second);
  return { calmMs: await waitUntilHealthy() };
});
await section("full disk", () => withoutDisk(fill, `rm ${second.stateDir}/full`));
await section("read-only disk", () =>
  withoutDisk(`mount -o remount,ro ${second.stateDir}`, `mount -o remount,rw ${second.stateDir}`),
);

await section("stopped process", async () => {
  const held = await hold("held", 80, 60);
  await beginProbing();
  const since = monotonicNowMs();
  second.agent.kill("SIGSTOP");
  const takenMs = await takenOver(others, since);
  await until("two seconds", () => monotonicNowMs() - since > 2_000);
  second.agent.kill("SIGCONT");
  const calmMs = await waitUntilHealthy();
  return { of: held.length, takenMs, calmMs, ...(await endProbing(since)), held: await check("held") };
});

const ownIpv4 = "10.9.0.2/24";

await section("address gone", () =>
  makeUnreachable({
    strike: () => void here(`ip addr del ${ownIpv4} dev eth0`),
    relieve: () => void here(`ip addr add ${ownIpv4} dev eth0`),
    finding: "no-dedicated-ip",
  }),
);

const addBridge = "ip link add br1 type bridge; ip link set eth0 master br1; ip link set br1 up";

await section("port of a bridge", () =>
  makeUnreachable({
    strike: () => void here(addBridge),
    relieve: () => void here("ip link del br1"),
    finding: "interface-is-port",
  }),
);

/** The interfaces that have the virtual IPs on host 2. */
const vipInterfaces = (): string[] =>
  here(`ip -o addr show to ${vip}; ip -o addr show to ${vip6}`)
    .trim()
    .split("\n")
    .map((line) => line.split(/\s+/)[1] ?? "");

/** The dedicated IP moves to the interface `name`. */
async function follow(name: string, move: () => unknown): Promise<unknown> {
  const held = await hold("held", 80, 60);
  const calmMs = await ignoringPrompts(async () => {
    await move();
    await until(`the virtual IPs to be on ${name}`, () => vipInterfaces().join() === `${name},${name}`);
    await until("the host to report it", () => (statusOf(second)?.interface ?? "eth0") === name);
    return waitUntilHealthy();
  });
  return {
    of: held.length,
    calmMs,
    held: await check("held"),
    after: await acceptCounts(),
  };
}

const rename = (from: string, to: string): string =>
  `ip link set ${from} down; ip link set ${from} name ${to}; ip link set ${to} up; ip addr replace fd09::2/64 dev ${to} nodad`;
const moveAddresses = (from: string, to: string): string =>
  `ip addr add ${ownIpv4} dev ${to}; ip addr add fd09::2/64 dev ${to} nodad; ip addr del ${ownIpv4} dev ${from}; ip addr del fd09::2/64 dev ${from}`;

await section("renamed", () => follow("lan0", () => here(rename("eth0", "lan0"))));
await section("renamed back", () => follow("eth0", () => here(rename("lan0", "eth0"))));
await section("bridged", () => follow("br1", () => here(`${addBridge}; ${moveAddresses("eth0", "br1")}`)));
await section("DNAT on a bridge", async () => {
  // Port 80 is redirected to the dedicated IPs, so after NAT no rule could see the virtual IP.
  const rules = "tcp dport 80 dnat ip to 10.9.0.2:9000; tcp dport 80 dnat ip6 to [fd09::2]:9000";
  here(`nft 'table inet box { chain in { type nat hook prerouting priority dstnat; ${rules}; }; }'`);
  const held = await hold("held", 80, 60);
  const onHost2 = held.filter(({ host }) => host === "host-2").length;
  await until("the connections to be counted", () => (statusOf(second)?.openConnections ?? 0) >= onHost2);
  const seen = { held: await check("held"), after: await acceptCounts() };
  await drop("held");
  here("nft delete table inet box");
  return seen;
});
await section("moved while the agent was down", () =>
  follow("eth0", async () => {
    await killAgent(second);
    here(`ip link set eth0 nomaster; ${moveAddresses("br1", "eth0")}`);
    await startAgent(second);
  }),
);

await section("virtual IP removed", async () => {
  const backMs: number[] = [];
  for (const address of [`${vip}/32`, `${vip6}/128`, `${vip}/32`]) {
    here(`ip addr del ${address} dev eth0`);
    backMs.push(await timed("the virtual IP to be back", () => vipInterfaces().join() === "eth0,eth0"));
  }
  return { backMs };
});

// Nothing can wait for health after this, because the error is reported for a minute.
await section("memory", async () => {
  const held = await hold("held", 80, 60);
  const before = statusOf(first)?.convergenceCount ?? 0;
  await second.agent.ask({ verb: "strain", how: "fill" });
  await until("an error report", () => currentProblems(second).length > 0);
  const [complaint] = currentProblems(second);
  // The restarted thread joins as a new member.
  await until("its share", () => isBalanced() && (statusOf(first)?.convergenceCount ?? 0) > before);
  return { of: held.length, complaint, held: await check("held"), after: await acceptCounts() };
});

await section("answers", async () => answers());

// This follows the count of resets, because it causes some.
await section("link, with lasting connections", async () => {
  const onHost2 = (await hold("lasting", 80, 60)).filter(({ host }) => host === second.name).length;
  // Only connections of this age are promised.
  await delay(5_000);
  sh("ip link set host-2 down");
  await until("the resets", async () => (await broken("lasting"))[second.name] === onHost2);
  sh("ip link set host-2 up");
  await until("its share", () => isBalanced());
  return { onHost2, held: await check("lasting"), after: await acceptCounts() };
});
printResultsAndExit();
