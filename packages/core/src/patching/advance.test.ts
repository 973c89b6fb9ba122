import { beforeEach, describe, expect, it } from "vitest";
import type { OutsideSummary, Service } from "../services/index.ts";
import { patchOrder } from "./plan.ts";
import type { Phase } from "./progress.ts";
import { ModelFleet } from "./testing/model-fleet.ts";

const never = Number.POSITIVE_INFINITY;
let model: ModelFleet;
beforeEach(() => {
  model = new ModelFleet();
});

const actions = () => model.actions.map((action) => action.split(" ")[0]);
/** Applies a change once, as soon as the machine is in this phase. */
function during(phase: Phase, change: () => void, isUnderway = phase === "update") {
  let isDone = false;
  return (progress: ModelFleet["progress"]): void => {
    if (isDone || progress?.phase !== phase || progress.isUnderway !== isUnderway) return;
    isDone = true;
    change();
  };
}

describe("a healthy run", () => {
  it("drains, updates, reboots and returns a host", () => {
    const message = "Updated. Rebooted. web-1 is back in service.";
    expect(model.run("web-1")).toMatchObject({ state: "done", message });
    expect(actions()).toEqual(["wlbs.drainstop", "patch.start", "patch.reboot", "wlbs.start"]);
  });

  it("waits for a worker past the drain's timeout, and reports only the work that this drain cut off", () => {
    const machine = model.machine.bind(model);
    const earlier = { key: "mail 1", text: "mail.service was killed" };
    model.machine = (name) => {
      if (name !== "web-1" || model.actions.length === 0) return { ...machine(name), cutOffs: [earlier] };
      return model.now < 1_800_000
        ? { ...machine(name), standing: "draining", stoppingWorkers: ["jobs"] }
        : { ...machine(name), cutOffs: [earlier, { key: "jobs 2", text: "jobs.service was killed" }] };
    };
    const message = "jobs.service was killed. Updated. Rebooted. web-1 is back in service.";
    expect(model.run("web-1")).toMatchObject({ state: "done", message });
  });

  it.each([
    [{ sql: "db-1", queue: "db-1" }, ["db-2", "db-1"], 2],
    [{ sql: "db-2", queue: "db-2", mail: "db-1" }, ["db-1", "db-2"], 4],
  ])("moves the groups %j as few times as possible, and takes the witness last", (owners, order, moves) => {
    model.owners = owners;
    const names = patchOrder(model.fleet(), model.machines().toReversed()).map(({ name }) => name);
    expect(names).toEqual(["web-1", "web-2", "web-3", ...order, "witness-1"]);
    for (const name of names) expect(model.run(name).state, name).toBe("done");
    expect(model.moves).toBe(moves);
  });

  it("leaves the second node of a pair alone until the first one's replica has caught up", () => {
    const began = model.now;
    model.catchUpMs = 600_000;
    expect(model.run("db-1").state).toBe("done");
    expect(model.now - began).toBeGreaterThan(model.catchUpMs);
    model.catchUpMs = never;
    expect(model.run("db-2")).toMatchObject({
      state: "failed",
      message: expect.stringContaining("catching up"),
    });
    expect(model.run("db-1").state).toBe("refused");
  });

  it.each([
    ["if-needed", "none", "No reboot was needed."],
    ["if-needed", "unknown", "Rebooted."],
    ["always", "none", "Rebooted."],
    ["never", "required", "A reboot is pending."],
  ] as const)("with reboot %s and a pending reboot of %s says: %s", (reboot, pending, note) => {
    model.pendingReboot = pending;
    expect(model.run("web-1", { reboot }).message).toContain(`Updated. ${note}`);
    expect(model.node("web-1").boots).toBe(Number(note === "Rebooted."));
  });

  it.each([
    ["web-1", "out", "out"],
    ["web-1", "draining", "out"],
    ["web-1", "suspended", "suspended"],
    ["db-1", "out", "out"],
  ] as const)("leaves %s, which was %s, %s", (name, before, after) => {
    model.owners = { sql: "db-2" };
    model.node(name).standing = before;
    expect(model.run(name)).toMatchObject({ state: "done", message: expect.stringContaining("as before") });
    expect(model.node(name)).toMatchObject({ standing: after, boots: 1 });
  });

  it("says how many connections the drain's timeout closed", () => {
    model.node("web-1").connections = 15;
    expect(model.run("web-1", { drainTimeoutS: 10 }).message).toContain(
      "The drain timed out with 7 connections open.",
    );
  });

  it("returns a host whose probe fails only while it is stopped", () => {
    const node = model.node("web-1");
    const result = model.run("web-1", {}, () => void (node.isBroken = node.standing === "out"));
    expect(result.state).toBe("done");
  });

  it.each(["web-1", "db-1", "witness-1"])(
    "does everything once on %s, whenever the controller restarts",
    (name) => {
      let turns = 0;
      model.run(name, {}, () => void (turns += 1));
      const expected = model.actions;
      for (let restartAt = 0; restartAt < turns; restartAt += 1) {
        const restarted = new ModelFleet();
        let turn = 0;
        const result = restarted.run(name, {}, () => {
          if (turn++ !== restartAt) return false;
          restarted.now += 3_600_000;
          return true;
        });
        expect([result.state, restarted.actions], `turn ${restartAt}`).toEqual(["done", expected]);
      }
    },
  );
});

