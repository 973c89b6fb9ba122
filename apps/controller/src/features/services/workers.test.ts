/** A worker's states over time, and the problems that they raise. */
import type { WlbsStatus, WorkerPolicy, WorkerView } from "@bulkhead/core/wlbs";
import { samplePolicy } from "@bulkhead/core/wlbs/testing/sample";
import { expect, it } from "vitest";
import { memberView, wlbsStatus } from "../../testing/statuses.ts";
import { withServiceProblems } from "../status/service-problems.ts";
import { setUp } from "./testing/monitor-rig.ts";

const unit = "jobs.service";
const jobs: WorkerPolicy = { name: "jobs", unit, failback: false, stopTimeoutS: 5, priorities: [] };
const failure = { cause: "exited", text: "jobs.service exited with status 1" } as const;

/** Null: the host sends no report. */
type Host = WorkerView["phase"] | (Partial<WorkerView> & { host?: Partial<WlbsStatus> }) | null;

function start(...first: Host[]) {
  const rig = setUp({ service: "wlbs", wlbs: { ...samplePolicy(2), rules: [], workers: [jobs] } }, [
    "web/jobs",
  ]);
  const run = (seconds: number, ...hosts: Host[]): void => {
    for (let second = 0; second < seconds; second++) {
      rig.clock.turn(1_000);
      for (const [index, entry] of hosts.entries()) {
        if (entry === null) continue;
        const { host, ...view } = typeof entry === "string" ? { phase: entry, host: {} } : entry;
        const workers: WorkerView[] = [
          { name: "jobs", unit, state: "enabled", phase: "standby", owner: "web-1", ...view },
        ];
        const members = [memberView(1), memberView(2)];
        rig.live.online(`web-${index + 1}`);
        rig.live.status(`web-${index + 1}`, wlbsStatus({ hostId: index + 1, members, workers, ...host }));
      }
      rig.monitor.tick();
    }
  };
  run(2, ...(first.length > 0 ? first : (["running", "standby"] as const)));
  return {
    ...rig,
    run,
    text: () => `${rig.service()?.state}: ${rig.service()?.reason}`,
    codes: () => withServiceProblems([], rig.monitor.list(), rig.clock.nowMs()).map(({ code }) => code),
  };
}

it("is up only once a host reports the unit active", () => {
  const { run, text, service } = start("starting", "standby");
  expect(text()).toBe("unknown: it is starting on web-1");
  expect(service()?.isNew).toBe(true);
  run(1, "running", "standby");
  expect(text()).toBe("up: running on web-1");
  expect(service()).toMatchObject({ isWorker: true, isNew: false, units: [unit] });
  expect(service()).not.toHaveProperty("ports");
});

it("counts a handover as planned, also to a host where it failed long ago", () => {
  const { run, text, codes, service, changes } = start("running", { failure });
  run(3, "stopping", { phase: "waiting", failure });
  expect(text()).toBe("degraded: it is stopping on web-1, and moves to web-2");
  expect(service()).toMatchObject({ isPlanned: true, affectsClients: false });
  expect(codes()).toEqual([]);
  run(1, "standby", "running");
  expect(text()).toBe("up: running on web-2");
  expect(changes.join()).not.toContain("down");
});

it("stays planned for as long as the old host finishes its work", () => {
  const { run, text, codes, changes } = start();
  run(120, { phase: "stopping", isFinishing: true }, "waiting");
  expect([text(), codes()]).toEqual(["degraded: it is finishing its work on web-1, and moves to web-2", []]);
  run(2, "standby", "starting");
  run(1, "standby", "running");
  expect(changes.join()).not.toContain("down");
});

it("is down when a handover does not finish", () => {
  const { run, text, codes } = start();
  run(60, "standby", "starting");
  expect(codes()).toEqual([]);
  run(8, "standby", "starting");
  expect(text()).toBe("down: it is starting on web-2");
  expect(codes()).toEqual(["service-down"]);
});

it("records the loss of its host as an outage", () => {
  const { run, text, service } = start();
  const alone = { owner: "web-2", host: { members: [memberView(2)] } };
  run(1, null, "standby");
  run(9, null, { ...alone, phase: "waiting" });
  expect(text()).toBe(
    "down: web-2 starts it once no other host can still be running it (web-1: unreachable)",
  );
  expect(service()).toMatchObject({ cause: "node-lost", isPlanned: false });
  run(1, null, { ...alone, phase: "running" });
  expect(text()).toBe("degraded: running on web-2 (web-1: unreachable)");
  expect(service()?.lastOutage).toBeDefined();
});

it("is unknown while its host is silent, but still a member", () => {
  const { run, service, codes } = start();
  run(30, null, "standby");
  expect(service()).toMatchObject({ state: "unknown", cause: "no-report" });
  expect(codes()).toEqual(["service-unknown"]);
});

it.each(["stopped", "suspended", "converging"] as const)(
  "is unknown while only a host that is %s has reported, as after a restart of the controller",
  (state) => {
    const { service, changes } = start({ owner: null, host: { state, members: [] } }, null);
    expect(service()).toMatchObject({ state: "unknown", cause: "no-report" });
    expect(changes.join()).not.toContain("down");
  },
);

it("stays down through the retries of a unit that fails everywhere", () => {
  const { run, text, codes, service, changes } = start();
  run(2, { phase: "starting", failure }, "standby");
  run(2, { phase: "failed", failure }, "starting");
  run(2, { phase: "failed", failure }, { phase: "failed", failure });
  expect(text()).toBe("down: it fails on every host (jobs.service exited with status 1)");
  expect(service()?.repair?.actions.map(({ kind }) => kind)).toEqual(["unitLog", "restartUnit"]);
  run(2, { phase: "starting", failure }, { failure });
  expect(codes()).toEqual(["service-down"]);
  expect(changes.filter((change) => change.includes("down"))).toHaveLength(1);
});

it("warns about a standby without the unit, and about a failed run", () => {
  const missing = { cause: "missing", text: "jobs.service is not installed" } as const;
  const { run, codes, service } = start("running", { phase: "failed", failure: missing });
  expect(codes()).toEqual(["service-at-risk"]);
  expect(service()?.fix).toContain("Install jobs.service on web-2");
  run(1, { phase: "running", failure }, "standby");
  expect(service()).toMatchObject({ state: "degraded", cause: "resource-failed" });
  expect(codes()).toEqual(["service-at-risk"]);
});

it("reports two hosts that run it, but not reports that cross", () => {
  const { run, text, codes } = start();
  run(1, "running", "running");
  run(1, "standby", "running");
  expect(codes()).toEqual([]);
  run(4, "running", "running");
  expect(text()).toBe("degraded: running on web-1 and web-2 at once, so work may be done twice");
  expect(codes()).toEqual(["worker-duplicated"]);
});

it("is off when it is disabled on all hosts", () => {
  const { run, service } = start();
  run(1, { state: "disabled" }, { state: "draining" });
  expect(service()).toMatchObject({
    state: "off",
    fix: expect.stringContaining("wlbs enable web worker:jobs"),
  });
});
