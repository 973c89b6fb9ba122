/** The first fleet's pair, with its BMCs and watchdogs, and the faults that its groups must survive. */
import { afterAll, beforeAll, expect } from "vitest";
import { waitForHealthyPair } from "../fleet.ts";
import type { Background } from "../machines/background.ts";
import { command } from "../machines/manual.ts";
import { applyFirstFleet } from "../machines/steps.ts";
import { bmcLogin, startBmc } from "./bmc.ts";
import { createServer, drill, forEmulation, useRouter } from "./first-fleet.ts";
import { onlineOn, ownerOf, peerOf } from "./owners.ts";
import { db1, db2, witness } from "./pair-setup.ts";
import { enroll } from "./steps.ts";
import { slowMs, type Vm } from "./vm.ts";

const nodes = [db1, db2];
const backTier = [...nodes, witness];
const bmcs = new Map<Vm, Background>();

function powerBmc(vm: Vm): void {
  bmcs.set(vm, startBmc(vm, vm === db1 ? "10.77.0.211" : "10.77.0.212"));
}

export function usePair(): void {
  useRouter();
  beforeAll(async () => {
    await Promise.all([...nodes.map((vm) => createServer(vm, "pair")), witness.create("witness")]);
    for (const vm of nodes) powerBmc(vm);
  });
  afterAll(async () => {
    await Promise.all(backTier.map((vm) => vm.switchPower("off")));
    await Promise.all([...bmcs.values()].map((bmc) => bmc.kill()));
  });
}

async function prepareNode(vm: Vm): Promise<void> {
  await vm.write("/etc/bulkhead/ipmi-password", `#!/bin/sh\necho ${bmcLogin.password}\n`);
  await vm.sh(`chmod 700 /etc/bulkhead/ipmi-password; ${command(/pg_hba/)}; sync`);
}

/** Deploys the pair with only this group. */
export async function deploy(group: "sql" | "intranet"): Promise<void> {
  await Promise.all(backTier.map(enroll));
  await Promise.all(nodes.map(prepareNode));
  await applyFirstFleet({ without: ["wlbs", group === "sql" ? "intranet" : "sql"], adapt: forEmulation });
  await waitForHealthyPair(slowMs);
}

export async function drillWithBmcs(): Promise<void> {
  const before = nodes.map((vm) => vm.pid);
  await drill();
  // A watchdog would reset the guest within the same QEMU process.
  for (const vm of nodes) expect(before).not.toContain(vm.pid);
  await waitForHealthyPair(slowMs);
}

/** The group's owner loses power along with its BMC, and returns after `expectServed` has passed. */
export async function loseWithBmc(group: string, expectServed: () => Promise<void>): Promise<void> {
  const owner = await ownerOf(group);
  await Promise.all([bmcs.get(owner)?.kill(), owner.switchPower("off")]);
  await onlineOn(peerOf(owner), group);
  await expectServed();

  powerBmc(owner);
  await owner.switchPower("on");
  await waitForHealthyPair(slowMs);
  await expectServed();
}