describe("a machine is not taken", () => {
  it.each([
    ["web-1", ["web-2", "web-3"], "web-1 is the last serving host"],
    ["db-1", ["witness-1"], "Pair data is not protected"],
    ["witness-1", ["db-2"], "Pair data is not protected"],
    ["web-1", ["web-1"], "web-1 is not reporting"],
    ["web-1", ["witness-1"], "The fleet is worse than before the run. Pair data is not protected"],
  ])("if it is %s, and %j are off", (name, off, why) => {
    for (const node of off) model.node(node).offUntil = never;
    expect(model.run(name)).toMatchObject({ state: "refused", message: expect.stringContaining(why) });
    expect(model.actions).toEqual([]);
  });

  it("while another job has taken its witness", () => {
    model.taken.set("witness-1", "maintenance 2");
    expect(model.run("db-1").message).toContain("db-1 must wait for witness-1. It is part of maintenance 2.");
  });

  it("until a brief obstacle has passed", () => {
    model.node("witness-1").offUntil = 20_000;
    expect(model.run("db-1").state).toBe("done");
  });
});

describe("a machine stays out of service", () => {
  it.each([
    [{ result: "failed" }, "The update failed on web-1. apt-get exited with code 100.", 0],
    [{ result: "interrupted" }, "may be half installed. It was not repeated.", 0],
    [{ updateMs: never }, "still running after 30 min. It was not stopped", 0],
    [{ rebootMs: never }, "web-1 did not come back within 15 min", 1],
  ])("after %j", (change, why, boots) => {
    Object.assign(model, change);
    const result = model.run("web-1");
    expect(result).toMatchObject({ state: "failed", isLeftOut: true, message: expect.stringContaining(why) });
    expect(result.message).toContain("run bulkhead wlbs start web:web-1.");
    expect(model.node("web-1")).toMatchObject({ standing: "out", boots });
  });

  it("if it accepts the reboot, but keeps its boot ID", () => {
    const result = model.run("web-1", {}, () => void (model.node("web-1").boots = 0));
    expect(result.message).toContain("accepted the reboot, but has not rebooted");
    expect(actions()).not.toContain("wlbs.start");
  });

  it("if the update breaks it, although the reports show that late", () => {
    const node = model.node("db-1");
    model.onHealthCheck = () => void (node.isBroken = model.now >= (node.updateEndsAt ?? never));
    const result = model.run("db-1", { reboot: "never" });
    expect(result.message).toContain("db-1 is not healthy after 15 min. db-1 has no server.");
    expect(actions()).not.toContain("mscs.resume");
  });

  it("if its health after the update is unconfirmed", () => {
    const fallSilent = during("update", () => (model.unconfirmed = "web-1"));
    const result = model.run("web-1", { reboot: "never" }, fallSilent);
    expect(result.message).toContain("Unconfirmed: web-1 has not reported its current state.");
    expect(actions()).toEqual(["wlbs.drainstop", "patch.start"]);
  });
});

