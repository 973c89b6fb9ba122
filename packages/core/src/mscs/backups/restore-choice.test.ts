import { expect, it } from "vitest";
import { chooseRestore, leadsTo, type StoredBackup } from "./restore-choice.ts";

function backup(label: string, second: number, [timeline, position]: [number, string | null]): StoredBackup {
  const lastSegment = `${timeline.toString(16).padStart(8, "0")}0000000000000001`;
  return { label, finishedAt: second * 1000, bytes: 1, lastSegment, position };
}

const [early, late] = [backup("early", 100, [1, "0/1000"]), backup("late", 200, [1, "0/9000"])];
/** A restore at 300 s went back to a time between those two backups. */
const restored = { id: 2, history: "1\t0/5000\tbefore 2027-01-01\n", archivedAt: 300_000 };

it.each([
  [99, undefined],
  [100.5, undefined],
  [101, "early"],
  [250, "late"],
  [null, "late"],
])("on one timeline, the time %s starts from %s", (second, label) => {
  expect(chooseRestore([late, early], [], second && second * 1000)?.backup.label).toBe(label);
});

it.each([
  [150, "early", [1, 2]],
  [250, "late", [1]],
  [350, "early", [2]],
  [null, "early", [2]],
])("after a restore, the time %s starts from %s on the timelines %j", (second, label, timelines) => {
  expect(chooseRestore([early, late], [restored], second && second * 1000)).toMatchObject({
    backup: { label },
    timelines,
  });
});

it("finds nothing if no backup leads to the timeline", () => {
  expect(chooseRestore([late], [restored], null)).toBeNull();
  expect(chooseRestore([], [], null)).toBeNull();
});

it("follows a backup's own timeline, whose history file may have expired", () => {
  expect(chooseRestore([early, backup("new", 400, [10, "1/0"])], [], null)?.timelines).toEqual([10]);
});

it("compares positions as numbers, and accepts a backup without one", () => {
  const timeline = { id: 3, history: "1\t1/0\tx\n\n2\t2/0\tx\n" };
  const backups = [
    backup("", 0, [1, "0/FFFFFFFF"]),
    backup("", 0, [2, "10/0"]),
    backup("", 0, [1, null]),
    backup("", 0, [4, "0/0"]),
  ];
  expect(backups.map((one) => leadsTo(one, timeline))).toEqual([true, false, true, false]);
});
