/** A fleet that version 0.6 deployed from a file without timers. */
import { startTestServer, type TestDatabase, type TestServer } from "@bulkhead/db/testing/database";
import { silentLogger } from "@bulkhead/runtime";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { fleetYaml } from "../../testing/fleet-file.ts";
import { type Outputs, type Rig, startRig } from "../../testing/rig.ts";
import { eventually, storyOn } from "../../testing/story.ts";

vi.setConfig({ testTimeout: 60_000, hookTimeout: 120_000 });

const omitted = fleetYaml().replaceAll(/^ +(heartbeat|tokenMs): .*\n/gm, "");

let server: TestServer;
let database: TestDatabase;
let rig: Rig;
let planId: string;
const story = storyOn(() => rig);

const exported = async () => (await rig.query<Outputs["intent"]["current"]>("intent.current")).data.yaml;
const plan = async (input: object) =>
  (await rig.mutate<Outputs["plans"]["create"]>("plans.create", input)).data;
const changesOf = async (input: object) => [
  ...new Set((await plan(input)).report.plan?.changes.flatMap(({ lines }) => lines) ?? ["refused"]),
];

beforeAll(async () => {
  server = await startTestServer();
  database = await server.fresh();
  rig = await startRig(silentLogger, database.url);
  await story.joinAll();
  story.reportHealthy();
  ({ planId } = await rig.deploy(fleetYaml().replace("heartbeat: fast", "heartbeat: default")));
  const admin = await database.connect();
  await admin.query(`update "Plan" set "yaml" = $1`, [omitted]);
  await rig.restart();
  for (const name of story.agents.keys().toArray()) await enrollAgain(name);
});
afterAll(async () => {
  await rig.close();
  await database.close();
  await server.stop();
});

/** The controller then plans the stored file, to give the machine a bundle. */
async function enrollAgain(name: string): Promise<void> {
  const old = story.agent(name);
  await old.disconnect();
  const agent = rig.agent(name);
  await agent.enrol((await rig.mutate<{ token: string }>("nodes.createToken", { name })).data.token);
  agent.status = old.status;
  story.agents.set(name, agent);
  agent.connect();
  await eventually(() => expect(agent.bundles).not.toEqual([]));
}

it("gives machines that enroll again the deployed timers", () => {
  expect(story.agent("db-1").bundles.at(-1)?.policy).toMatchObject({ mscs: { tokenMs: 1000 } });
  expect(story.agent("web-1").bundles.at(-1)?.policy).toMatchObject({
    wlbs: { heartbeat: { periodMs: 125 } },
  });
});

it("exports the deployed timers", async () => {
  const yaml = await exported();
  expect(yaml).toMatch(/heartbeat: metal #.*tokenMs: 1000 #/s);
  expect(await changesOf({ yaml })).toEqual([]);
});

it("shows today's defaults in the next plan of the admin's file, for the clusters that it concerns", async () => {
  const heartbeat = expect.stringMatching(/^heartbeat changes from 125 ms x 4 .* to 250 ms x 8/);
  expect(await changesOf({ yaml: omitted })).toEqual([
    "token timeout changes from 1000 ms to 5000 ms",
    heartbeat,
  ]);
  expect(await changesOf({ yaml: omitted, only: ["web"] })).toEqual([heartbeat]);
});

it("restores the earlier timers with the earlier deployment", async () => {
  expect(await rig.deploy(omitted)).toMatchObject({ state: "done" });
  const { yaml } = (await rig.query<Outputs["plans"]["create"]>("plans.get", { id: planId })).data;
  expect(await changesOf({ yaml })).toContain("token timeout changes from 5000 ms to 1000 ms");
});