describe("a machine is returned, and the run halts", () => {
  it("without an update, if the other hosts fail during the drain", () => {
    model.node("web-1").connections = 200;
    const fail = () => ["web-2", "web-3"].forEach((name) => (model.node(name).isBroken = true));
    const result = model.run("web-1", {}, () => {
      if (model.node("web-1").standing === "draining") fail();
    });
    expect(result).toMatchObject({ state: "failed", message: expect.stringContaining("web/http is down") });
    expect(actions()).toEqual(["wlbs.drainstop", "wlbs.start"]);
    expect(model.now).toBeLessThan(5_000);
  });

  it("without an update, if a group does not start on the other node", () => {
    const result = model.run(
      "db-1",
      {},
      during("drain", () => (model.node("db-2").isBroken = true)),
    );
    expect(result.state).toBe("failed");
    expect(actions()).toEqual(["mscs.pause", "mscs.resume"]);
  });

  it.each([
    ["db-1", "witness-1", "The witness of data is not voting."],
    ["witness-1", "db-1", "is down"],
    ["web-1", "web-3", "web-3 cannot serve web/http"],
  ])("without rebooting %s, if %s fails during the update", (name, other, why) => {
    const result = model.run(
      name,
      {},
      during("update", () => (model.node(other).offUntil = never)),
    );
    expect(result).toMatchObject({
      state: "failed",
      isLeftOut: false,
      message: expect.stringContaining(why),
    });
    expect(result.message).toContain("Updated. Not rebooted.");
    expect(model.node(name)).toMatchObject({ standing: "serving", boots: 0 });
  });

  it("without a reboot, if an admin starts it during the update", () => {
    const result = model.run(
      "web-1",
      {},
      during("update", () => (model.node("web-1").standing = "serving")),
    );
    expect(result.message).toContain("Another command changed the state of web-1");
    expect(model.node("web-1").boots).toBe(0);
  });

  it("if clients failed in the meantime, although they recovered", () => {
    const outage = () =>
      ["web-2", "web-3"].forEach((name) => (model.node(name).offUntil = model.now + 5_000));
    expect(model.run("web-1", {}, during("update", outage)).state).toBe("failed");
  });

  it("with the cause of an outage, although its repair has begun", () => {
    model.owners = { sql: "db-1" };
    model.node("db-2").isFirewalled = true;
    const fleet = model.fleet.bind(model);
    let failedAt = Number.POSITIVE_INFINITY;
    model.fleet = () => {
      const services = fleet().services.map((service) => {
        if (service.id !== "data/sql" || !service.affectsClients) return service;
        failedAt = Math.min(failedAt, model.now);
        return { ...service, reason: model.now > failedAt ? "it is moving" : "db-2 drops connections" };
      });
      return { ...fleet(), services };
    };
    expect(model.run("db-1").message).toContain("db-2 drops connections");
  });

  it("if it fails soon after its return", () => {
    const result = model.run("web-1", {}, (progress) => {
      if (progress?.phase === "verify" && model.now > progress.since + 5_000)
        model.node("web-1").isBroken = true;
    });
    expect(result).toMatchObject({ state: "failed", message: expect.stringContaining("after its return") });
  });
});

describe("canceling", () => {
  it("returns a draining machine unchanged", () => {
    model.node("web-1").connections = 200;
    const result = model.run("web-1", {}, () => void (model.isCanceled = model.now > 5_000));
    expect([result.state, actions()]).toEqual(["canceled", ["wlbs.drainstop", "wlbs.start"]]);
  });

  it("finishes a machine whose update has started", () => {
    const result = model.run(
      "web-1",
      {},
      during("update", () => (model.isCanceled = true)),
    );
    expect([result.state, model.node("web-1").boots]).toEqual(["done", 1]);
  });
});

it("maintenance waits for the admin, and then for the machine", () => {
  expect(model.run("db-1", { update: "manual" }).state).toBe("pending");
  model.node("db-1").offUntil = model.now + 60_000;
  model.node("web-3").isBroken = true;
  model.isFinished = true;
  const message = "db-1 is back in service. db-2 runs data/sql and data/queue.";
  expect(model.run("db-1", { update: "manual" })).toMatchObject({ state: "done", message });
  expect(actions()).toEqual(["mscs.pause", "mscs.resume"]);
});

