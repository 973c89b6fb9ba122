/** `bulkhead release` as a CI job runs it: without a terminal, and with a releaser's token. Each case continues from the one before. */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import type { JobView } from "@bulkhead/api";
import { startTestServer, type TestDatabase, type TestServer } from "@bulkhead/db/testing/database";
import { afterAll, beforeAll, beforeEach, expect, it, vi } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import { eventually, storyOn } from "../../testing/story.ts";
import { Visitor } from "../../testing/visitor.ts";
import { JobSimulation } from "../jobs/testing/job-simulation.ts";

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 });
let server: TestServer;
let database: TestDatabase;
let fleet: JobSimulation;
let token: string;
/** For example "install 2 web-1". */
let calls: string[];
let failing: string | null;
const story = storyOn(() => fleet.rig);

/** The simulation's controller gets a new port at each restart. */
const fixedPort = createServer((client) => {
  const controller = connect(Number(new URL(fleet.rig.controller.url).port), "127.0.0.1");
  pipeline(client, controller, client, () => undefined);
});

function bulkhead(...args: string[]): ReturnType<ReturnType<typeof commandLine>> {
  const url = `http://127.0.0.1:${(fixedPort.address() as AddressInfo).port}`;
  return commandLine(story)(["--url", url, "--token-file", join(fleet.rig.dataDir, "ci-token"), ...args]);
}

/** Lets time pass while the job runs, and calls `meanwhile` first. */
async function release(args: string[], meanwhile?: () => Promise<void>): ReturnType<typeof bulkhead> {
  const ended = bulkhead("release", "web", ...args, "--yes");
  const early = await Promise.race([
    ended,
    eventually(async () => expect(await fleet.jobs()).toHaveLength(1)).then(() => null),
  ]);
  if (early) return early;
  await meanwhile?.();
  await fleet.until(async () => expect(await fleet.jobs()).toEqual([]));
  return await ended;
}

async function lastJob(): Promise<string> {
  return (await fleet.rig.query<JobView[]>("jobs.list", { kind: "release", limit: 1 })).data[0]?.id ?? "";
}

beforeAll(async () => {
  server = await startTestServer();
  database = await server.fresh();
  fleet = new JobSimulation(database);
  await fleet.open();
  await once(fixedPort.listen(0, "127.0.0.1"), "listening");
  const grant = { name: "ci", role: "releaser", clusters: ["web"] };
  token = (await fleet.rig.mutate<{ token: string }>("tokens.create", grant)).data.token;
  writeFileSync(join(fleet.rig.dataDir, "ci-token"), token, { mode: 0o600 });
  for (const machine of fleet.machines.values())
    machine.script = ({ phase, version, node }) => {
      calls.push(`${phase} ${version} ${node}`);
      return calls.at(-1) === failing ? "failed" : "done";
    };
});
afterAll(async () => {
  fixedPort.close();
  await fleet.close();
  await database.close();
  await server.stop();
});
beforeEach(() => {
  [calls, failing] = [[], null];
});

it("starts nothing for a dry run, an empty version, or without --yes", async () => {
  expect(await bulkhead("release", "web", "1.10", "--dry-run")).toMatchObject({
    code: 0,
    out: expect.stringContaining("migrate 1.10 once"),
  });
  expect(await bulkhead("release", "web", "", "--yes")).toMatchObject({ code: 2 });
  expect(await bulkhead("release", "web", "1")).toMatchObject({
    code: 1,
    err: expect.stringContaining("--yes"),
  });
  expect((await bulkhead("status", "web")).out).not.toContain("Version");
  expect(await lastJob()).toBe("");
});

it("follows a release through a restart of the controller", async () => {
  const ended = await release(["1.10", "--from", "1.9"], () => fleet.restart());
  expect(ended).toMatchObject({ code: 0, out: expect.stringMatching(/The version of web is 1\.10\.$/) });
  expect(calls).toEqual(["migrate 1.10 web-1", "install 1.10 web-1", "install 1.10 web-2"]);
});

it("fails after an undo, with the script's output", async () => {
  failing = "install 2 web-2";
  const { code, out } = await release(["2"]);
  expect(code).toBe(1);
  expect(out).toMatch(/\| no such file\n[^]*web-2 and web-1 went back to 1\.10/);
  expect((await bulkhead("jobs", "output", await lastJob(), "web-2")).out).toContain("no such file");
  expect(await bulkhead("jobs", "output", await lastJob(), "db-1")).toMatchObject({ code: 1 });
});

it("shows each host's version, and catches up", async () => {
  fleet.machine("web-2").installed = { cluster: "web", version: "1.9", unfinished: null };
  await fleet.settle();
  for (const args of ["status web/http", "show web/http", "wlbs query web"])
    expect((await bulkhead(...args.split(" "))).out).toContain("Version of web: 1.10 on web-1; 1.9 on web-2");
  const { code, out } = await release(["--json"]);
  expect([code, JSON.parse(out)]).toMatchObject([0, { state: "done", release: { isCatchUp: true } }]);
  expect(calls).toEqual(["install 1.10 web-2"]);
});

it("lets a releaser change nothing else", async () => {
  const ci = new Visitor(story, token);
  const attempts = {
    "releases.start": { cluster: "shop", version: "1" },
    "patch.start": { targets: ["web"] },
    "wlbs.command": { cluster: "web", host: "web-1", verb: "stop" },
    "jobs.cancel": { id: await lastJob() },
    "tokens.create": { name: "more" },
  };
  for (const [path, input] of Object.entries(attempts))
    expect((await ci.mutate(path, input)).status, path).toBe(403);
  const { data } = await fleet.rig.mutate<JobView>("releases.start", { cluster: "shop", version: "1" });
  await fleet.until(async () => expect(await fleet.jobs()).toEqual([]));
  expect((await ci.query("releases.output", { id: data.id })).status).toBe(404);
  expect((await ci.query("fleet.snapshot", { brief: true })).data).toMatchObject({
    versions: [{ name: "web" }],
  });
});
