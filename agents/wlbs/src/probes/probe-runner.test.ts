import type { Probe } from "@bulkhead/core/probes";
import type { PortRule } from "@bulkhead/core/wlbs";
import { sampleRule } from "@bulkhead/core/wlbs/testing/sample";
import type { CheckOutcome } from "@bulkhead/net";
import { silentLogger } from "@bulkhead/runtime";
import { ManualClock } from "@bulkhead/runtime/testing/manual-clock";
import { expect, test } from "vitest";
import { ProbeRunner, type ProbeVerdict } from "./probe-runner.ts";

const probe: Probe = {
  check: { kind: "tcp", port: 80 },
  periodMs: 1_000,
  timeoutMs: 500,
  rise: 2,
  fall: 2,
  whenAllFail: "serve",
};
const ruleWith = (change: Partial<Probe>, name = "web"): PortRule => ({
  ...sampleRule(1, { name }),
  probe: { ...probe, ...change },
});
const target = { dedicatedIp: "10.0.0.1", vip: "10.0.0.100" };

function setUp() {
  const clock = new ManualClock();
  const service = {
    outcome: { ok: true, text: "connection accepted", refused: false } as CheckOutcome,
    takesMs: 0,
    /** Overrides `outcome` for a port. */
    ports: new Map<number, CheckOutcome>(),
  };
  const asked: number[] = [];
  let atOnce = 0;
  const seen = { verdicts: [] as ProbeVerdict[], mostAtOnce: 0 };
  const runner = new ProbeRunner({
    clock,
    log: silentLogger,
    random: () => 0.5,
    onVerdict: (verdict) => seen.verdicts.push(verdict),
    runCheck: async (check) => {
      asked.push(clock.monotonicMs());
      atOnce += 1;
      seen.mostAtOnce = Math.max(seen.mostAtOnce, atOnce);
      const { outcome, takesMs } = service;
      if (takesMs > 0) await new Promise<void>((resolve) => void clock.after(takesMs, resolve));
      atOnce -= 1;
      return ("port" in check && service.ports.get(check.port)) || outcome;
    },
  });
  const fail = (text: string): void => void (service.outcome = { ok: false, text, refused: false });
  return { clock, service, asked, seen, runner, fail };
}

test("probes periodically after a random initial delay", async () => {
  const { clock, asked, runner } = setUp();
  const startedAt = clock.monotonicMs();
  runner.use([ruleWith({})], target);
  await clock.pass(3_600);
  expect(asked.map((at) => at - startedAt)).toEqual([500, 1_500, 2_500, 3_500]);
});

test("a changed probe is pending until it has a verdict", async () => {
  const { clock, runner } = setUp();
  for (const port of [80, 81]) {
    runner.use([ruleWith({ check: { kind: "tcp", port } })], target);
    expect(runner.pending()).toEqual(["web"]);
    await clock.pass(2_000);
    expect(runner.pending()).toEqual([]);
  }
});

test.each([
  ["before", true],
  ["after", false],
])("a probe requested %s its policy runs immediately, and one failure is enough", async (_, isEarly) => {
  const { clock, asked, seen, runner, fail } = setUp();
  const startedAt = clock.monotonicMs();
  fail("connection refused");
  if (isEarly) runner.probeNow(["web"]);
  runner.use([ruleWith({ fall: 5 })], target);
  if (!isEarly) runner.probeNow(["web"]);
  await clock.pass(900);
  // The clock moves in steps of 10 ms.
  expect(asked).toEqual([startedAt + 10]);
  expect(seen.verdicts).toMatchObject([{ rule: "web", health: "failing" }]);
});

test("a failure is reported after `fall` attempts, and again when its message changes", async () => {
  const { clock, seen, runner, fail, service } = setUp();
  runner.use([ruleWith({})], target);
  await clock.pass(1_000);
  fail("connection refused");
  await clock.pass(1_000);
  expect(seen.verdicts.map(({ health }) => health)).toEqual(["healthy"]);
  await clock.pass(1_000);
  service.outcome = { ok: false, text: "no response within 500 ms", refused: false, isTimeout: true };
  await clock.pass(1_000);
  const failing = { rule: "web", health: "failing", unasked: null, isOnTrial: false };
  expect(seen.verdicts.slice(1)).toEqual([
    { ...failing, text: "connection refused", failure: { probe: 0, isTimeout: false } },
    { ...failing, text: "no response within 500 ms", failure: { probe: 0, isTimeout: true } },
  ]);
  expect(runner.verdicts()).toEqual(seen.verdicts.slice(-1));
});