describe("the end of a host's maintenance", () => {
  const passing: OutsideSummary = { state: "passing", hint: null, uncovered: [] };
  /** The result, and for how long the model's host was watched after its return. */
  function finish(change: (service: Service) => Service, update: "manual" | "none" = "manual") {
    if (update === "manual") model.run("web-1", { update });
    const fleet = model.fleet.bind(model);
    model.fleet = () => ({
      ...fleet(),
      services: fleet().services.map((one) => (model.progress?.phase === "verify" ? change(one) : one)),
    });
    model.isFinished = true;
    let returnedAt = 0;
    const { state } = model.run(
      "web-1",
      { update },
      during("verify", () => (returnedAt = model.now)),
    );
    return { state, watchedMs: model.now - returnedAt };
  }
  const checked = (service: Service): Service => ({ outside: passing, ...service });

  it.each([0, 4_000])("follows the outside checks, if they need %i ms", (ms) => {
    model.outsideMs = ms;
    expect(finish(checked)).toEqual({ state: "done", watchedMs: ms + 1_000 });
  });

  it("takes the host out again if they fail", () => {
    model.outsideMs = 4_000;
    model.onSend = (action) => (model.node("web-1").isFirewalled = action === "wlbs.start");
    expect(finish(checked).state).toBe("failed");
    expect(model.node("web-1").standing).not.toBe("serving");
  });

  it.each<[string, (service: Service) => Service]>([
    ["no observer checks it", (one) => ({ ...one, outside: { ...passing, state: "unchecked" } })],
    ["no check has reached it", (one) => ({ ...one, outside: { ...passing, uncovered: ["web-1"] } })],
    [
      "it has no clients yet",
      (one) =>
        checked({ ...one, nodes: one.nodes.map((n) => (n.node === "web-1" ? { ...n, share: 0 } : n)) }),
    ],
    [
      "an earlier release has begun the job",
      (one) => {
        delete model.progress?.owned;
        return checked(one);
      },
    ],
  ])("watches the host if %s", (_, change) => {
    expect(finish(change)).toEqual({ state: "done", watchedMs: 11_000 });
  });

  it("differs from a patch run, which watches the host before it takes the next one", () => {
    expect(finish(checked, "none")).toEqual({ state: "done", watchedMs: 11_000 });
  });
});

describe("an update that firewalls a host", () => {
  it.each([0, 7_000, 40_000])(
    "halts the run and takes the host out again, if the observers need %i ms",
    (ms) => {
      model.outsideMs = ms;
      const result = model.run(
        "web-1",
        {},
        during("update", () => (model.node("web-1").isFirewalled = true)),
      );
      expect(result).toMatchObject({
        state: "failed",
        message: expect.stringContaining("web/http is degraded"),
      });
      expect(actions().slice(-2)).toEqual(["wlbs.start", "wlbs.drainstop"]);
      expect(model.node("web-1").standing).not.toBe("serving");
    },
  );

  it("takes it out although the controller restarts at every turn of that phase", () => {
    const firewall = during("update", () => (model.node("web-1").isFirewalled = true));
    let restarts = 0;
    const each = (progress: ModelFleet["progress"]) => {
      firewall(progress);
      return progress?.phase === "withdraw" && restarts++ < 3;
    };
    expect(model.run("web-1", {}, each).state).toBe("failed");
    expect(model.node("web-1").standing).not.toBe("serving");
  });
});

it("checks again before a drain that a restart has delayed", () => {
  const fleet = new ModelFleet();
  const end = fleet.run("web-1", {}, (progress) => {
    if (!progress || fleet.node("web-2").standing === "out") return false;
    for (const name of ["web-2", "web-3"]) fleet.node(name).standing = "out";
    return true;
  });
  expect(end).toMatchObject({ state: "failed", message: expect.stringContaining("last serving host") });
  expect(fleet.actions).not.toContain("wlbs.drainstop web-1");
});
