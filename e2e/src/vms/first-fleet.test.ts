/**
 * The manual's steps and docs/first-fleet.yaml, behind a strict router. The tiers take turns, because two cores cannot emulate all five
 * machines at once.
 */
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { waitForHealthyPair } from "../fleet.ts";
import type { Background } from "../machines/background.ts";
import { command } from "../machines/manual.ts";
import { applyFirstFleet, risksFromDoctor, runLocally } from "../machines/steps.ts";
import { vip } from "../system.ts";
import { bmcLogin, startBmc } from "./bmc.ts";
import { Ledger } from "./ledger.ts";
import { expectNoRestart, onlineOn, ownerOf, peerOf } from "./owners.ts";
import { db1, db2, witness } from "./pair-setup.ts";
import { routeToClient, startStrictRouter } from "./router.ts";
import { enroll, startEmptyController } from "./steps.ts";
import { expectServing, visit } from "./visits.ts";
import { slowMs, Vm } from "./vm.ts";

const web1 = new Vm("web-1", 1);
const web2 = new Vm("web-2", 2);
const hosts = [web1, web2];
const nodes = [db1, db2];
const backTier = [...nodes, witness];
const intranetAddress = "10.77.0.50";
const spareAddress = "10.77.0.99";
const login = { user: "app", password: "app-password" };
/** The manual admits the database's clients only from the nodes' subnet, so this one is not behind the router. */
const ledger = new Ledger("10.77.0.51", login);

/**
 * Emulated CPUs cannot run every check once a second, and stall a front host's agent for over 3 s. The simulated BMC needs a fixed
 * cipher suite, and its fence agent needs more than a short attempt.
 */
function forEmulation(fleetFile: string): string {
  return fleetFile
    .replaceAll(/type: \w+,/g, "$& looksAliveS: 10,")
    .replace("heartbeat: virtual", "heartbeat: nlb")
    .replace("path: /", "$&, periodMs: 5000, timeoutMs: 5000")
    .replace("pcmk_reboot_timeout: 10s", "pcmk_reboot_timeout: 234s, cipher: 3");
}

async function createServer(vm: Vm): Promise<void> {
  const isNode = nodes.includes(vm);
  await vm.create(isNode ? "pair" : "front", { hasWatchdog: isNode });
  await vm.write("/etc/systemd/network/service.network", vm.networkOn("ens3") + routeToClient);
  await vm.sh(`networkctl reload; printf ${vm.name} > /var/www/html/index.html; sync`);
}

async function prepareNode(vm: Vm): Promise<void> {
  await vm.write("/etc/bulkhead/ipmi-password", `#!/bin/sh\necho ${bmcLogin.password}\n`);
  await vm.sh(`chmod 700 /etc/bulkhead/ipmi-password; ${command(/pg_hba/)}; sync`);
}

async function expectAllServed(): Promise<void> {
  const { name } = await ownerOf("intranet");
  expect(await visit(intranetAddress)).toBe(name);
  expect(await ledger.lostRows()).toEqual([]);
}

async function drill(): Promise<void> {
  console.log(await runLocally(`${command(/^bulkhead drill/)} --yes`));
}

beforeAll(async () => {
  const router = await startStrictRouter([vip, intranetAddress, spareAddress]);
  return () => router.stop();
});

describe("the first fleet's front cluster", () => {
  const running: Background[] = [];

  beforeAll(async () => {
    running.push(await startEmptyController());
    await Promise.all(hosts.map(createServer));
  });
  afterAll(async () => {
    await Promise.all(hosts.map((vm) => vm.switchPower("off")));
    await Promise.all(running.map((background) => background.stop()));
  });

  it("has a router that does not deliver to a multicast MAC", async () => {
    const rewrite = `arp saddr ip ${spareAddress} arp saddr ether set 01:00:5e:00:00:01`;
    const accept = `ip daddr ${spareAddress} meta pkttype set host`;
    await web1.sh(`
      ip address add ${spareAddress}/32 dev ens3
      nft 'table arp test { chain out { type filter hook output priority 0; ${rewrite}; }; }'
      nft 'table ip test { chain in { type filter hook prerouting priority 0; ${accept}; }; }'`);
    expect(await web2.sh(`curl -fsS -m 30 http://${spareAddress}/`)).toBe(web1.name);
    expect(await visit(spareAddress)).toBe("failed");
    await web1.sh(`nft flush ruleset; ip address del ${spareAddress}/32 dev ens3`);
  });

  it("serves clients", async () => {
    await Promise.all(hosts.map(enroll));
    await applyFirstFleet({ without: ["mscs"], adapt: forEmulation });
    await expectServing(...hosts);
  });

  it("passes a drill", async () => {
    await drill();
    await expectServing(...hosts);
  });
});

