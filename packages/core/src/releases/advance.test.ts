/** One host of a release, and its migration. The controller's tests cover whole releases. */
import { describe, expect, it } from "vitest";
import { render, verbatim } from "../fleet/index.ts";
import type { Progress } from "../patching/progress.ts";
import { ModelFleet } from "../patching/testing/model-fleet.ts";
import { advanceRelease, type Installation } from "./advance.ts";
import { lockWaitText } from "./lock-waits.ts";
import { advanceMigration, type MigrationState } from "./migration.ts";
import { hostsToUndo, type ReleaseOutcome } from "./outcome.ts";
import { planRelease } from "./plan.ts";
import { releaseDefaults } from "./request.ts";

function releasing(others?: Installation["others"]): ModelFleet {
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
      { version: "2", isCatchUp: false, report, others },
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

describe("the watch of a returned host", () => {
  const changed = (...nodes: string[]) => nodes.map((node) => ({ node, worked: ["web/http"] }));

  function watchedMs(waiting: string[], prepare: (model: ModelFleet) => unknown = () => {}) {
    const model = releasing({ changed: [], waiting });
    model.uncovered = [];
    prepare(model);
    let returnedAt = 0;
    model.onSend = () => (returnedAt = model.now);
    expect(model.run("web-1", releaseDefaults).state).toBe("done");
    return model.now - returnedAt;
  }

  it("passes to the next host's step if a third host serves", () => {
    expect(watchedMs(["web-2", "web-3"])).toBeLessThan(2_000);
  });

  it.each<[string, string[], (model: ModelFleet) => unknown]>([
    ["no host follows", [], () => {}],
    ["the third host fails", ["web-2"], (model) => (model.node("web-3").isBroken = true)],
    ["the third host is in maintenance", ["web-2"], (model) => model.taken.set("web-3", "maintenance 1")],
    ["the next host is stopped", ["web-2"], (model) => (model.node("web-2").standing = "out")],
    ["the next host is in maintenance", ["web-2"], (model) => model.taken.set("web-2", "maintenance 1")],
    ["no observer has reached it", ["web-2"], (model) => (model.uncovered = ["web-1"])],
    ["nothing checks it from outside", ["web-2"], (model) => (model.uncovered = null)],
  ])("stays with its own step if %s", (_, waiting, prepare) => {
    expect(watchedMs(waiting, prepare)).toBeGreaterThanOrEqual(2_000);
  });

  it.each(["web-1", "web-2"])(
    "returns the next host unchanged, and at once, if a new probe of %s fails",
    (node) => {
      const model = releasing({ changed: changed("web-1", "web-2"), waiting: [] });
      model.onHealthCheck = (others) => (model.node(node).isBroken ||= others.includes(node));
      expect(model.run("web-3", releaseDefaults)).toMatchObject({
        state: "failed",
        isLeftOut: false,
        message: `${node} failed after it had returned with the new version. ${node} cannot serve web/http (fails). web-3 is back in service.`,
      });
      expect(model.actions).toEqual(["wlbs.drainstop web-3", "wlbs.start web-3"]);
      expect(model.now).toBeLessThan(10_000);
    },
  );

  it("takes no further host if one has failed between two steps", () => {
    const model = releasing({ changed: changed("web-1"), waiting: ["web-3"] });
    model.node("web-1").isBroken = true;
    expect(model.run("web-2", releaseDefaults).state).toBe("failed");
    expect(model.actions).toEqual([]);
  });

  it("ends a release only after a new probe of the first host", () => {
    const model = releasing({ changed: changed("web-1", "web-2"), waiting: [] });
    model.onHealthCheck = (others) =>
      (model.node("web-1").isBroken ||= others.includes("web-1") && model.progress?.phase === "verify");
    expect(model.run("web-3", releaseDefaults).state).toBe("failed");
  });
});

it.each(["wlbs.drainstop", "patch.start", "wlbs.start"])(
  "an undo finishes if another host breaks at its %s",
  (at) => {
    const model = releasing();
    const undoes = { progress: { defects: [] } as unknown as Progress, isReturned: true };
    model.onSend = (action) => (model.node("web-2").isBroken ||= action === at);
    model.advance = (progress, input) => {
      const report = input.watch.report && { ...input.watch.report, output: "" };
      return advanceRelease(progress, input, { version: "2", isCatchUp: false, report, undoes });
    };
    expect(model.run("web-1", releaseDefaults)).toMatchObject({ state: "done" });
    expect(model.now).toBeLessThan(12_000);
  },
);

it("an undo begins with the host that is out of service, and then one that has broken", () => {
  const states = { "web-1": "done", "web-2": "done", "web-3": "failed" };
  const hosts = Object.entries(states).map(([node, state]) => ({ node, state, isChanged: true }));
  const order = hostsToUndo({ hosts } as unknown as ReleaseOutcome, "web-2");
  expect(order.map(({ node }) => node)).toEqual(["web-3", "web-2", "web-1"]);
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
