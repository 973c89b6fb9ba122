/** Retention and counted refusals on a whole controller. */
import { startTestServer, type TestDatabase, type TestServer } from "@bulkhead/db/testing/database";
import { silentLogger } from "@bulkhead/runtime";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { type Outputs, type Rig, startRig } from "../../testing/rig.ts";
import { eventually } from "../../testing/story.ts";

vi.setConfig({ testTimeout: 60_000, hookTimeout: 120_000 });

let server: TestServer;
let database: TestDatabase;
let rig: Rig;
beforeAll(async () => {
  server = await startTestServer();
  database = await server.fresh();
  rig = await startRig(silentLogger, database.url);
});
afterAll(async () => {
  await rig.close();
  await database.close();
  await server.stop();
});

it("counts repeated refusals, and logs the counts before the controller stops", async () => {
  const { data } = await rig.mutate<Outputs["tokens"]["create"]>("tokens.create", {
    name: "tv",
    role: "viewer",
  });
  const headers = { authorization: `Bearer ${data.token}`, "content-type": "application/json" };
  for (let count = 0; count < 25; count++) {
    const response = await fetch(`${rig.controller.url}/trpc/plans.create`, {
      method: "POST",
      headers,
      body: "{}",
    });
    expect(response.status).toBe(403);
    expect((await rig.mutate("plans.create", { yaml: "version: 0" })).status).toBe(200);
  }
  await rig.restart();
  for (const action of ["access.refuse", "plan.create"]) {
    const events = await database.db.audit.list({ action, limit: 100 });
    expect(events).toHaveLength(21);
    expect(events[0]).toMatchObject({ outcome: "refused", detail: { count: 5 } });
  }
  expect((await rig.query<unknown[]>("plans.list", {})).data).toHaveLength(25);
});

it("deletes what has expired, and keeps what was deployed", async () => {
  const deployments = [await rig.deploy("version: 1"), await rig.deploy("version: 1 # again")];
  // A sweep that is under way could delete only some of the rows below.
  await rig.controller.stop();
  const admin = await database.connect();
  const ago = (days: number) => `now() - interval '${days} days'`;
  await admin.query(`
    update "Plan" set "createdAt" = ${ago(91)};
    insert into "Plan" ("id", "hash", "yaml", "report", "problems", "createdAt", "createdBy")
      select 'busy-' || n, '', '', '{}'::jsonb, '[]'::jsonb, now() - n * interval '1 second', 'ci' from generate_series(1, 205) n
      union all select 'quiet', '', '', '{}', '[]', ${ago(89)}, 'ada';
    insert into "ValidationReport" values ('newest', 'a', ${ago(100)}, null, '{}'), ('old', 'a', ${ago(101)}, null, '{}'),
      ('deployed', 'a', ${ago(102)}, '${deployments[0]?.id}', '{}');
    insert into "EnrolmentToken" ("tokenHash", "node", "expiresAt") values ('old', 'a', ${ago(31)}), ('recent', 'a', ${ago(29)});
    update "ApiToken" set "expiresAt" = ${ago(31)} where "name" = 'tv';
    insert into "User" ("id", "name", "email", "role") values ('ada', 'Ada', 'ada@example.org', 'admin');
    insert into "Session" ("id", "token", "userId", "expiresAt", "updatedAt")
      values ('old', 'a', 'ada', ${ago(1)}, now()), ('valid', 'b', 'ada', ${ago(-1)}, now())`);
  const all = async (table: string, column = "id") =>
    (await admin.query<{ value: string }>(`select "${column}" as value from "${table}" order by 1`)).rows.map(
      ({ value }) => value,
    );
  const events = await all("AuditEvent", "seq");
  await rig.restart();
  await eventually(async () => expect(await all("Session")).toEqual(["valid"]));
  const busy = Array.from({ length: 200 }, (_, at) => `busy-${at + 1}`);
  expect(new Set(await all("Plan"))).toEqual(
    new Set([...busy, "quiet", ...deployments.map(({ planId }) => planId)]),
  );
  expect(await all("ValidationReport")).toEqual(["deployed", "newest"]);
  expect(await all("EnrolmentToken", "tokenHash")).toEqual(["recent"]);
  expect(await all("ApiToken", "name")).toEqual([expect.not.stringMatching(/^tv$/)]);
  expect(await all("AuditEvent", "seq")).toEqual(expect.arrayContaining(events));
  await expect(admin.query(`delete from "Plan" where "id" = $1`, [deployments[0]?.planId])).rejects.toThrow(
    "foreign key",
  );
});

it("pages deployments", async () => {
  const list = async (input: object) =>
    (await rig.query<Outputs["deployments"]["list"]>("deployments.list", input)).data.map(({ id }) => id);
  const [newer, older] = await list({});
  expect(await list({ limit: 1, before: newer })).toEqual([older]);
  expect(await list({ before: older })).toEqual([]);
});
