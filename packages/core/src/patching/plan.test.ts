import { beforeEach, describe, expect, it } from "vitest";
import { render } from "../fleet/index.ts";
import type { Machine, PatchFleet } from "./fleet.ts";
import { refuseTaking } from "./obstacles.ts";
import { type OtherRun, planPatch } from "./plan.ts";
import { defaultSettings, type PatchRequest, patchCommand, zonedTime } from "./request.ts";
import { type RunState, runSummary, runVerdict } from "./run.ts";
import { selectMachines } from "./selection.ts";
import { ModelFleet } from "./testing/model-fleet.ts";

const now = Date.UTC(2026, 11, 26, 22);
const hour = 3_600_000;
const request: PatchRequest = { ...defaultSettings, targets: [], startAt: null, endAt: null };
let model: ModelFleet;
beforeEach(() => {
  model = new ModelFleet();
});

function plan(change: Partial<PatchRequest> = {}, machines = model.machines(), others: OtherRun[] = []) {
  return planPatch({ ...request, ...change }, { fleet: model.fleet(), machines, others, now });
}

describe("the plan", () => {
  it("names its machines, its end time and every move", () => {
    const { request: exact, machines, refusals } = plan();
    expect(refusals).toEqual([]);
    expect(exact).toMatchObject({ targets: machines.map(({ name }) => name), endAt: now + 4 * hour });
    expect(machines.slice(3).map(({ effect }) => effect.split(/[:,]/)[0])).toEqual([
      "data/sql moves to db-2",
      "data/sql and data/queue move to db-1",
      "No group moves",
    ]);
  });

  it("selects by cluster and node in any case, and a shared witness once", () => {
    const all = [
      { name: "db-1", clusters: ["data"] },
      { name: "witness-1", clusters: ["data", "mail"] },
      { name: "spare", clusters: [] },
    ];
    expect(selectMachines(all, request)).toEqual(all.slice(0, 2));
    expect(selectMachines(all, { ...request, targets: ["DATA", "mail", "Spare"] })).toEqual(all);
    expect(selectMachines(all, { ...request, targets: ["data", "dta"] })).toEqual({ unknown: "dta" });
  });

  it.each<[Partial<PatchRequest>, string]>([
    [{ startAt: now - hour }, "The start time has passed"],
    [{ startAt: now + hour, endAt: now + hour }, "The end time is not after the start"],
    [{ startAt: now + 31 * 24 * hour }, "too far ahead"],
    [{ update: "script" }, "do not match"],
    [{ update: "none", reboot: "never" }, "would do nothing"],
    [{ update: "manual" }, "Maintenance is for one machine"],
  ])("refuses %j", (change, message) => {
    expect(plan(change).refusals).toMatchObject([
      { rule: "B-patch-request", message: expect.stringContaining(message) },
    ]);
  });

  it("only warns of the fleet's state if the run starts later", () => {
    model.node("witness-1").isBroken = true;
    const severities = (startAt: number | null) => plan({ startAt }).refusals.map(({ severity }) => severity);
    expect([severities(null), severities(now + hour)]).toEqual([
      Array(3).fill("error"),
      Array(3).fill("warn"),
    ]);
  });

  it("refuses a machine that another run has at the same time", () => {
    const other = { label: "patch run 1", machines: ["web-2"], startAt: now + hour, endAt: now + 2 * hour };
    expect(plan({}, model.machines(), [other]).refusals).toMatchObject([{ rule: "B-busy" }]);
    expect(plan({ endAt: now + hour }, model.machines(), [other]).refusals).toEqual([]);
  });
});

