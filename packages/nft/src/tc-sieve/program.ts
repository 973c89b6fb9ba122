/**
 * The eBPF program at the card's ingress. It drops and counts foreign frames as the last order says, until that is too old. All else goes
 * on to nft. It is the same for every policy. Pure.
 *
 * r6 is the packet's `struct __sk_buff`, r7 the program's memory.
 */
import { BUCKET_COUNT } from "@bulkhead/core/wlbs";
import { matchesMax } from "../ruleset/sieve.ts";
import {
  assemble,
  call,
  compute32,
  compute64,
  constant64,
  exit,
  fromNetwork16,
  jump,
  jumpIf,
  type Line,
  load,
  type Register,
  store,
} from "./instructions.ts";
import { objectFile } from "./object-file.ts";
import { bitmapBytes, countBytes, matchAt, matchBytes, orderAt, orderBytes, rulesBytes } from "./orders.ts";

/** An agent that is gone, or an older one that knows no sieve, cannot switch it off. So an order holds for this long only. */
const orderLifeMs = 3_000;

/** Numbers of `linux/bpf.h`, `linux/if_packet.h` and `linux/pkt_cls.h`. */
const skbAt = { length: 0, packetType: 4, data: 76, dataEnd: 80 } as const;
const helper = {
  nowNs: 5,
  processor: 8,
  storeBytes: 9,
  mendChecksum: 10,
  redirect: 23,
  loadBytes: 26,
  growHead: 43,
  tick: 118,
} as const;
const verdict = { nextFilter: -1, drop: 2 } as const;
const loopedBack = 5;
const toIngress = 1;
const loopbackIndex = 1;

const ethernetBytes = 14;
/** In an IPv4 packet without options. */
const ipAt = {
  version: 0,
  fragment: 6,
  protocol: 9,
  checksum: 10,
  source: 12,
  destination: 16,
  sourcePort: 20,
  port: 22,
  udpChecksum: 26,
  udpData: 28,
} as const;

/** Behind the rules, each processor has a row of its own: when it last looked at the clock, and its counts. */
const memoryAt = {
  matchCount: 0,
  number: 4,
  endsAtNs: 8,
  rules: 16,
  rows: 64 * Math.ceil((16 + rulesBytes) / 64),
} as const;
const rowAt = { tick: 0, counts: 8 } as const;
const rowBytes = 128;
/** An instruction reaches 32 kB beyond an address. */
const rowsMax = 256;

/** On the stack: the head of an order, and one word more. */
const headAt = -orderAt.rules;
const scratchAt = headAt - 8;

const places = Array.from({ length: matchesMax }, (_, place) => place);
const times = (register: Register, factor: number): Line => compute64(register, "<<=", Math.log2(factor));

/** The file for `tc`. A processor without a row leaves its frames to nft. */
export function sieveProgram(secret: bigint, processors: number): Uint8Array {
  const rows = 2 ** Math.ceil(Math.log2(Math.min(processors, rowsMax)));
  const code = assemble([
    ...constant64("r7", 0n),
    compute64("r6", "=", "r1"),
    load("r1", 4, ["r6", skbAt.packetType]),
    jumpIf(["r1", "==", loopedBack], "order"),
    ...findMatch(),
    ...findBucket(),
    ...dropForeign(rows),
    "order",
    ...takeOrder(secret),
    ...sumCounts(rows),
    ...answer(),
    "pass",
    compute64("r0", "=", verdict.nextFilter),
    exit,
  ]);
  return objectFile({ name: "bulkhead_sieve", code, memoryBytes: memoryAt.rows + rows * rowBytes });
}

