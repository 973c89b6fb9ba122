import { describe, expect, it } from "vitest";
import { ampleBytes, type DiskUsage, type LowDisk, lowDisks } from "../fleet/index.ts";
import { samplePair } from "../mscs/testing/sample.ts";
import { samplePolicy } from "../wlbs/testing/sample.ts";
import {
  type ControllerReadiness,
  controllerRisks,
  diskProblem,
  fencingRisks,
  judgeReadiness,
  type MachineReport,
  type Member,
  machineRisks,
  membersOf,
  type Risk,
  timerRisks,
} from "./index.ts";

const dayMs = 86_400_000;
const now = 1_000 * dayMs;
const front = samplePolicy(2);
const host = membersOf({
  ...front,
  rules: front.rules.map((rule) => ({ ...rule, unit: "nginx" })),
})[0] as Member;
const node = membersOf(samplePair({ tokenMs: 3_000 }))[0] as Member;
const summary = (risks: Risk[]): string => risks.map(({ severity, code }) => `${severity} ${code}`).join();

const server = {
  protocol: "tcp",
  address: "*",
  port: 80,
  program: "nginx",
  unit: "nginx.service",
  state: "enabled",
  startsAtBoot: true,
} as const;
const healthy: MachineReport = {
  units: { value: [] },
  servers: { value: [server] },
  disks: { value: [] },
  clock: { value: true },
  conntrack: { value: null },
  updates: { value: null },
  pauses: { value: [] },
};
const risksOf = (member: Member, change: Partial<MachineReport>): Risk[] =>
  machineRisks(member, { report: { ...healthy, ...change }, clockAheadMs: 0, lowDisks: [] });
const table = (entries: number, evicted = 0) => ({ conntrack: { value: { entries, max: 100, evicted } } });
const pause = (ms: number) => ({ pauses: { value: [{ at: now, ms }] } });

it.each<[string, Member, Partial<MachineReport>, string]>([
  ["a healthy host", host, {}, ""],
  ["a part that failed", host, { clock: { error: "no bus" } }, "unchecked not-checked"],
  ["a forwarded port", host, { servers: { value: [] } }, "unchecked not-checked"],
  [
    "a server in a container",
    host,
    { servers: { value: [{ ...server, startsAtBoot: null }] } },
    "unchecked not-checked",
  ],
  ["a table without room for the peer's clients", host, table(50), "serious conntrack-filling"],
  ["the same table on a pair", node, table(50), ""],
  ["a table that has overflowed", node, table(1, 5), "warning conntrack-filling"],
  ["a short pause", node, pause(2_000), ""],
  ["a near miss", node, pause(3_000), "warning machine-paused"],
  ["a pause that fences", node, pause(4_500), "serious machine-paused"],
])("judges %s", (_, ...[member, change, expected]) =>
  expect(summary(risksOf(member, change))).toBe(expected),
);

it.each([
  ["metal", 3_000, ""],
  ["metal", 1_000, "warning timers-short"],
  ["virtual", 3_000, "serious timers-short"],
  ["virtual", 5_000, ""],
] as const)("judges a pair on %s with a token of %i ms", (kind, tokenMs, expected) => {
  const platform = { kind, technology: null, hasWatchdog: false, hasSbd: false };
  expect(summary(timerRisks(membersOf(samplePair({ tokenMs })), () => platform))).toBe(expected);
});

it.each([
  [{}, ""],
  [{ node: "other" }, "serious"],
  [{ hasFailed: true }, "serious"],
  [{ hasChanged: true }, "serious"],
  [{ at: now - 200 * dayMs }, "warning"],
])("judges a fence test with %j", (change, expected) => {
  const proof = {
    pair: node.place.name,
    node: node.node,
    at: now,
    hasFailed: false,
    hasChanged: false,
    ...change,
  };
  expect(fencingRisks(node, [proof], now)[0]?.severity ?? "").toBe(expected);
});

