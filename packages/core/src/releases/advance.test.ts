/** One host of a release, and its migration. The controller's tests cover whole releases. */
import { describe, expect, it } from "vitest";
import { render, verbatim } from "../fleet/index.ts";
import { ModelFleet } from "../patching/testing/model-fleet.ts";
import { advanceRelease } from "./advance.ts";
import { lockWaitText } from "./lock-waits.ts";
import { advanceMigration, type MigrationState } from "./migration.ts";
import { planRelease } from "./plan.ts";
import { releaseDefaults } from "./request.ts";

function releasing(): ModelFleet {
  const model = new ModelFleet();
  const machine = model.machine.bind(model);
  model.updateMs = 2_000;
  model.machine = (name) => {
    const version = model.now >= (model.node(name).updateEndsAt ?? Number.POSITIVE_INFINITY) ? "2" : "1";
    return { ...machine(name), installed: { cluster: "web", version, unfinished: null } };
  };
  model.advance = (progress, input) => {
    const report = input.watch.report && { ...input.watch.report, output: "" };
    return advanceRelease(
      progress,
      { ...input, isUndoable: true },
      { version: "2", isCatchUp: false, report },
    );
  };
  return model;
}

describe("a host", () => {
  it("is drained, changed and returned within seconds, without a reboot", () => {
    const model = releasing();
    expect(model.run("web-1", releaseDefaults).state).toBe("done");
    expect(model.actions).toEqual(["wlbs.drainstop web-1", "patch.start web-1", "wlbs.start web-1"]);
    expect(model.now).toBeLessThan(12_000);
  });

  it("is asked about its script often at first, and then once a second", () => {
    const model = releasing();
    const { advance } = model;
    const pauses: number[] = [];
    model.updateMs = 13_000;
    model.advance = (progress, input) => {
      const next = advance(progress, input);
      if (next.decision.kind === "wait" && next.decision.pauseMs) pauses.push(next.decision.pauseMs);
      return next;
    };
    model.run("web-1", releaseDefaults);
    expect(pauses).toEqual([100, 100, 200, 300, 400, 500, 600, 700, 800, 900, 1_000, 1_000, 1_000]);
  });

  it("stays drained if only a new attempt shows that its probe fails", () => {
    const model = releasing();
    model.onHealthCheck = () => (model.node("web-1").isBroken = model.progress?.phase === "recover");
    expect(model.run("web-1", releaseDefaults)).toMatchObject({ state: "failed", isLeftOut: true });
    expect(model.actions).not.toContain("wlbs.start web-1");
    expect(model.now).toBeLessThan(40_000);
  });

  it("must pass a probe that failed before the release", () => {
    const model = releasing();
    model.node("web-1").isBroken = true;
    const machine = model.machine.bind(model);
    model.machine = (name) => ({
      ...machine(name),
      defects: name === "web-1" ? { "web/http": verbatim("502") } : {},
    });
    expect(model.run("web-1", releaseDefaults)).toMatchObject({ state: "failed", isLeftOut: true });
  });

  it("names the cause of its failure before a drain's timeout", () => {
    const model = releasing();
    model.node("web-1").connections = 100;
    model.onSend = (action) => (model.node("web-1").isFirewalled ||= action === "patch.start");
    expect(model.run("web-1", releaseDefaults).message).toMatch(/^web.*\. The drain timed out with/);
  });

  it("is taken out again if its clients fail", () => {
    const model = releasing();
    model.onSend = (action) => (model.node("web-1").isFirewalled ||= action === "patch.start");
    expect(model.run("web-1", releaseDefaults)).toMatchObject({ state: "failed", isLeftOut: true });
  });

  it("is finished although another host goes down, which is then skipped", () => {
    const model = releasing();
    model.onSend = (action) => {
      if (action === "patch.start") model.node("web-3").offUntil = Number.POSITIVE_INFINITY;
    };
    expect(model.run("web-1", releaseDefaults).state).toBe("done");
    expect(model.run("web-3", releaseDefaults).state).toBe("skipped");
  });

  it("is skipped if it goes down during its drain", () => {
    const model = releasing();
    model.onSend = (action) => {
      if (action === "wlbs.drainstop") model.node("web-1").offUntil = Number.POSITIVE_INFINITY;
    };
    expect(model.run("web-1", releaseDefaults)).toMatchObject({ state: "skipped", isLeftOut: true });
  });

  it("gets the version and stays out if it was stopped, and is skipped in maintenance", () => {
    const model = releasing();
    model.node("web-1").standing = "out";
    model.taken.set("web-2", "maintenance 1");
    expect(model.run("web-1", releaseDefaults).state).toBe("done");
    expect(model.run("web-2", releaseDefaults).state).toBe("skipped");
    expect(model.actions).toEqual(["patch.start web-1"]);
  });
});

it("an undo leaves a host stopped if no probe would keep clients from its defect", () => {
  const model = releasing();
  const advance = model.advance;
  model.advance = (progress, input) => {
    if (progress?.phase !== "recover") return advance(progress, input);
    const undoes = { progress, isReturned: true };
    return advanceRelease(progress, input, { version: "2", isCatchUp: false, report: null, undoes });
  };
  model.onSend = (action) => (model.node("web-1").isBroken ||= action === "patch.start");
  expect(model.run("web-1", releaseDefaults)).toMatchObject({ state: "failed", isLeftOut: true });
  expect(model.now).toBeGreaterThan(300_000);
});

it("a plan names a host that is down", () => {
  const model = new ModelFleet();
  model.node("web-1").offUntil = Number.POSITIVE_INFINITY;
  const hosts = [model.machine("web-1"), model.machine("web-2"), model.machine("web-3")];
  const request = { ...releaseDefaults, cluster: "web", version: "2", from: null };
  const plan = planRelease(request, { fleet: model.fleet(), hosts, current: "1", queuedBehind: null });
  expect(plan.machines.at(-1)).toMatchObject({ name: "web-1", skip: "down" });
});

it.each([
  ["absent", {}, { kind: "send" }],
  ["absent", { hasBegun: true }, { state: "failed" }],
  ["absent", { isCanceled: true }, { state: "canceled" }],
  ["interrupted", {}, { state: "failed" }],
  ["running", { isCanceled: true }, { kind: "wait" }],
  ["running", { isOverdue: true }, { state: "failed" }],
  ["done", { isOverdue: true }, { state: "done" }],
] as const)("a migration that is %s, with %o", (state, change, expected) => {
  const migration: MigrationState = {
    node: "web-1",
    report: { state, failure: null, output: "" },
    hasBegun: false,
    refusal: null,
    isCanceled: false,
    limitMs: 1_000,
    isOverdue: false,
  };
  expect(advanceMigration({ ...migration, ...change })).toMatchObject(expected);
});

it("a migration that fails after a canceled wait names the blocker", () => {
  const blocker = { pid: 41, user: "shop", application: "report", isIdle: true, transactionS: 20 };
  const decision = advanceMigration({
    node: "web-1",
    report: { state: "failed", failure: null, output: "" },
    hasBegun: true,
    refusal: null,
    isCanceled: false,
    limitMs: 1_000,
    isOverdue: false,
    lockWait: lockWaitText({ isCanceled: true, queued: 3, blocker }),
  });
  expect(decision.kind === "end" && render(decision.message)).toContain(
    'held up 3 other sessions. It was blocked by PostgreSQL process 41 (user shop, application "report", in a transaction for 20 s, idle).',
  );
});