test("a healthy probe is overdue from a timeout until its next result", async () => {
  const { clock, seen, runner, service } = setUp();
  const passed = service.outcome;
  const timedOut = { ok: false, text: "no response within 500 ms", refused: false, isTimeout: true } as const;
  runner.use([ruleWith({})], target);
  for (const outcome of [passed, timedOut, passed, timedOut, timedOut]) {
    service.outcome = outcome;
    await clock.pass(1_000);
  }
  const shown = seen.verdicts.map(({ health, isOverdue }) => (isOverdue ? "overdue" : health));
  expect(shown).toEqual(["healthy", "overdue", "healthy", "overdue", "failing"]);
});

test("a slow check never overlaps with itself", async () => {
  const { clock, service, asked, seen, runner } = setUp();
  service.takesMs = 2_500;
  runner.use([ruleWith({})], target);
  await clock.pass(8_000);
  expect(seen.mostAtOnce).toBe(1);
  expect(asked.length).toBe(3);
});

test("an unchanged probe continues, a changed one restarts, and a removed one stops reporting", async () => {
  const { clock, service, seen, asked, runner } = setUp();
  runner.use([ruleWith({})], target);
  await clock.pass(1_000);
  runner.use([ruleWith({}), sampleRule(1, { name: "other" })], target);
  expect(runner.verdicts()).toHaveLength(1);
  runner.use([ruleWith({ fall: 5 })], target);
  expect(runner.verdicts()).toEqual([]);
  service.takesMs = 200;
  await clock.pass(600);
  runner.use([], target);
  runner.dropRemoved([]);
  const before = asked.length;
  await clock.pass(5_000);
  expect([asked.length, seen.verdicts.length]).toEqual([before, 1]);
});

test("a renamed rule is probed under both names while the old one has clients", async () => {
  const { clock, runner } = setUp();
  const probed = () => runner.verdicts().map(({ rule }) => rule);
  runner.use([ruleWith({})], target);
  runner.use([ruleWith({}, "www")], target);
  runner.dropRemoved([{ name: "web" }]);
  await clock.pass(1_000);
  expect(probed()).toEqual(["web", "www"]);
  runner.dropRemoved([{ name: "www" }]);
  expect(probed()).toEqual(["www"]);
});

const changed = { check: { kind: "tcp", port: 81 } } as const;
const [passes, fails] = [true, false];

test.each<[string, boolean, [PortRule, boolean][]]>([
  ["is the host's first", false, [[ruleWith({}), fails]]],
  [
    "replaces one that passed",
    true,
    [
      [ruleWith({}), passes],
      [ruleWith(changed), fails],
    ],
  ],
  [
    "replaces one of another name",
    true,
    [
      [ruleWith({}), passes],
      [ruleWith(changed, "www"), fails],
    ],
  ],
  [
    "is added to a rule",
    true,
    [
      [sampleRule(1, { name: "web" }), passes],
      [ruleWith({}), fails],
    ],
  ],
  [
    "replaces one that failed",
    false,
    [
      [ruleWith({}), fails],
      [ruleWith(changed), fails],
    ],
  ],
  [
    "only runs less often",
    false,
    [
      [ruleWith({}), passes],
      [ruleWith({ periodMs: 1_100 }), fails],
    ],
  ],
  [
    "has passed",
    false,
    [
      [ruleWith({}), passes],
      [ruleWith(changed), passes],
      [ruleWith(changed), fails],
    ],
  ],
  [
    "a rollback restored",
    false,
    [
      [ruleWith({}), passes],
      [ruleWith(changed), fails],
      [ruleWith({}), fails],
    ],
  ],
])("a failing probe that %s is on trial: %s", async (_, isOnTrial, steps) => {
  const { clock, service, seen, runner } = setUp();
  for (const [rule, ok] of steps) {
    service.outcome = { ok, text: "result", refused: false };
    runner.use([rule], target);
    runner.dropRemoved([]);
    await clock.pass(2_500);
  }
  expect(seen.verdicts.at(-1)).toMatchObject({ health: "failing", isOnTrial });
});

