/** Which heartbeats are deferred, and the order in which they are processed. */
import type { MemberId, ReceivedMessage } from "@bulkhead/core/wlbs";
import { samplePolicy } from "@bulkhead/core/wlbs/testing/sample";
import { createFakeSegment } from "@bulkhead/net/testing/fake-segment";
import { HeartbeatCodec } from "@bulkhead/protocol";
import { silentLogger } from "@bulkhead/runtime";
import { ManualClock } from "@bulkhead/runtime/testing/manual-clock";
import { expect, test } from "vitest";
import { findOwnHost } from "../find-own-host.ts";
import { HeartbeatChannel } from "./heartbeat-channel.ts";

const keys = [{ id: 1, key: Buffer.alloc(32, 1).toString("base64") }];
const policy = samplePolicy(2);

/** The heartbeat of a host that owns no buckets. */
const silent = {
  kind: "beat",
  node: "web-2",
  mac: null,
  stage: "joining",
  clear: true,
  ready: true,
  linkUp: true,
  policyDigest: "0123456789abcdef",
  ruleCount: 1,
  closed: 0,
  failing: 0,
  exceptions: 0,
  view: null,
  phase: null,
} as const;

/** The heartbeat channel of an idle web-1, and a transport for its peer. */
async function setUp() {
  const [clock, segment, codec] = [new ManualClock(), createFakeSegment(), new HeartbeatCodec({ keys })];
  const read: ReceivedMessage[] = [];
  const machine = {
    isAtRest: true,
    isInOurEpoch: () => true,
    kept: [] as { sender: MemberId; readAt: number }[],
    now: () => clock.monotonicMs(),
    mayBuffer: () => machine.isAtRest,
    keep: (senders: readonly MemberId[], readAt: number) =>
      void machine.kept.push(...senders.map((sender) => ({ sender, readAt }))),
  };
  let sleeps = 0;
  const channel = new HeartbeatChannel({
    openMulticast: segment.open,
    clock,
    log: silentLogger,
    machine,
    onMessages: (heard) => void read.push(...heard),
    onDeferred: () => void (sleeps += 1),
  });
  channel.useKeys(keys);
  await channel.moveTo(policy, findOwnHost(policy, "web-1"));
  const { heartbeatGroup: group, heartbeatPort: port, cluster } = policy;
  const other = await segment.open({ group, port, address: "192.0.2.2", onDatagram() {}, onBroken() {} });
  const sender = { hostId: 2, incarnation: 7 };
  const beat = (seq: number, draining = false) =>
    codec.encode({ ...silent, cluster, ...sender, seq, draining, acks: [] }, clock.nowMs());
  const deliver = async (...datagrams: Uint8Array[]): Promise<void> => {
    clock.turn(10);
    for (const bytes of datagrams) other.send(bytes);
    await new Promise((resolve) => setImmediate(resolve));
  };
  const seqs = () => read.splice(0).map(({ message, heardAt }) => [message.seq, heardAt]);
  return { channel, machine, clock, sender, beat, deliver, seqs, sleeps: () => sleeps };
}

test("repeats are deferred with their arrival time, and a changed heartbeat flushes them in order", async () => {
  const { channel, machine, clock, sender, beat, deliver, seqs, sleeps } = await setUp();
  const start = clock.monotonicMs();
  await deliver(beat(1));
  expect(seqs()).toEqual([[1, start + 10]]);
  await deliver(beat(2));
  await deliver(beat(3), beat(4));
  expect([seqs(), sleeps(), channel.hasDeferred]).toEqual([[], 2, true]);
  expect(machine.kept).toEqual([20, 30, 30].map((after) => ({ sender, readAt: start + after })));
  await deliver(beat(5, true));
  const inOrder = [20, 30, 30, 40].map((after, index) => [index + 2, start + after]);
  expect([seqs(), channel.hasDeferred]).toEqual([inOrder, false]);
});

test("nothing is deferred if the state machine is busy or the sender is not a member", async () => {
  const { machine, beat, deliver, seqs } = await setUp();
  await deliver(beat(1));
  machine.isAtRest = false;
  await deliver(beat(2));
  machine.isAtRest = true;
  machine.isInOurEpoch = () => false;
  await deliver(beat(3));
  expect(seqs().map(([seq]) => seq)).toEqual([1, 2, 3]);
});

test("forged and replayed repeats are rejected and counted when they are read", async () => {
  const { channel, beat, deliver, seqs } = await setUp();
  await deliver(beat(1));
  const forged = Buffer.from(beat(2));
  forged[20] = 99;
  await deliver(forged, beat(3), beat(3));
  expect(channel.rejections.counts()).toEqual({});
  expect(channel.takeDeferred().map(({ message }) => message.seq)).toEqual([3]);
  expect(channel.rejections.counts()).toEqual({ "bad-signature": 1, replayed: 1 });
  expect([seqs().length, channel.hasDeferred]).toEqual([1, false]);
});

test("a flood of repeats does not accumulate", async () => {
  const { channel, beat, deliver, seqs } = await setUp();
  await deliver(beat(1));
  for (let seq = 2; seq <= 200; seq += 1) await deliver(beat(seq));
  expect(seqs().length).toBeGreaterThan(100);
  expect(channel.takeDeferred().length).toBeLessThan(100);
});

test("another cluster in the same group is no forger", async () => {
  const { channel, clock, sender, deliver } = await setUp();
  const theirs = new HeartbeatCodec({ keys: [{ id: 1, key: Buffer.alloc(32, 2).toString("base64") }] });
  const beatOf = (cluster: string) =>
    theirs.encode({ ...silent, cluster, ...sender, seq: 1, draining: false, acks: [] }, clock.nowMs());
  await deliver(beatOf("second"), beatOf("second"), beatOf(policy.cluster));
  expect(channel.rejections.counts()).toEqual({ "other-cluster": 2, "bad-signature": 1 });
});
