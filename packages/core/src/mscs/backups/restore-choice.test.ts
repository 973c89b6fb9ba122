import { describe, expect, it } from "vitest";
import { render } from "../../fleet/index.ts";
import { rangesText } from "../../format/format.ts";
import { type Archive, leadsTo, type Reading, type StoredBackup } from "./archive.ts";
import { rangesOf, spansOf } from "./restorable.ts";
import { chooseRestore, findEnd, targetOf } from "./restore-choice.ts";
import { lineageOf, lsnOf, segmentName, shutdownNote } from "./timelines.ts";
import type { Segment, Stamp } from "./wal-segment.ts";

const bytes = 2 ** 24;
const kinds = { c: "commit", m: "restore-point", p: "promotion", s: "shutdown", t: "two-phase" } as const;
const place = (segment: number, index = 0) => segment * bytes + (index + 1) * 1_000;
const promoted = "no recovery target specified";
const fork = (parent: number, position: number, reason = "after LSN") =>
  `${parent}\t${lsnOf(position)}\t${reason}\n`;

function backup(label: string, second: number, [timeline, segment]: [number, number]): StoredBackup {
  const name = segmentName(timeline, segment, bytes);
  const position = lsnOf(segment * bytes + 500);
  return {
    label,
    finishedAt: second * 1_000,
    bytes: 1,
    firstSegment: name,
    lastSegment: name,
    position,
    isDamaged: false,
  };
}

/** `wal` has each segment as TIMELINE:NUMBER, and its records as a letter and a second. */
function repository(
  wal: Record<string, string>,
  backups: StoredBackup[],
  histories: Record<number, string> = {},
) {
  const segments = new Map(
    Object.entries(wal).map(([key, records]): [string, Segment] => {
      const [timeline = 0, number = 0] = key.split(":").map(Number);
      const stamps = (records.match(/\S+/g) ?? []).map(
        (record, index): Stamp => ({
          kind: kinds[record[0] as "c"],
          position: place(number, index),
          at: Number(record.slice(1)) * 1_000,
        }),
      );
      return [segmentName(timeline, number, bytes), { bytes, stamps, open: null, lead: null }];
    }),
  );
  const archive: Archive = {
    systemId: "1",
    major: "15",
    path: "",
    lastSegment: null,
    backups,
    runs: [...segments.keys()].sort().map((name) => [name, name]),
    histories: Object.entries(histories).map(([id, history]) => ({ id: Number(id), history })),
  };
  const reads = new Set<string>();
  function read<Result>(reading: Reading<Result>): Result {
    let next = reading.next();
    for (; !next.done; next = reading.next(segments.get(next.value.segment)!)) reads.add(next.value.segment);
    return next.value;
  }
  const plan = (second: number | null, label: string | null = null) => {
    const choice = read(chooseRestore([archive], { at: second && second * 1_000, backup: label }));
    if ("objection" in choice) return render(choice.objection);
    const end = read(findEnd(choice));
    const labels = choice.backups.map((one) => one.label).join(" ");
    return {
      labels,
      lastCommit: end.lastCommitAt && end.lastCommitAt / 1_000,
      ...targetOf(choice, end, choice.backups[0]!),
    };
  };
  const shown = (isCurrent = false) =>
    rangesText(rangesOf(read(spansOf([archive], { isCurrent }))), (at) => `${at / 1_000}`);
  return { plan, shown, reads };
}

const [early, late] = [backup("early", 100, [1, 1]), backup("late", 200, [1, 3])];
const first = { "1:1": "", "1:2": "c110 c120 c150", "1:3": "", "1:4": "c210 c220 m230" };
const refused = expect.stringContaining("No backup leads to") as string;

describe("on one timeline", () => {
  const { plan, shown } = repository(first, [early, late]);

  it.each([
    [99, refused],
    [100.5, refused],
    [101, { labels: "early", lastCommit: null, position: null }],
    [120, { labels: "early", lastCommit: 120, position: place(2, 1) }],
    [149, { labels: "early", lastCommit: 120, position: place(2, 1) }],
    [205, { labels: "late early", lastCommit: 150, position: null }],
    [229, { labels: "late early", lastCommit: 220, position: place(4, 1) }],
    [231, refused],
    [null, { lastCommit: 220 }],
  ])("the time %s stops right after its last commit", (second, expected) => {
    expect([plan(second)]).toMatchObject([expected]);
  });

  it("shows the times up to the last record, or to the present", () => {
    expect([shown(), shown(true)]).toEqual([["101 to 229"], ["101 to now"]]);
  });

  it("leaves out the times between a gap and the next backup", () => {
    const gap = repository({ ...first, "1:6": "c300", "1:7": "", "1:8": "c410 m420" }, [
      early,
      backup("new", 400, [1, 7]),
    ]);
    expect([gap.shown(), gap.plan(350), gap.plan(415)]).toMatchObject([
      ["101 to 229", "401 to 419"],
      refused,
      { labels: "new" },
    ]);
    expect(repository({ ...first, "1:6": "c300" }, [early]).plan(null)).toContain("A WAL segment is missing");
  });

  it("passes over a damaged backup, unless it is named", () => {
    const damaged = { ...late, isDamaged: true };
    const both = repository(first, [early, damaged]);
    expect([both.plan(null), both.plan(null, "late")]).toMatchObject([
      { labels: "early" },
      { labels: "late" },
    ]);
    const only = repository(first, [damaged]);
    expect([only.shown(), only.plan(215), only.plan(215, "other")]).toEqual([
      [],
      expect.stringContaining("--backup late"),
      expect.stringContaining("There is no backup other"),
    ]);
  });

  it("keeps a prepared transaction, and no commit that follows a later one", () => {
    expect(repository({ "1:1": "c110 t120 c130" }, [early]).plan(125)).toMatchObject({
      lastCommit: 110,
      position: place(1, 1),
    });
    const disorder = {
      "1:1": "c110",
      "1:2": "c119.9 c120.1",
      "1:3": "c119.99",
      "1:4": "c130",
      "1:5": "c140",
    };
    expect(repository(disorder, [early]).plan(120)).toMatchObject({ lastCommit: 119.9 });
  });

  it("reads few of many segments", () => {
    const many = Array.from({ length: 5_000 }, (_, index) => [
      `1:${index + 1}`,
      index % 3 ? "" : `c${index + 110}`,
    ]);
    const large = repository(Object.fromEntries(many) as never, [early]);
    expect(large.plan(3_333)).toMatchObject({ lastCommit: 3_332 });
    expect(large.reads.size).toBeLessThan(40);
  });
});