const refused = { ok: false, text: "connection refused", refused: true };
const withSecond = (change: Partial<Probe> = {}): PortRule => ({
  ...ruleWith({}),
  moreProbes: [{ ...probe, ...changed, ...change }],
});

test("of several probes all must pass, and the verdict names those that fail", async () => {
  const { clock, service, seen, runner } = setUp();
  runner.use([withSecond({ periodMs: 3_000 })], target);
  await clock.pass(1_000);
  expect(seen.verdicts).toEqual([]);
  await clock.pass(1_000);
  for (const port of [81, 80]) {
    service.ports.set(port, refused);
    await clock.pass(6_000);
  }
  expect(seen.verdicts.map(({ health, text }) => `${health}: ${text}`)).toEqual([
    "healthy: TCP 80: connection accepted; TCP 81: connection accepted",
    "failing: TCP 81: connection refused",
    "failing: TCP 80: connection refused; TCP 81: connection refused",
  ]);
});

test("an added probe is on trial unless a proven one fails too, and its removal counts at once", async () => {
  const { clock, service, seen, runner } = setUp();
  service.ports.set(81, refused);
  runner.use([ruleWith({})], target);
  await clock.pass(1_000);
  runner.use([withSecond()], target);
  await clock.pass(2_000);
  service.ports.set(80, refused);
  await clock.pass(2_000);
  service.ports.delete(80);
  await clock.pass(2_000);
  runner.use([ruleWith({})], target);
  expect(seen.verdicts.map(({ health, isOnTrial }) => [health, isOnTrial])).toEqual([
    ["healthy", false],
    ["failing", true],
    ["failing", false],
    ["failing", true],
    ["healthy", false],
  ]);
});

test("a probe that cannot run is named, and does not hide the failure of another", async () => {
  const { clock, service, seen, runner, fail } = setUp();
  service.ports.set(81, { ...refused, text: "no such file", isUnasked: true });
  runner.use([withSecond()], target);
  await clock.pass(1_000);
  fail("connection refused");
  await clock.pass(2_000);
  expect(seen.verdicts).toMatchObject([
    { health: "unknown", unasked: "TCP 81: no such file" },
    { health: "failing", text: "TCP 80: connection refused", unasked: "TCP 81: no such file" },
  ]);
});

test("a recheck waits a second for a rare probe, also during an attempt", async () => {
  const { clock, asked, runner, service } = setUp();
  const startedAt = clock.monotonicMs();
  const finished: number[] = [];
  const recheck = () => void runner.recheck(1_000).then(() => finished.push(clock.monotonicMs() - startedAt));
  service.takesMs = 200;
  runner.use([ruleWith({ periodMs: 60_000 })], target);
  await clock.pass(31_000);
  recheck();
  await clock.pass(1_100);
  recheck();
  await clock.pass(70_000);
  expect(asked.map((at) => at - startedAt)).toEqual([30_000, 32_000, 33_200, 93_200]);
  expect(finished).toEqual([32_200, 33_400]);
});

test("a recheck can begin at once, and the probe then keeps its period", async () => {
  const { clock, asked, runner } = setUp();
  const startedAt = clock.monotonicMs();
  runner.use([ruleWith({ periodMs: 60_000 })], target);
  await clock.pass(31_000);
  void runner.recheck(0);
  await clock.pass(70_000);
  // The clock moves in steps of 10 ms.
  expect(asked.map((at) => at - startedAt)).toEqual([30_000, 31_010, 91_010]);
});

test("rechecks do not make a probe fail sooner than its period allows", async () => {
  const { clock, runner, seen, fail } = setUp();
  runner.use([ruleWith({ periodMs: 10_000 })], target);
  await clock.pass(6_000);
  fail("timed out");
  for (let second = 0; second < 10; second += 1) {
    void runner.recheck(1_000);
    await clock.pass(1_000);
  }
  expect(seen.verdicts.map(({ health }) => health)).toEqual(["healthy"]);
  await clock.pass(1_000);
  expect(seen.verdicts.map(({ health }) => health)).toEqual(["healthy", "failing"]);
});