describe("the first fleet's pair", () => {
  const running: Background[] = [];
  const bmcs = new Map<Vm, Background>();
  const powerBmc = (vm: Vm) => bmcs.set(vm, startBmc(vm, vm === db1 ? "10.77.0.211" : "10.77.0.212"));

  beforeAll(async () => {
    running.push(await startEmptyController());
    await Promise.all([...nodes.map(createServer), witness.create("witness")]);
    for (const vm of nodes) powerBmc(vm);
  });
  afterAll(async () => {
    await ledger.stop();
    await Promise.all(backTier.map((vm) => vm.switchPower("off")));
    await Promise.all([...bmcs.values()].map((bmc) => bmc.kill()));
    await Promise.all(running.map((background) => background.stop()));
  });

  it("serves clients", async () => {
    await Promise.all(backTier.map(enroll));
    await Promise.all(nodes.map(prepareNode));
    await applyFirstFleet({ without: ["wlbs"], adapt: forEmulation });
    await waitForHealthyPair(slowMs);
    const typed = `printf '%s\\n' ${login.password} ${login.password}`;
    await (await ownerOf("sql")).sh(`${typed} | ${command(/createuser/)}; ${command(/createdb/)}`);
    await ledger.start();
    await expectAllServed();
  });

  it("rides out a 3 s pause of the database's machine", async () => {
    const owner = await ownerOf("sql");
    const membershipAndServer = () =>
      owner.sh("corosync-cmapctl runtime.members | grep join_count; pgrep --oldest --exact postgres");
    const before = await membershipAndServer();
    await expectNoRestart(async () => {
      await owner.pause(3000);
      const resumedAt = performance.now();
      console.log(
        `First write ${Math.round((await ledger.firstCommitAfter(resumedAt)) - resumedAt)} ms after the pause`,
      );
      // Longer than the token and watchdog timeouts together.
      await pause(30_000);
      await expectAllServed();
    });
    await waitForHealthyPair(slowMs);
    expect(await membershipAndServer()).toBe(before);
    expect(await ownerOf("sql")).toBe(owner);
  });

  it("passes a drill, in which the BMCs reset both nodes", async () => {
    const before = nodes.map((vm) => vm.pid);
    await drill();
    // A watchdog would reset the guest within the same QEMU process.
    for (const vm of nodes) expect(before).not.toContain(vm.pid);
    await waitForHealthyPair(slowMs);
    await expectAllServed();
  });

  it("leaves the doctor no concern about timers or fencing", async () => {
    const risks = (await risksFromDoctor()).join("\n");
    console.log(risks);
    expect(risks).not.toMatch(/timers-short|unproven|fence-fallback/);
  });

  it("takes over from a node that loses power along with its BMC", async () => {
    const owner = await ownerOf("sql");
    await Promise.all([bmcs.get(owner)?.kill(), owner.switchPower("off")]);
    const offAt = performance.now();
    const outageS = ((await ledger.firstCommitAfter(offAt)) - offAt) / 1000;
    console.log(`First write ${outageS.toFixed(1)} s after the power loss`);
    for (const group of ["sql", "intranet"]) await onlineOn(peerOf(owner), group);
    await expectAllServed();

    powerBmc(owner);
    await owner.switchPower("on");
    await waitForHealthyPair(slowMs);
    await expectAllServed();
  });
});
