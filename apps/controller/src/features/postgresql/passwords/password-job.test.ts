/** A password that rolls through an application, on a real controller with simulated agents. Each case continues from the one before. */

import type { DeploymentView, JobView, PlanView } from "@bulkhead/api";
import { resolveSecrets } from "@bulkhead/core/secrets";
import { startTestServer, type TestDatabase, type TestServer } from "@bulkhead/db/testing/database";
import { afterAll, afterEach, beforeAll, expect, it, vi } from "vitest";
import { JobSimulation } from "../../jobs/testing/job-simulation.ts";
import { machineNames, members, simulatedYaml } from "../../jobs/testing/simulated-fleet.ts";
import { FakePair } from "../testing/fake-pair.ts";

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 });
const app = { cluster: "data", group: "sql", name: "app" };
let server: TestServer;
let database: TestDatabase;
let fleet: JobSimulation;
let pair: FakePair;
/** The connection string with which each host's application has started. */
const running = new Map<string, string>();
let failingHost = "";

const works = (uri: string): boolean => pair.passwords.get(new URL(uri).username) === new URL(uri).password;
const lockedOut = (): string[] => [...running].flatMap(([host, uri]) => (works(uri) ? [] : host));
const change = () => fleet.rig.mutate<{ uri: string; job: JobView }>("databases.changePassword", app);
const jobOf = async ({ id }: JobView): Promise<JobView> =>
  (await fleet.rig.query<JobView>("jobs.get", { id })).data;

/** No host may be locked out at any time. */
async function pass(check: () => unknown): Promise<void> {
  await fleet.until(async () => {
    fleet.violations.push(...lockedOut());
    await check();
  });
}

const idle = (): Promise<void> => pass(async () => expect(await fleet.jobs()).toEqual([]));

async function deploy(application: string): Promise<void> {
  const yaml =
    `${simulatedYaml({ web: 80, shop: 80 })}          db: { type: replicatedPostgresql }\n`.replace(
      "  web:\n",
      `$&${application}`,
    );
  const { data: plan } = await fleet.rig.mutate<PlanView>("plans.create", { yaml });
  const { data } = await fleet.rig.mutate<DeploymentView>("deployments.start", {
    planId: plan.id,
    hash: plan.hash,
  });
  await idle();
  expect(await fleet.rig.ended(data.id)).toMatchObject({ state: "done" });
}

beforeAll(async () => {
  server = await startTestServer();
  database = await server.fresh();
  fleet = new JobSimulation(database);
  await fleet.open();
  fleet.approvals.add({ work: "patch", nodes: members.web }).add({ work: "policy", nodes: machineNames });
  const nodes = members.data.map((name) => fleet.machine(name));
  pair = new FakePair(nodes);
  for (const node of nodes) {
    let reported = "";
    node.report = () => {
      if (reported !== JSON.stringify(node.inventory)) node.reportInventory();
      reported = JSON.stringify(node.inventory);
      pair.report();
    };
  }
  for (const host of members.web.map((name) => fleet.machine(name)))
    host.restart = (application) => {
      const named = host.secrets.at(-1)?.named ?? {};
      const uri = resolveSecrets({ application }, named).application?.environment["URL"] ?? "";
      const fails = host.name === failingHost;
      if (fails) failingHost = "";
      running.set(host.name, uri);
      return fails ? "failed" : "done";
    };
  await deploy("");
  await fleet.rig.mutate("databases.create", app);
  await deploy(
    '    application: { units: [shop], environment: { URL: "${secret:database.data.sql.app}" } }\n',
  );
});
afterAll(async () => {
  await fleet.close();
  await database.close();
  await server.stop();
});
afterEach(() => expect([...fleet.violations, ...lockedOut()]).toEqual([]));

it.each(["app.alt", "app"])(
  "moves every host to %s, and only then retires the previous password",
  async (login) => {
    const { data } = await change();
    expect((await change()).message).toContain("is changing the database or its application");
    await idle();
    expect(await jobOf(data.job)).toMatchObject({ state: "done" });
    expect([...running.values()]).toEqual([data.uri, data.uri]);
    expect([...pair.passwords.keys()]).toEqual([login]);
    const { data: log } = await fleet.rig.query("audit.list", { limit: 500 });
    expect(JSON.stringify([log, await jobOf(data.job)])).not.toContain(new URL(data.uri).password);
  },
);

it("keeps the previous password if a host fails, and succeeds the next time", async () => {
  const before = [...running.values()];
  failingHost = "web-2";
  const { data } = await change();
  await idle();
  expect(await jobOf(data.job)).toMatchObject({
    state: "failed",
    message: expect.stringContaining("may still work"),
  });
  expect([...running.values()]).toEqual(before);
  const { data: again } = await change();
  await idle();
  expect([works(again.uri), works(data.uri), before.some(works)]).toEqual([true, false, false]);
});

it("waits for a host that is down, and continues after a restart of the controller and a failover", async () => {
  const host = fleet.machine("web-2");
  const { data } = await change();
  await pass(() =>
    expect([running.get("web-1"), fleet.machine("web-1").isWorking]).toEqual([data.uri, true]),
  );
  host.isStopped = true;
  await host.disconnect();
  await pass(async () => expect((await jobOf(data.job)).steps[0]?.message).toContain("application on web-2"));
  expect(pair.passwords.size).toBe(2);
  pair.primary = "db-2";
  host.isStopped = false;
  await fleet.restart();
  await idle();
  expect(await jobOf(data.job)).toMatchObject({ state: "done" });
  expect(pair.requests.findLast(({ request }) => request.ask === "retirePassword")?.node).toBe("db-2");
  expect(pair.passwords.size).toBe(1);
});

it("changes nothing for a role that is limited to the pair", async () => {
  const grant = { name: "pair", role: "admin", clusters: ["data"] };
  const { data } = await fleet.rig.mutate<{ token: string }>("tokens.create", grant);
  const response = await fetch(`${fleet.rig.controller.url}/api/v1/databases/changePassword`, {
    method: "POST",
    headers: { authorization: `Bearer ${data.token}`, "content-type": "application/json" },
    body: JSON.stringify(app),
  });
  expect([response.status, await response.text()]).toEqual([
    409,
    expect.stringContaining("admin of the whole fleet"),
  ]);
});