it.each<[Partial<ControllerReadiness>, string]>([
  [{}, ""],
  [{ contacts: [{ name: "duty", state: "failing" }] }, "serious no-alert-contact"],
  [{ lastBackupAt: now - 8 * dayMs }, "warning no-recent-backup"],
  [{ lastNightlyBackupAt: now }, ""],
  [{ lastBackupAt: null, lastNightlyBackupAt: now }, "warning backup-on-controller"],
  [{ lastBackupAt: now - 8 * dayMs, lastNightlyBackupAt: now }, "warning backup-on-controller"],
  [{ lastBackupAt: null, lastNightlyBackupAt: now - 8 * dayMs }, "warning no-recent-backup"],
  [{ lastBackupAt: null }, "serious no-recent-backup"],
  [{ database: { sslmode: "require", verifies: "nothing" } }, "serious database-unverified"],
  [{ lastBackupAt: null, lastCopyAt: now - dayMs, isPassphraseSaved: true }, ""],
  [{ lastBackupAt: null, lastCopyAt: now - 3 * dayMs, isPassphraseSaved: true }, "warning no-recent-backup"],
  [{ lastCopyAt: now }, "serious passphrase-not-saved"],
  [{ hasDeadMansSwitch: false }, "serious no-dead-mans-switch"],
  [{ standbys: [] }, ""],
  [{ standbys: [{ url: "b", obstacle: "It is offline." }] }, "warning single-controller"],
])("judges a controller with %j", (change, expected) => {
  const facts: ControllerReadiness = {
    place: { kind: "controller", name: "a" },
    contacts: [{ name: "duty", state: "ready" }],
    hasDeadMansSwitch: true,
    lastBackupAt: now,
    lastCopyAt: null,
    isPassphraseSaved: false,
    database: { sslmode: "prefer", verifies: "local" },
    standbys: [{ url: "b", obstacle: null }],
    ...change,
  };
  expect(summary(controllerRisks(facts, now))).toBe(expected);
});

it("an acceptance holds until its risk becomes more severe", () => {
  const accepted = risksOf(node, table(80)).map((risk) => ({
    ...risk,
    reason: "Known.",
    by: "ada",
    at: now,
  }));
  expect(judgeReadiness(risksOf(node, table(85)), accepted).risks).toMatchObject([
    { acceptance: { by: "ada" } },
  ]);
  expect(judgeReadiness(risksOf(node, table(95)), accepted).verdict).toBe("not-ready");
  expect(judgeReadiness([], accepted)).toEqual({ verdict: "ready", risks: [], unusedAcceptances: accepted });
});

describe("a disk", () => {
  const disk = (change: Partial<DiskUsage>): DiskUsage[] => [
    { path: "/", totalBytes: 100e9, freeBytes: 50e9, totalInodes: 0, freeInodes: 0, ...change },
  ];

  it("that hovers around the limit is low once", () => {
    let low: LowDisk[] = [];
    const states = [11e9, 9e9, 11e9, 9e9, 13e9, 11e9].map((freeBytes) => {
      low = lowDisks(disk({ freeBytes }), low, ampleBytes.own);
      return low.length;
    });
    expect(states).toEqual([0, 1, 1, 1, 0, 0]);
  });

  it("of a container's host may be mostly used", () => {
    expect(lowDisks(disk({ freeBytes: 2e9 }), [], ampleBytes.shared)).toEqual([]);
  });

  it.each([
    ["/", "error"],
    ["/var", "error"],
    ["/swap", "warn"],
  ])("at %s without inodes has the severity %s", (path, severity) => {
    const low = lowDisks(disk({ path, totalInodes: 1e6 }), [], ampleBytes.own);
    expect(low.map((each) => diskProblem(host, each))).toMatchObject([
      { severity, message: expect.stringContaining("100 % of its inodes") },
    ]);
  });
});

it("offers once to add the unit that serves a rule, unless it is a container runtime", () => {
  const { risks } = judgeReadiness(
    membersOf(front).flatMap((member) => risksOf(member, {})),
    [],
  );
  const action = { kind: "addUnit", unit: "nginx.service", rules: [front.rules[0]?.name] };
  expect(risks).toMatchObject([{ code: "no-unit", severity: "note", repair: { actions: [action] } }]);
  const servers = { value: [{ ...server, unit: "docker.service", startsAtBoot: null }] };
  expect(summary(risksOf(membersOf(front)[0] as Member, { servers }))).toBe("unchecked not-checked");
});
