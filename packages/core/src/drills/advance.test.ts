import { describe, expect, it } from "vitest";
import type { FenceReport } from "../mscs/index.ts";
import { ModelFleet } from "../patching/testing/model-fleet.ts";
import { advanceDrill, type DrillInput, type DrillProgress } from "./advance.ts";
import { unmeasured } from "./report.ts";

/** `switches`: the node that the fence device really resets. */
function drill(
  node: string,
  {
    isHard = false,
    isCrashed = false,
    switches = node as string | null,
    report = {} as Partial<FenceReport>,
  } = {},
) {
  const model = new ModelFleet();
  const input: DrillInput = { isHard, isCrashed, fence: null, operations: [], measurements: [] };
  const peer = node === "db-1" ? "db-2" : "db-1";
  let isFenced = false;
  let last: DrillProgress | null = null;
  model.onSend = (action, group) => {
    if (action === "mscs.move") model.owners[group!] = node;
    if (!action.startsWith("drill.")) return;
    if (switches)
      Object.assign(model.node(switches), {
        boots: model.node(switches).boots + 1,
        offUntil: model.now + model.rebootMs,
      });
    if (switches !== peer) isFenced = true;
  };
  model.advance = (progress, turn) => {
    last = progress as DrillProgress;
    const result = isFenced ? ({ state: "done", ...report } as const) : ({ state: "absent" } as const);
    const fence = { failedDevices: [], error: "", ...result };
    return advanceDrill(last, turn, { ...input, fence: model.machine(peer).isReporting ? fence : null });
  };
  const run = (each?: Parameters<ModelFleet["run"]>[2]) => ({
    ...model.run(node, { update: "none", reboot: "always" }, each),
    test: last?.fenceTest,
  });
  return { model, input, run, progress: () => last };
}

const home = { sql: "db-1", queue: "db-2" };

describe("a gentle step", () => {
  it("drains and returns a host", () => {
    const { model, run } = drill("web-1");
    expect(run().state).toBe("done");
    expect(model.actions).toEqual(["wlbs.drainstop web-1", "wlbs.start web-1"]);
  });

  it("fences an empty node, and moves its groups back once its replica has caught up", () => {
    const { model, run } = drill("db-1");
    model.catchUpMs = 100_000;
    expect(run()).toMatchObject({ state: "done", test: { failure: null } });
    expect(model.actions).toEqual(["mscs.pause db-1", "drill.fence db-1", "mscs.resume db-1"]);
    expect(model.owners).toEqual(home);
  });

  it.each([
    [
      "refuses",
      { switches: null, report: { state: "failed", error: "no privilege" } },
      "could not fence db-1: no privilege",
    ],
    ["resets nothing", { switches: null }, "db-1 kept running"],
    ["resets the other node", { switches: "db-2" }, "may be swapped"],
    ["resets the node, but reports a failure", { report: { state: "failed" } }, "could not fence db-1"],
    ["never finishes", { switches: null, report: { state: "running" } }, "did not finish"],
  ] as const)("fails the test of a device that %s, and resumes the node", (_, device, text) => {
    const { model, run } = drill("db-1", device);
    expect(run()).toMatchObject({ state: "failed", test: { failure: expect.stringContaining(text) } });
    expect(model.node("db-1").standing).toBe("serving");
  });

  it("fails if only a fallback worked, although the node can be fenced", () => {
    const { model, run } = drill("db-1", { report: { failedDevices: ["fence-db-1"] } });
    expect(run()).toMatchObject({
      state: "failed",
      message: expect.stringContaining("fence-db-1 failed"),
      test: { failure: null },
    });
    expect(model.owners).toEqual(home);
  });

  it("does not blame the peer if the fenced node boots, and reports alone, before the peer has answered", () => {
    const report = { state: "running" } as Partial<FenceReport>;
    const { model, run } = drill("db-1", { report });
    const fleet = model.fleet.bind(model);
    model.fleet = () => {
      const now = fleet();
      const isAlone = model.machine("db-1").bootId === "1" && report.state === "running";
      for (const node of isAlone ? now.pairs[0]!.view!.nodes : []) node.state = "unclean";
      return now;
    };
    const result = run(() => {
      if (model.now > model.rebootMs + 10_000) report.state = "done";
    });
    expect(result).toMatchObject({ state: "done", test: { failure: null } });
  });

  it("records the later boot if Pacemaker fences the node again before it has rejoined", () => {
    const { model, run, progress } = drill("db-1");
    const { advance } = model;
    model.advance = (stored, turn) => {
      const next = advance(stored, turn);
      const { decision } = next;
      if (decision.kind === "store" && decision.progress.isRebooted) model.node("db-1").boots = 2;
      return next;
    };
    const result = run();
    expect(result.state).toBe("done");
    expect(progress()?.newBootId).toBe("2");
  });

  it("lifts the pause of a node that never comes back", () => {
    const { model, run } = drill("db-1");
    model.rebootMs = 1e9;
    expect(run()).toMatchObject({
      state: "failed",
      message: expect.stringMatching(
        /starts at boot\. db-2 took over data\/sql\. db-1 can take over again once it rejoins\.$/,
      ),
      test: undefined,
    });
    expect(model.node("db-1").standing).toBe("serving");
  });

  it.each(["db-2", "witness-1"])("fences nobody if %s fails during the drain", (other) => {
    const { model, run } = drill("db-1");
    const result = run(() => {
      if (model.node("db-1").standing === "draining") model.node(other).offUntil = 1e9;
    });
    expect(result).toMatchObject({ state: "failed", test: undefined });
    expect(model.actions).toEqual(["mscs.pause db-1", "mscs.resume db-1"]);
  });

  it("returns a host at once if all others fail", () => {
    const { model, run } = drill("web-1");
    const { state } = run(() => {
      if (model.now > 0) for (const host of ["web-2", "web-3"]) model.node(host).standing = "unknown";
    });
    expect([state, model.node("web-1").standing]).toEqual(["failed", "serving"]);
    expect(model.now).toBeLessThan(5_000);
  });

  it.each([{ refused: 1 }, { longestMs: 3_000 }])("fails a drain whose clients saw %o", (harm) => {
    const { input, run } = drill("web-1");
    input.measurements = [{ ...unmeasured("web/http"), ...harm }];
    expect(run()).toMatchObject({
      state: "failed",
      message: expect.stringContaining("New connections to web/http"),
    });
  });

  it("moves a group back whose clients fail on the other node", () => {
    const { model, run } = drill("db-1");
    model.owners = { sql: "db-1", queue: "db-1" };
    model.node("db-2").isFirewalled = true;
    expect(run().state).toBe("failed");
    expect(model.owners).toEqual({ sql: "db-1", queue: "db-1" });
    expect(model.node("db-1").boots).toBe(0);
  });

  it("quotes a move that failed", () => {
    const { model, input, run } = drill("db-1");
    const { message } = run(() => {
      if (model.moves > 0)
        input.operations = [
          { id: "1", order: { verb: "pause" }, state: "failed", message: "sql does not start on db-2" },
        ];
    });
    expect(message).toContain("does not start on db-2");
    expect(model.node("db-1").boots).toBe(0);
  });

  it("names the cause of an outage of which it saw only the move back", () => {
    const { model, input, run } = drill("db-1");
    const fleet = model.fleet.bind(model);
    const isUndoing = () => model.moves > 0 && model.now < 6_000;
    const movingBack = { state: "down", cause: "transition", affectsClients: true } as const;
    model.fleet = () => ({
      ...fleet(),
      services: fleet().services.map((one) =>
        one.id === "data/sql" && isUndoing() ? { ...one, ...movingBack } : one,
      ),
    });
    const { message } = run(() => {
      const state = isUndoing() ? "running" : "failed";
      if (model.moves > 0)
        input.operations = [{ id: "1", order: { verb: "pause" }, state, message: "db-2 drops connections" }];
    });
    expect(message).toContain("db-2 drops connections");
    expect(model.node("db-1").boots).toBe(0);
  });

  it("takes no machine of a cluster with a fault", () => {
    const { model, run } = drill("web-1");
    model.node("web-3").isBroken = true;
    expect(run().state).toBe("refused");
    expect(model.actions).toEqual([]);
  });
});