describe("after a restore to 125 s, at 300 s", () => {
  const wal = { ...first, "2:2": "c110 c120 s300 m300.5", "2:3": "c400 m410" };
  const history = fork(1, place(2, 1) + 50);

  it.each([
    [160, { labels: "early", timeline: 1, lastCommit: 150 }],
    [225, { labels: "late early", timeline: 1, lastCommit: 220 }],
    [250, refused],
    [350, { labels: "early", timeline: 1, lastCommit: 120 }],
    [null, { labels: "early", timeline: 2, lastCommit: 400 }],
  ])("the time %s is on the history that was served then", (second, expected) => {
    expect([repository(wal, [early, late], { 2: history }).plan(second)]).toMatchObject([expected]);
  });

  it("has the last moments before it, if the archive reaches the shutdown", () => {
    const noted = (segment: number) =>
      repository(wal, [early, late], { 2: shutdownNote(1, segment * bytes + 40) + history });
    expect([noted(5).shown(), noted(5).plan(250)]).toMatchObject([
      ["101 to 409"],
      { timeline: 1, lastCommit: 220 },
    ]);
    expect(noted(6).shown()).toEqual(["101 to 229", "301 to 409"]);
  });

  it("never turns to the new timeline for a segment that the old one lacks", () => {
    const { "1:4": _lost, ...rest } = wal;
    expect(repository(rest, [early, late], { 2: history }).plan(225)).toEqual(refused);
  });

  it("finds nothing if no backup leads to the new timeline", () => {
    expect(repository(wal, [late], { 2: history }).plan(null)).toContain("no backup leads to the end");
  });

  it("ignores a copy that was restored while production continued", () => {
    const { plan } = repository({ ...wal, "1:5": "c390 m420" }, [early, late], { 2: history });
    expect([plan(405), plan(null)]).toMatchObject([
      { timeline: 1, lastCommit: 390 },
      { timeline: 1, lastCommit: 390 },
    ]);
  });
});

describe("after a failover at 300 s", () => {
  const histories = { 2: fork(1, place(5, 2) - 50, promoted) };
  const wal = { ...first, "2:5": "c240 c250 p300 c310 m320" };

  it("continues the history, and borrows the last WAL of the former timeline", () => {
    const { plan, shown } = repository(wal, [early], histories);
    expect([shown(), plan(245), plan(315)]).toMatchObject([
      ["101 to 319"],
      {
        timeline: 1,
        lastCommit: 240,
        borrowed: { source: segmentName(2, 5, bytes), name: segmentName(1, 5, bytes), bytes: 2_950 },
      },
      { timeline: 2, lastCommit: 310, borrowed: null },
    ]);
  });

  it("has the commits that a forced promotion has left behind only until then", () => {
    const { plan } = repository({ ...wal, "1:5": "c240 c250 c260 m270" }, [early], histories);
    expect([plan(265), plan(280), plan(305)]).toMatchObject([
      { lastCommit: 260 },
      refused,
      { lastCommit: 250 },
    ]);
  });

  it("doesn't take a restore to the end of the archive for a failover", () => {
    expect(repository({ ...wal, "2:5": "c240 c250 s300 m320" }, [early], histories).plan(280)).toEqual(
      refused,
    );
  });
});

it("follows a backup's own timeline, whose history file may have expired", () => {
  expect(repository({ "10:1": "c410" }, [backup("new", 400, [10, 1])]).plan(null)).toMatchObject({
    timeline: 10,
  });
});

it("compares positions as numbers, and accepts a backup without one", () => {
  const lineage = lineageOf({ id: 3, history: "# A comment\n1\t1/0\tx\n\n2\t2/0\tx\n" });
  const backups = (
    [
      [1, "0/FFFFFFFF"],
      [2, "10/0"],
      [1, null],
      [4, "0/0"],
    ] as const
  ).map(([timeline, position]) => ({ ...backup("", 0, [timeline, 1]), position }));
  expect(backups.map((one) => leadsTo(one, lineage))).toEqual([true, false, true, false]);
});

it("ends an ancestor where a later restore has branched off", () => {
  expect(lineageOf({ id: 3, history: "1\t0/90\tx\n2\t0/50\tx\n" }).map(({ end }) => end)).toEqual([
    0x50,
    0x50,
    Infinity,
  ]);
});