/** As the sieve of nft: TCP with "don't fragment". Leaves the frame in r2, and the place of the match in r8. */
function findMatch(): Line[] {
  const ip = (offset: number) => ["r2", ethernetBytes + offset] as const;
  return [
    load("r2", 4, ["r6", skbAt.data]),
    load("r3", 4, ["r6", skbAt.dataEnd]),
    compute64("r1", "=", "r2"),
    compute64("r1", "+=", ethernetBytes + ipAt.port + 2),
    jumpIf(["r1", ">", "r3"], "pass"),
    load("r1", 1, ip(ipAt.version)),
    jumpIf(["r1", "!=", 0x45], "pass"),
    load("r1", 2, ip(ipAt.fragment)),
    jumpIf(["r1", "!=", 0x0040], "pass"),
    load("r1", 1, ip(ipAt.protocol)),
    jumpIf(["r1", "!=", 6], "pass"),
    load("r3", 4, ip(ipAt.destination)),
    load("r4", 2, ip(ipAt.port)),
    fromNetwork16("r4"),
    load("r5", 4, ["r7", memoryAt.matchCount]),
    ...places.flatMap((place) => {
      const [at, next] = [memoryAt.rules + place * matchBytes, `not ${place}`];
      return [
        jumpIf(["r5", "<=", place], "pass"),
        load("r1", 4, ["r7", at + matchAt.address]),
        jumpIf(["r1", "!=", "r3"], next),
        load("r1", 4, ["r7", at + matchAt.start]),
        jumpIf(["r4", "<", "r1"], next),
        load("r1", 4, ["r7", at + matchAt.end]),
        jumpIf(["r4", ">", "r1"], next),
        // Loaded here, where the place is a constant: the kernel guards computed addresses with further instructions.
        load("r8", 4, ["r7", at + matchAt.place]),
        load("r3", 4, ["r7", at + matchAt.addressMask]),
        load("r4", 4, ["r7", at + matchAt.portMask]),
        load("r5", 4, ["r7", at + matchAt.hashStart]),
        jump("matched"),
        next,
      ];
    }),
    jump("pass"),
    "matched",
    // Not a constant of each branch: without CAP_PERFMON, Linux 6.1 adds to an address only what has the same range on all paths.
    compute64("r8", "&=", matchesMax - 1),
    load("r1", 4, ip(ipAt.source)),
    compute32("r3", "&=", "r1"),
    load("r1", 2, ip(ipAt.sourcePort)),
    compute32("r4", "&=", "r1"),
  ];
}

/** `jhash` of the words r3 and r4 from the start value r5; leaves the bucket in r5. */
function findBucket(): Line[] {
  const [a, b, c] = ["r3", "r4", "r5"] as const;
  const round = (target: Register, source: Register, bits: number): Line[] => [
    compute32(target, "^=", source),
    compute32("r0", "=", source),
    compute32("r0", "<<=", bits),
    compute32("r1", "=", source),
    compute32("r1", ">>=", 32 - bits),
    compute32("r0", "|=", "r1"),
    compute32(target, "-=", "r0"),
  ];
  return [
    compute32(a, "+=", c),
    compute32(b, "+=", c),
    ...round(c, b, 14),
    ...round(a, c, 11),
    ...round(b, a, 25),
    ...round(c, b, 16),
    ...round(a, c, 4),
    ...round(b, a, 14),
    ...round(c, b, 24),
    compute32(c, ">>=", 32 - Math.log2(BUCKET_COUNT)),
  ];
}

function dropForeign(rows: number): Line[] {
  const add = (offset: number): Line[] => [
    load("r1", 8, ["r9", offset]),
    compute64("r1", "+=", "r2"),
    store(["r9", offset], 8, "r1"),
  ];
  return [
    compute64("r1", "=", "r5"),
    compute64("r1", ">>=", 3),
    compute64("r2", "=", "r8"),
    times("r2", bitmapBytes),
    compute64("r1", "+=", "r2"),
    compute64("r2", "=", "r7"),
    compute64("r2", "+=", "r1"),
    load("r1", 1, ["r2", memoryAt.rules + matchesMax * matchBytes]),
    compute64("r5", "&=", 7),
    compute64("r1", ">>=", "r5"),
    compute64("r1", "&=", 1),
    jumpIf(["r1", "==", 0], "pass"),
    call(helper.processor),
    jumpIf(["r0", ">=", rows], "pass"),
    // Once more for the verifier, which does not trust a comparison that the processor may guess wrongly.
    compute64("r0", "&=", rows - 1),
    times("r0", rowBytes),
    compute64("r9", "=", "r7"),
    compute64("r9", "+=", "r0"),
    ...passIfTooOld(),
    times("r8", countBytes),
    compute64("r9", "+=", "r8"),
    compute64("r2", "=", 1),
    ...add(memoryAt.rows + rowAt.counts),
    load("r2", 4, ["r6", skbAt.length]),
    // nft counts from the IP header on.
    compute64("r2", "-=", ethernetBytes),
    ...add(memoryAt.rows + rowAt.counts + 8),
    compute64("r0", "=", verdict.drop),
    exit,
  ];
}

/** The clock costs as much as all the rest, so a processor reads it once in a tick of the kernel. Its row is in r9. */
function passIfTooOld(): Line[] {
  const tick = ["r9", memoryAt.rows + rowAt.tick] as const;
  return [
    call(helper.tick),
    load("r1", 8, tick),
    jumpIf(["r0", "==", "r1"], "in time"),
    call(helper.nowNs),
    load("r1", 8, ["r7", memoryAt.endsAtNs]),
    jumpIf(["r0", ">=", "r1"], "pass"),
    call(helper.tick),
    store(tick, 8, "r0"),
    "in time",
  ];
}

