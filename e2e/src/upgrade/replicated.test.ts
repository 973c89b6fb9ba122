/** Upgrades a replicated pair one node at a time under a writer, and fails over between the two versions. */
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { longestGap, startWriter } from "../faults/observers.ts";
import { deploy, owner, pairView, withoutFencing } from "../fleet.ts";
import type { Background } from "../machines/background.ts";
import { release, releasedFile, startRelease } from "../machines/released.ts";
import {
  apply,
  bootOnly,
  enroll,
  expectSuccess,
  isControllerUp,
  startController,
  startMachines,
  tokenFromApi,
  waitUntilOnline,
} from "../machines/steps.ts";
import {
  heal,
  home,
  keptData,
  lose,
  nextWrite,
  nodes,
  patience,
  protectedPair,
  sh,
  whileWriting,
} from "../replicated/pair.ts";
import { bulkhead, until } from "../system.ts";

const all = [...nodes, "witness-1"];

/** That release's replicated lab pair, without the front tier. */
async function releasedFleet(): Promise<string> {
  const groups = await releasedFile("apps/lab/fleet-replicated.yaml");
  return (await releasedFile("apps/lab/fleet.yaml"))
    .replace(/^wlbs:.*?(?=^mscs:)/ms, "")
    .replace(/^ {4}groups:.*/ms, `    tokenMs: 3000\n${groups}`);
}

const onBoth = (script: string): Promise<string[]> => Promise.all(nodes.map((node) => sh(node, script)));

/** Each postmaster's process ID, data directory and start time. */
const servers = (): Promise<string[]> => onBoth(`head -n 3 ${home}/main/postmaster.pid`);

async function resourceAgentVersions(): Promise<number> {
  return new Set(await onBoth("sha256sum /usr/lib/ocf/resource.d/bulkhead/replicated-postgresql")).size;
}

async function failCounts(): Promise<number[] | undefined> {
  return (await pairView())?.groups.flatMap(({ resources }) => resources.map(({ failCount }) => failCount));
}

async function expectNoRestart(change: () => Promise<unknown>): Promise<void> {
  const state = async () => [await protectedPair(), await servers(), await failCounts()];
  const before = await state();
  const writer = await startWriter("sql");
  await change();
  await waitUntilOnline(all);
  // A standby's agent writes to Pacemaker after 10 s.
  await pause(20_000);
  await writer.acknowledged();
  const { missing, acknowledgedAt } = await writer.end();
  expect(await state()).toEqual(before);
  expect(missing).toEqual([]);
  expect(longestGap(acknowledgedAt, 0)?.ms).toBeLessThan(15_000);
  await expectSuccess(bulkhead("mscs", "drift", "data"));
}

const moveTo = (node: string): Promise<void> =>
  whileWriting(async () => {
    await expectSuccess(bulkhead("mscs", "move", "data:sql", "--to", node));
    expect((await protectedPair()).primary).toBe(node);
  });

describe(`an upgrade of a replicated pair from ${release}`, () => {
  let machines: Background;
  let controller: Background | undefined;

  beforeAll(async () => {
    machines = startMachines("--pairs", "replicated");
    controller = await startRelease();
    await bootOnly(machines, all);
    await until("the released controller to respond", isControllerUp, 120_000);
    await Promise.all(all.map(async (node) => enroll(node, await tokenFromApi(node))));
    await waitUntilOnline(all);
    await apply(await releasedFleet());
    expect((await protectedPair()).primary).toBe("db-1");
  });
  afterAll(async () => {
    await controller?.stop();
    await machines.stop();
  });

  it("updates the controller and the replica's node without restarting a server", async () => {
    await expectNoRestart(async () => {
      await controller?.stop();
      controller = await startController();
      await waitUntilOnline(all);
      await protectedPair();
      await expectSuccess(bulkhead("nodes", "update", "db-2"));
    });
    expect(await resourceAgentVersions()).toBe(2);
  });

  const directions = [
    { version: "new", from: "db-1", to: "db-2" },
    { version: "released", from: "db-2", to: "db-1" },
  ];

  it.each(directions)("moves the primary to the $version agent", ({ to }) => moveTo(to));

  it.each(directions)("fails over to the $version agent after a power loss", ({ from, to }) =>
    whileWriting(async () => {
      expect((await protectedPair()).primary).toBe(from);
      await lose(from);
      await expect.poll(owner, patience).toBe(to);
      await nextWrite();
      await heal(from);
      expect((await protectedPair()).primary).toBe(to);
      expect(await keptData(from), "rejoins without a new copy").toBe("");
    }),
  );

  it("updates the primary's node without restarting a server", async () => {
    expect(await resourceAgentVersions()).toBe(2);
    await expectNoRestart(() => expectSuccess(bulkhead("nodes", "update", "db-1", "witness-1")));
    expect(await resourceAgentVersions()).toBe(1);
  });

  it("moves a primary that the released agent promoted", () => moveTo("db-2"));

  it("removes the fencing without restarting a server", () => expectNoRestart(() => deploy(withoutFencing)));
});
