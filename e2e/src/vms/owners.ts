/** Which of the pair's VMs owns a group. */
import { expect } from "vitest";
import { groupOwner } from "../fleet.ts";
import { expectSuccess } from "../machines/steps.ts";
import { bulkhead, until } from "../system.ts";
import { db1, db2 } from "./pair-setup.ts";
import { slowMs, type Vm } from "./vm.ts";

export const peerOf = (vm: Vm): Vm => (vm === db1 ? db2 : db1);

export async function ownerOf(group: string): Promise<Vm> {
  return (await until(`${group} to be online`, () => groupOwner(group), slowMs)) === db1.name ? db1 : db2;
}

export async function onlineOn(vm: Vm, group: string): Promise<void> {
  const isThere = async () => ((await groupOwner(group)) === vm.name ? true : null);
  await until(`${group} to be online on ${vm.name}`, isThere, slowMs);
}

export async function expectNoRestart(action: () => Promise<unknown>): Promise<void> {
  const boots = () => Promise.all([db1.booted(), db2.booted()]);
  const before = await boots();
  await action();
  expect(await boots()).toEqual(before);
}

/** Moves a group, and expects that neither node restarts for it. */
export async function move(group: string): Promise<void> {
  const to = peerOf(await ownerOf(group));
  await expectNoRestart(async () => {
    const result = await expectSuccess(bulkhead("mscs", "move", `data:${group}`, "--to", to.name));
    console.log(result);
    expect(result).not.toContain("may have refused");
    await onlineOn(to, group);
  });
}
