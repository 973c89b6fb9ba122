/** The history of services on a whole controller. */

import {
  type ServiceAvailability,
  type ServiceMetrics,
  type ServicePeriods,
  type UsageHistory,
} from "@bulkhead/api";
import { sampleGroupView, sampleResourceView } from "@bulkhead/core/mscs/testing/sample";
import type { RuleView } from "@bulkhead/core/wlbs";
import { startTestServer, type TestDatabase, type TestServer } from "@bulkhead/db/testing/database";
import { silentLogger } from "@bulkhead/runtime";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import { type Rig, startRig } from "../../testing/rig.ts";
import { memberView, mscsStatus, ruleView, wlbsStatus } from "../../testing/statuses.ts";
import { eventually, storyOn } from "../../testing/story.ts";
import { useTimeTravel } from "../../testing/time-travel.ts";

vi.setConfig({ testTimeout: 60_000, hookTimeout: 120_000 });

const travel = useTimeTravel();
let server: TestServer;
let database: TestDatabase;
let rig: Rig;
const story = storyOn(() => rig);
const lastHour = { service: "web/http", from: Date.now() - 3_600_000 };

beforeAll(async () => {
  server = await startTestServer();
  database = await server.fresh();
  rig = await startRig(silentLogger, database.url);
  await story.deployAll();
});
afterAll(async () => {
  await rig.close();
  await database.close();
  await server.stop();
});

function report(listener: RuleView["listener"] & string): void {
  for (const [index, ownedCount] of [2048, 1024, 1024].entries())
    story.agent(`web-${index + 1}`).status = wlbsStatus({
      hostId: index + 1,
      isDefaultHost: index === 0,
      members: [1, 2, 3].map((id) => memberView(id)),
      tables: ["1x2048,2x1024,3x1024"],
      rules: [ruleView({ listener, ownedCount, openConnections: 10 + index })],
    });
}

const periods = async () => (await rig.query<ServicePeriods>("history.periods", lastHour)).data;
const untilState = (state: string) =>
  eventually(async () => expect((await periods()).periods.at(-1)?.state).toBe(state));

function reportReplica(): void {
  const instance = { state: "online", failCount: 0, lastFailure: null } as const;
  const resource = sampleResourceView({
    instances: [
      { ...instance, node: "db-1", role: "primary" },
      { ...instance, node: "db-2", role: "replica", replication: "asynchronous", lagBytes: 4096 },
    ],
  });
  for (const node of ["db-1", "db-2"])
    story.agent(node).status = mscsStatus(node, { groups: [sampleGroupView({ resources: [resource] })] });
  const [agent, amount] = [story.agent("db-2"), { usedBytes: 1e9, totalBytes: 4e9 }];
  const data = {
    cpu: { percent: 12, cores: 4 },
    memory: amount,
    disks: [{ path: "/", ...amount }],
    updates: { state: "counting" },
  };
  agent.takesPolls = true;
  agent.answer = () => ({ code: "ok", message: "", data });
  agent.reportInventory();
}

it("stores connections, share, usage and lag per machine, and marks the deployment", async () => {
  reportReplica();
  report("listening");
  await untilState("up");
  // Reports must be current in the new minute, so the clock moves by less than it takes them to become stale.
  const last = (values: (number | null)[]) => values.findLast((value) => value !== null);
  for (const minute = Math.floor(Date.now() / 60_000); Date.now() < (minute + 1) * 60_000;) {
    travel(0.025);
    const at = Date.now();
    reportReplica();
    report("listening");
    await eventually(async () => {
      const hosts = (await story.snapshot()).nodes.filter(({ name }) => name.startsWith("web"));
      expect(Math.min(...hosts.map(({ lastSeenAt }) => lastSeenAt ?? 0))).toBeGreaterThanOrEqual(at);
    });
  }
  await eventually(async () => {
    const { hosts } = (await rig.query<ServiceMetrics>("history.metrics", lastHour)).data;
    expect(hosts.map(({ host, connections, share }) => [host, last(connections), last(share)])).toEqual([
      ["web-1", 10, 0.5],
      ["web-2", 11, 0.25],
      ["web-3", 12, 0.25],
    ]);
  });
  await eventually(async () => {
    const { hosts } = (
      await rig.query<UsageHistory>("history.usage", { name: "data/sql", from: lastHour.from })
    ).data;
    expect(hosts.map(({ cpu, disk, lagBytes }) => [cpu, disk, lagBytes].map(last))).toEqual([
      [undefined, undefined, undefined],
      [12, 25, 4096],
    ]);
  });
  expect((await rig.query<object[]>("history.markers", lastHour)).data[0]).toMatchObject({
    kind: "deployment",
    text: expect.stringMatching(/^\S.* started deployment \w+\.$/),
  });
});

it("keeps an outage that the database could not store at the time, and a restart is unknown", async () => {
  const admin = await database.connect();
  await admin.query(`alter table "ServicePeriod" add constraint "full" check (false) not valid`);
  report("none");
  await untilState("down");
  // Long enough for a write to fail.
  await new Promise((resolve) => setTimeout(resolve, 1_200));
  report("listening");
  await untilState("up");
  await admin.query(`alter table "ServicePeriod" drop constraint "full"`);
  const { outages } = await periods();
  expect(outages).toMatchObject([{ reason: expect.stringContaining("listens") }]);

  let stoppedAt = 0;
  await rig.restart(() => {
    stoppedAt = Date.now();
    travel(10);
  });
  const after = await periods();
  expect(after.outages).toEqual(outages);
  const gap = after.periods.find(({ to }) => to > stoppedAt);
  expect(gap?.state).toBe("unknown");
  expect((gap?.to ?? 0) - stoppedAt).toBeGreaterThanOrEqual(600_000);
  const { data } = await rig.query<ServiceAvailability[]>("history.availability");
  const { upMs, downMs } = after.availability;
  expect(data[0]).toMatchObject({ service: "web/http", day: { upMs, downMs }, month: { upMs, downMs } });
  // The service is minutes old, so it has no data for most of the day.
  expect(data[0]?.halfHours).toHaveLength(48);
  expect(data[0]?.halfHours.slice(0, 44)).toEqual(Array(44).fill(null));
  expect(data[0]?.halfHours).toContain("down");

  const { out } = await commandLine(story)([
    "availability",
    "web/http",
    "--outages",
    "--until",
    "2999-01-01",
    "--since",
    "1h",
  ]);
  expect(out).toMatch(/Downtime: \S+ s in 1 outage\n[\s\S]* down +.*listens/);
});

it("rejects an unknown service and a reversed range", async () => {
  const missing = await rig.query("history.periods", { ...lastHour, service: "web/nope" });
  expect([missing.status, missing.message]).toEqual([
    404,
    expect.stringContaining("Service web/nope was not found"),
  ]);
  const reversed = await rig.query("history.metrics", { ...lastHour, to: 1 });
  expect(reversed.message).toContain("The range ends before it begins.");
});
