/**
 * Commands, probes, key rotation and thread failures with real packets: three kernels, each with the real WLBS module,
 * and one client (see `testing/commands-scenario.ts`).
 */
import { beforeAll, describe, expect, test } from "vitest";
import { canRunScenarios, runScenario } from "./testing/run-scenario.ts";

interface CheckResult {
  same: number;
  of: number;
}

interface Broken {
  web: CheckResult;
  error: string;
  fresh: { of: number; asPredicted: number };
}

interface Answer {
  code: string;
  message: string;
}

interface ScenarioResults {
  rule: {
    codes: string[];
    onHost2: number;
    whileDraining: { open: CheckResult; takers: Record<string, number> };
    whileDisabled: { open: CheckResult; shop: CheckResult; takers: Record<string, number> };
    after: Record<string, number>;
  };
  probe: {
    text: string;
    shopKept: boolean;
    others: string[];
    takers: Record<string, number>;
    health: string;
  };
  deadline: { answer: Answer; onHost2: number; during: string; stoppedMs: number; rest: CheckResult };
  suspend: { codes: string[] };
  keys: { convergences: number[]; rejected: Record<string, number>[]; whole: boolean };
  busy: { looks: number; leaseLived: number; epochKept: boolean; convergences: number[] };
  throw: Broken;
  hang: Broken;
  questions: { accepting: number; texts: string[]; port: Answer; macs: Answer; unusable: Answer };
  answers: { connections: number; twice: number };
}

let results: ScenarioResults;

function expectUnbroken(...all: CheckResult[]): void {
  for (const { same, of } of all) expect(same).toBe(of);
}

describe.skipIf(!canRunScenarios)("commands on three hosts", () => {
  beforeAll(async () => {
    results = (await runScenario("commands-scenario.ts")) as ScenarioResults;
  }, 600_000);

  test("a draining rule keeps only existing connections, a disabled one keeps none, and others are unaffected", () => {
    const { codes, onHost2, whileDraining, whileDisabled, after } = results.rule;
    expect(codes).toEqual(["ok", "ok", "already", "not-found", "ok"]);
    expect(onHost2).toBeGreaterThan(0);
    expectUnbroken(whileDraining.open, whileDisabled.open, whileDisabled.shop);
    expect([whileDraining.open.of, whileDisabled.open.of]).toEqual([60, 60 - onHost2]);
    expect(Object.keys(whileDraining.takers)).toEqual(["host-1", "host-3"]);
    expect(Object.keys(whileDisabled.takers)).toEqual(["host-1", "host-3"]);
    expect(Object.keys(after)).toEqual(["host-1", "host-2", "host-3"]);
  });

  test("a failing probe moves its rule off this host only, reports the error, and recovers", () => {
    expect(results.probe).toMatchObject({
      text: "connection refused",
      shopKept: true,
      others: ["healthy", "healthy"],
      health: "healthy",
    });
    expect(Object.keys(results.probe.takers)).toEqual(["host-1", "host-3"]);
  });

  test("a drain stops at its deadline without affecting other hosts' connections", () => {
    const { answer, onHost2, during, stoppedMs, rest } = results.deadline;
    expect([answer.code, during]).toEqual(["ok", "draining"]);
    expect(onHost2).toBeGreaterThan(0);
    expect(stoppedMs).toBeGreaterThanOrEqual(3_000);
    expectUnbroken(rest);
    expect(rest.of).toBe(60 - onHost2);
  });

  test("a suspended host accepts only resume, even after an agent restart", () => {
    expect(results.suspend.codes).toEqual(["ok", "suspended", "suspended", "suspended", "ok", "ok"]);
  });

  test("keys rotate host by host without a convergence or a rejected heartbeat", () => {
    expect(results.keys).toEqual({ convergences: [0, 0, 0], rejected: [{}, {}, {}], whole: true });
  });

  test("blocking the main thread for four seconds costs neither the lease nor the membership", () => {
    const { looks, leaseLived, epochKept, convergences } = results.busy;
    // On a busy machine each check takes most of a second, so three of them outlast any lease.
    expect(looks).toBeGreaterThan(2);
    expect(leaseLived).toBe(looks);
    expect([epochKept, ...convergences]).toEqual([true, 0, 0]);
  });

  test.each(["throw", "hang"] as const)("a failed thread (%s) is replaced and connections survive", (how) => {
    const { web, error, fresh } = results[how];
    expectUnbroken(web);
    expect(fresh.asPredicted).toBe(fresh.of);
    expect(error).toContain(how === "throw" ? "crashed by the test" : "did not respond for 5 s");
  });

  test("queries return the expected output, and exactly one host accepts a packet", () => {
    const { accepting, texts, port, macs, unusable } = results.questions;
    expect(accepting).toBe(1);
    expect(texts[0]).toContain("Host 1 converged (as DEFAULT) with the following host(s)");
    expect(texts[1]).toContain("Convergence history");
    expect(texts[2]).toContain("10.9.0.1/24 on eth0");
    expect(texts[3]).toContain("rule web");
    expect(port).toMatchObject({ code: "ok", message: expect.stringContaining("shop") });
    expect(macs.message).toContain("03:bf:0a:09:00:64");
    expect(unusable).toMatchObject({
      code: "refused",
      message: expect.stringContaining("does not list host-1"),
    });
  });

  test("no connection was answered by two kernels", () => {
    expect(results.answers.connections).toBeGreaterThan(300);
    expect(results.answers.twice).toBe(0);
  });
});