describe("taking a machine is refused", () => {
  const why = (machine: Machine, fleet: PatchFleet = model.fleet()) => refuseTaking(fleet, machine)?.message;

  it("if it is the last healthy host, but not if it is a broken one", () => {
    for (const name of ["web-2", "web-3"]) model.node(name).isBroken = true;
    expect(why(model.machine("web-1"))).toBe("web-1 is the last healthy host of web/http");
    expect(why(model.machine("web-2"))).toBeUndefined();
  });

  it("if nothing checks the other hosts", () => {
    const fleet = model.fleet();
    for (const node of fleet.services[0]?.nodes ?? []) node.health = "unchecked";
    expect(why(model.machine("web-1"), fleet)).toBe("No other host is known to serve web/http");
  });

  it("if its peer is paused, but not if it is paused itself", () => {
    model.owners = { sql: "db-1" };
    model.node("db-2").standing = "out";
    expect(why(model.machine("db-1"))).toContain("not protected");
    expect(why(model.machine("db-2"))).toBeUndefined();
  });

  it("if one of its groups cannot run on the other node", () => {
    const fleet = model.fleet();
    Object.assign(fleet.pairs[0]?.groups[0] ?? {}, { resources: [{ possibleOwners: ["db-1"] }] });
    expect(why(model.machine("db-1"), fleet)).toBe("Group data/sql can run only on db-1");
  });

  it("if it is the witness of any unprotected pair", () => {
    const fleet = model.fleet();
    const mail = {
      ...fleet.pairs[0]!,
      name: "mail",
      protection: { isProtected: false, why: ["No"], warnings: [] },
    };
    const witness = { ...model.machine("witness-1"), clusters: ["data", "mail"] };
    expect(why(witness, { ...fleet, pairs: [...fleet.pairs, mail] })).toContain("Pair mail is not protected");
  });
});

describe("a run", () => {
  const step = (name: string, state: string) => ({
    name,
    state,
    message: state === "failed" ? "It failed." : null,
  });
  const settings = { ...defaultSettings, reboot: "always" as const };
  const times = { startAt: now, endAt: now + hour };
  const run: RunState = {
    settings,
    ...times,
    pausedBy: null,
    canceledBy: null,
    steps: [step("a", "pending")],
  };

  it("takes machines only between its start and its end, and not while it is paused", () => {
    const kinds = (state: RunState) => [-1, 0, hour].map((ms) => runVerdict(state, now + ms).kind);
    expect(kinds(run)).toEqual(["wait", "go", "over"]);
    expect(kinds({ ...run, pausedBy: "Ada" })).toEqual(["wait", "wait", "over"]);
    expect(kinds({ ...run, steps: [step("a", "failed")] })).toEqual(["over", "over", "over"]);
  });

  it("says why it stopped, and how to continue", () => {
    expect(
      render(runSummary({ ...run, steps: [step("a", "done"), step("b", "failed"), step("c", "pending")] })!),
    ).toBe(
      "Halted at b. It failed. Done: a. Not started: c. To continue after that, run bulkhead patch b c --reboot always",
    );
    expect(render(runSummary(run)!)).toContain("The run reached its end time, 2026-12-26 23:00 UTC.");
  });

  it("shows absolute times", () => {
    expect(zonedTime(now, "Asia/Kolkata")).toBe("2026-12-27 03:30 GMT+5:30");
    expect(patchCommand({ ...request, startAt: now })).toBe("bulkhead patch --at 2026-12-26T22:00Z");
  });
});

describe("the safety check", () => {
  it("does not rely on a host in maintenance, even if it serves", () => {
    model.node("web-3").standing = "out";
    model.taken.set("web-2", "maintenance 1");
    expect(refuseTaking(model.fleet(), model.machine("web-1"))?.reason).toContain(
      "web-2: part of maintenance 1",
    );
    expect(refuseTaking(model.fleet(), model.machine("web-2"), "switch")?.reason).toContain("maintenance 1");
  });

  it.each(["machine", "agent"] as const)("interrupts no %s during a rebuild", (disruption) => {
    const machine = { ...model.machine("db-1"), operation: { verb: "rebuild", node: "db-2" } as const };
    expect(refuseTaking(model.fleet(), machine, disruption)?.message).toBe(
      "db-1 must wait for the rebuild of db-2",
    );
  });

  it("refuses a stopped host that is the only keepalived master", () => {
    model.node("web-1").standing = "out";
    const keepalived = [{ address: "192.0.2.100", isHeld: true, partners: ["web-2"] }];
    expect(plan({}, [{ ...model.machine("web-1"), keepalived }])).toMatchObject({
      machines: [{ effect: expect.stringMatching(/^It is the keepalived master/) }],
      refusals: [{ severity: "error", reason: "keepalived is not running on web-2." }],
    });
  });
});
