/** qdevice is never restarted while a node depends on its vote, and always restarted when that is safe. */
import { samplePair } from "@bulkhead/core/mscs/testing/sample";
import { FakePacemakerRunner } from "@bulkhead/pacemaker/testing/fake-runner";
import { silentLogger } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import type { SetupTools } from "./bring-up.ts";
import { restartQdevice, superviseQdevice } from "./qdevice.ts";

const restart = "restart corosync-qdevice";
const policy = samplePair();
const allRun = () =>
  Promise.resolve([
    { running: true, pid: null },
    { running: true, pid: null },
  ]);

function keeper(change: Partial<FakePacemakerRunner>) {
  const runner = Object.assign(new FakePacemakerRunner("data"), change);
  runner.running.add("corosync").add("corosync-qdevice");
  let now = 0;
  const tools = { runner, log: silentLogger, clock: { monotonicMs: () => now } } as unknown as SetupTools;
  const lookLater = () => {
    now += 60_000;
    return superviseQdevice(tools, policy, allRun as unknown as Parameters<typeof superviseQdevice>[2]);
  };
  return { runner, tools, lookLater };
}

it("restarts it immediately while both nodes are up", async () => {
  const { runner, tools } = keeper({});
  await restartQdevice(tools);
  expect(runner.calls).toEqual([restart]);
});

it("defers the restart on a lone node that depends on the vote, until the peer is back", async () => {
  const { runner, tools, lookLater } = keeper({ members: [1] });
  await restartQdevice(tools);
  await lookLater();
  expect(runner.calls).toEqual([]);
  runner.members = [1, 2];
  await lookLater();
  await lookLater();
  expect(runner.calls).toEqual([restart]);
});

it("restarts it on a lone node without quorum, which may only be missing the vote", async () => {
  const { runner, tools, lookLater } = keeper({ members: [1] });
  await restartQdevice(tools);
  // The peer is permanently gone, and the witness has moved or has a new certificate.
  runner.quorate = false;
  await lookLater();
  expect(runner.calls).toEqual([restart]);
});

it("waits while Corosync is not responding", async () => {
  const { runner, tools, lookLater } = keeper({});
  runner.running.delete("corosync");
  await restartQdevice(tools);
  expect(runner.calls).toEqual([]);
  runner.running.add("corosync");
  await lookLater();
  expect(runner.calls).toEqual([restart]);
});

it.each(["made", "adopted"] as const)(
  "starts it again after an update has stopped it, in a pair that was %s",
  async (engine) => {
    const { runner, tools } = keeper({});
    const daemons = async () => [true, false].map((running) => ({ running, pid: null }));
    await superviseQdevice(
      tools,
      { ...policy, engine },
      daemons as unknown as Parameters<typeof superviseQdevice>[2],
    );
    expect(runner.calls).toEqual(["start corosync-qdevice"]);
  },
);
