/** How the kernel queue reports on the lease, with a fake kernel whose renewals the test controls. */
import { BUCKET_COUNT, type DataPlane, MARK } from "@bulkhead/core/wlbs";
import { type Clock, silentLogger } from "@bulkhead/runtime";
import { expect, test } from "vitest";
import { FakeBackend } from "../testing/fake-backend.ts";
import { KernelQueue } from "./kernel-queue.ts";
import { LeaseGapLog } from "./lease-gap-log.ts";

const plane: DataPlane = {
  generation: 1,
  cluster: "web",
  hostId: 1,
  mode: "multicast",
  vips: [{ address: "192.0.2.100", prefixLength: 24 }],
  clusterMac: "03:bf:c0:00:02:64",
  interface: "eth0",
  dedicatedIp: "192.0.2.1",
  hashSeed: 7,
  rules: [],
  tables: [{ marks: new Uint8Array(BUCKET_COUNT).fill(MARK.owned), owners: null, drainers: [] }],
  unruled: "owned",
  answersEcho: true,
  isFront: false,
  peers: [],
  heartbeatGroup: "239.255.2.100",
  heartbeatPort: 2504,
  leaseMs: 0,
  longestLeaseMs: 300,
};

async function leasedAt(startMs: number) {
  const time = { now: startMs };
  const leaseGaps: number[] = [];
  const errors: (string | null)[] = [];
  const generations: number[] = [];
  const backend = new FakeBackend(() => time.now);
  const queue = new KernelQueue({
    backend,
    log: silentLogger,
    now: () => time.now,
    onInstalled: (generation, error) => {
      generations.push(generation);
      errors.push(error);
    },
    onLeaseGap: (outMs) => leaseGaps.push(outMs),
    beforeRemoval: async () => undefined,
  });
  queue.execute({ kind: "install", plane, leaseUntil: startMs + 500 });
  await queue.idle();
  const renewAt = async (nowMs: number): Promise<void> => {
    time.now = nowMs;
    queue.execute({ kind: "renewLease", leaseUntil: nowMs + 500 });
    await queue.idle();
  };
  return { queue, leaseGaps, time, renewAt, backend, errors, generations };
}

test("a timely renewal leaves no gap, and a late one is reported with its length", async () => {
  const { leaseGaps, renewAt } = await leasedAt(10_000);
  await renewAt(10_400);
  expect(leaseGaps).toEqual([]);
  await renewAt(11_020);
  expect(leaseGaps).toEqual([120]);
});

test("a lease counts as lost only once a client would have to retry more than once", async () => {
  const { queue, time } = await leasedAt(10_000);
  time.now = 11_499;
  expect(queue.isLeaseAlive).toBe(true);
  time.now = 11_500;
  expect(queue.isLeaseAlive).toBe(false);
});

test("a data plane that cannot be renewed or restored is reported, so that peers take over", async () => {
  const { queue, renewAt, backend, errors } = await leasedAt(10_000);
  backend.isDamaged = true;
  backend.failNext = "nft rejected the ruleset: no memory";
  await renewAt(10_200);
  expect(errors).toEqual([null, "nft rejected the ruleset: no memory"]);
  expect(queue.lastError).toBe("nft rejected the ruleset: no memory");
});

test("an update succeeds even if another program has just removed the tables", async () => {
  const { queue, backend, errors } = await leasedAt(10_000);
  backend.failNext = "No such file or directory";
  queue.execute({ kind: "install", plane: { ...plane, generation: 2 }, leaseUntil: 10_500 });
  await queue.idle();
  expect(errors).toEqual([null, null]);
  expect(queue.plane?.generation).toBe(2);
});

const operations: Record<string, (queue: KernelQueue) => void> = {
  renewal: (queue) => queue.execute({ kind: "renewLease", leaseUntil: 10_700 }),
  install: (queue) =>
    queue.execute({ kind: "install", plane: { ...plane, generation: 2 }, leaseUntil: 10_700 }),
  repair: (queue) => void queue.repair(),
};

test.each([
  { operation: "renewal", generation: 1 },
  { operation: "install", generation: 2 },
  { operation: "repair", generation: 1 },
])("a hanging $operation is reported once, after 2 s", async ({ operation, generation }) => {
  const { queue, time, backend, errors, generations } = await leasedAt(10_000);
  const answer = Promise.withResolvers<boolean>();
  backend.renew = () => answer.promise;
  time.now = 10_200;
  operations[operation]?.(queue);
  // Let the queue start the operation.
  await Promise.resolve();
  const reportCounts = [12_199, 12_200, 14_500].map((now) => {
    time.now = now;
    queue.checkForHang();
    return errors.length;
  });
  expect(reportCounts).toEqual([1, 2, 2]);
  expect(errors).toEqual([null, expect.stringContaining("has not responded for 2 s")]);
  // The state machine ignores reports about any generation but the last one that it requested.
  expect(generations).toEqual([1, generation]);
  answer.resolve(true);
  await queue.idle();
  expect(errors.filter((error) => error !== null)).toHaveLength(1);
});

test("neither a stop nor the following start counts as a gap", async () => {
  const { queue, leaseGaps, time, renewAt } = await leasedAt(10_000);
  queue.execute({ kind: "remove", generation: 2 });
  await queue.idle();
  expect(queue.isLeaseAlive).toBe(false);
  time.now = 20_000;
  queue.execute({ kind: "install", plane: { ...plane, generation: 3 }, leaseUntil: 20_500 });
  await queue.idle();
  await renewAt(20_400);
  expect(leaseGaps).toEqual([]);
});

test("a joining host's first lease counts as lost only after a second", async () => {
  const { queue, time } = await leasedAt(10_000);
  queue.execute({ kind: "remove", generation: 2 });
  await queue.idle();
  time.now = 20_000;
  queue.execute({ kind: "install", plane: { ...plane, generation: 3 }, leaseUntil: 0 });
  expect(queue.isLeaseAlive).toBe(true);
  time.now = 20_999;
  queue.execute({ kind: "install", plane: { ...plane, generation: 4 }, leaseUntil: 0 });
  await queue.idle();
  expect(queue.isLeaseAlive).toBe(true);
  time.now = 21_000;
  expect(queue.isLeaseAlive).toBe(false);
});

test("gaps are logged at once, then once a minute in one line", () => {
  const reported: Record<string, unknown>[] = [];
  let nowMs = 1_000;
  const clock: Clock = { nowMs: () => nowMs, monotonicMs: () => nowMs, after: () => () => undefined };
  const leaseGaps = new LeaseGapLog(clock, { ...silentLogger, warn: (fields) => reported.push(fields) });
  for (const [at, outMs] of [
    [1_000, 20],
    [2_000, 700],
    [3_000, 30],
    [61_000, 40],
  ] as const) {
    nowMs = at;
    leaseGaps.record(outMs);
  }
  expect(reported).toEqual([
    { times: 1, longestMs: 20 },
    { times: 3, longestMs: 700 },
  ]);
});