/** Calls `loadBytes` or `storeBytes`, and gives up if that fails. */
function copy(way: number, at: { packet: number; base: Register; offset: number }, bytes: number): Line[] {
  return [
    compute64("r1", "=", "r6"),
    compute64("r2", "=", at.packet),
    compute64("r3", "=", at.base),
    compute64("r3", "+=", at.offset),
    compute64("r4", "=", bytes),
    compute64("r5", "=", 0),
    call(way),
    jumpIf(["r0", "!=", 0], "pass"),
  ];
}

/** Only this machine can send a packet of that type. It has no Ethernet header. */
function takeOrder(secret: bigint): Line[] {
  return [
    load("r1", 4, ["r6", skbAt.length]),
    jumpIf(["r1", "!=", ipAt.udpData + orderBytes], "pass"),
    // Without CAP_PERFMON a program may read only what it has written itself, even where a helper has filled it.
    ...Array.from({ length: orderAt.rules / 8 + 1 }, (_, word) => store(["r10", scratchAt + 8 * word], 8, 0)),
    ...copy(helper.loadBytes, { packet: ipAt.udpData, base: "r10", offset: headAt }, orderAt.rules),
    load("r1", 8, ["r10", headAt + orderAt.secret]),
    ...constant64("r2", secret),
    jumpIf(["r1", "!=", "r2"], "pass"),
    load("r1", 4, ["r10", headAt + orderAt.number]),
    load("r2", 4, ["r7", memoryAt.number]),
    jumpIf(["r1", "<=", "r2"], "pass"),
    store(["r7", memoryAt.number], 4, "r1"),
    // Other processors shall not see half of the rules.
    store(["r7", memoryAt.matchCount], 4, 0),
    load("r8", 4, ["r10", headAt + orderAt.matchCount]),
    jumpIf(["r8", "==", 0], "taken"),
    ...copy(
      helper.loadBytes,
      { packet: ipAt.udpData + orderAt.rules, base: "r7", offset: memoryAt.rules },
      rulesBytes,
    ),
    call(helper.nowNs),
    ...constant64("r1", BigInt(orderLifeMs) * 1_000_000n),
    compute64("r0", "+=", "r1"),
    store(["r7", memoryAt.endsAtNs], 8, "r0"),
    store(["r7", memoryAt.matchCount], 4, "r8"),
    "taken",
  ];
}

/** Into the head of the order. No loop: without CAP_PERFMON, Linux 6.1 refuses one whose end the processor may guess wrongly. */
function sumCounts(rows: number): Line[] {
  const offsets = places.flatMap((place) => [place * countBytes, place * countBytes + 8]);
  const rowStarts = Array.from({ length: rows }, (_, row) => row * rowBytes);
  return [
    compute64("r1", "=", "r7"),
    compute64("r1", "+=", memoryAt.rows),
    ...offsets.flatMap((offset) => [
      compute64("r0", "=", 0),
      ...rowStarts.flatMap((start) => [
        load("r2", 8, ["r1", start + rowAt.counts + offset]),
        compute64("r0", "+=", "r2"),
      ]),
      store(["r10", headAt + orderAt.counts + offset], 8, "r0"),
    ]),
  ];
}

/** By way of loopback, which firewalls leave open. There the kernel takes multicast from 0.0.0.0, and none from its own address. */
function answer(): Line[] {
  const scratch = { base: "r10", offset: scratchAt } as const;
  const put = (packet: number, bytes: number): Line[] =>
    copy(helper.storeBytes, { packet, ...scratch }, bytes);
  return [
    store(["r10", headAt + orderAt.isAnswered], 8, 1),
    ...copy(helper.storeBytes, { packet: ipAt.udpData, base: "r10", offset: headAt }, orderAt.rules),
    ...copy(helper.loadBytes, { packet: ipAt.source, ...scratch }, 4),
    compute64("r1", "=", "r6"),
    compute64("r2", "=", ipAt.checksum),
    load("r3", 4, ["r10", scratch.offset]),
    compute64("r4", "=", 0),
    compute64("r5", "=", 4),
    call(helper.mendChecksum),
    store(["r10", scratch.offset], 8, 0),
    ...put(ipAt.source, 4),
    ...put(ipAt.udpChecksum, 2),
    compute64("r1", "=", "r6"),
    compute64("r2", "=", ethernetBytes),
    compute64("r3", "=", 0),
    call(helper.growHead),
    // The MACs of loopback are zeros, as the new head is. The type is IPv4.
    store(["r10", scratch.offset], 2, 0x0008),
    ...put(ethernetBytes - 2, 2),
    compute64("r1", "=", loopbackIndex),
    compute64("r2", "=", toIngress),
    call(helper.redirect),
    exit,
  ];
}