it("crashes the drained node of a pair without fencing, which tests no fencing", () => {
  const { model, run } = drill("db-1", { isCrashed: true });
  expect(run()).toMatchObject({ state: "done", test: undefined });
  expect(model.actions).toEqual(["mscs.pause db-1", "drill.crash db-1", "mscs.resume db-1"]);
  expect(model.owners).toEqual(home);
});

describe.each([
  ["db-1", { isHard: false }],
  ["db-1", { isHard: true }],
  ["db-1", { isHard: false, isCrashed: true }],
  ["db-1", { isHard: true, isCrashed: true }],
  ["web-1", { isHard: true }],
])("on %s with %o, at any turn,", (node, options) => {
  const turns = Array.from({ length: 80 }, (_, index) => index);

  it("a restart of the controller causes exactly one reset", () => {
    for (const at of turns) {
      const { model, run } = drill(node, options);
      let turn = 0;
      expect(run(() => turn++ === at).state, `turn ${at}`).toBe("done");
      expect(model.node(node)).toMatchObject({ boots: 1, standing: "serving" });
    }
  });

  it("a cancellation puts everything back, and resets nothing afterward", () => {
    for (const at of turns) {
      const { model, run } = drill(node, options);
      let [turn, boots] = [0, 1];
      const { state } = run(() => {
        if (turn++ === at) [model.isCanceled, boots] = [true, model.node(node).boots];
      });
      expect(state, `turn ${at}`).not.toBe("failed");
      expect(model.node(node)).toMatchObject({ boots, standing: "serving" });
      expect(model.owners).toEqual(home);
    }
  });
});

it("fails a hard step, and stops hiding the outage, if no node takes over", () => {
  const { model, run } = drill("db-1", { isHard: true });
  model.rebootMs = 400_000;
  expect(run()).toMatchObject({
    state: "failed",
    message: expect.stringContaining("Clients were not served 3 min after"),
  });
});
