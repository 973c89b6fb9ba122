import { expect, it } from "vitest";
import { fullRepositories, isSetupOutdated, refuseCopy, refuseWriting, roomForCopy } from "./room.ts";

const disk = (freeBytes: number): { bytes: number; freeBytes: number } => ({ bytes: 10_000, freeBytes });

it("begins a copy only with room for it, and stops writing at the reserve", () => {
  const needed = roomForCopy(100, 10_000);
  expect(refuseCopy("/srv", disk(needed), 100)).toBeNull();
  expect(refuseCopy("/srv", disk(needed - 1), 100)?.code).toBe("no-room-for-copy");
  expect(refuseWriting("/srv", disk(1_000))).toBeNull();
  expect(refuseWriting("/srv", disk(999))?.code).toBe("reserve-reached");
});

it("closes a repository at the reserve, and opens it only with more room", () => {
  const disks = new Map(Object.entries({ a: disk(999), b: disk(1_000), c: disk(1_099), d: disk(1_101) }));
  expect(fullRepositories(disks, ["c", "d"])).toEqual(["a", "c"]);
});

it.each([
  ["1", [], false],
  ["2", [], true],
  ["1", ["a"], true],
  [null, ["a"], false],
])("with the program %s and the full repositories %j, sets up again: %s", (programStamp, full, expected) => {
  expect(isSetupOutdated({ programStamp: "1", full: [] }, { programStamp, full })).toBe(expected);
});
