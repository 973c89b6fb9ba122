import { tmpdir } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { expect, it } from "vitest";
import { stalledDiskReader } from "./stalled-disks.ts";

const stats = ({ writes = 0, discards = 0, inFlight = 1 }) =>
  `7 0 0 0 ${writes} 0 0 0 ${inFlight} 0 0 ${discards} 0 0 0 0 0`;

it.each<[string, (round: number) => string[], boolean]>([
  ["an idle disk", () => [stats({ inFlight: 0 })], false],
  ["a busy disk", (round) => [stats({ writes: round })], false],
  ["a disk that is being trimmed", (round) => [stats({ discards: round })], false],
  ["a disk that completes nothing", () => [stats({})], true],
  ["one of two devices that completes nothing", (round) => [stats({ writes: round }), stats({})], true],
  ["a file system without devices", () => [], false],
])("%s", async (_, devices, isStalled) => {
  let round = 0;
  const read = stalledDiskReader(
    { monotonicMs: () => round * 5_000 },
    () => [tmpdir()],
    () => devices(round),
  );
  for (; round < 3; round += 1) {
    read();
    // The reader's own test of the directory runs in the background.
    await pause(20);
  }
  expect(read()).toEqual(isStalled ? [tmpdir()] : []);
});
