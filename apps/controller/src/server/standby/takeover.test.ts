/** Several real controller processes on one PostgreSQL. How long a takeover lasts is measured by `npm run bench:controller`. */
import { once } from "node:events";
import { cp, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { type IncomingMessage, request } from "node:http";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ControllerView, DeploymentView } from "@bulkhead/api";
import { startTestServer, type TestDatabase, type TestServer } from "@bulkhead/db/testing/database";
import { generateKey } from "@bulkhead/protocol";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import { type ControllerProcess, startProcess } from "../../testing/controller-process.ts";
import { fleetYaml, nodeNames } from "../../testing/fleet-file.ts";
import { type Outputs, type Rig, rigOn } from "../../testing/rig.ts";
import { eventually, storyOn } from "../../testing/story.ts";
import { dialChannel } from "./channel.ts";

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 });

let server: TestServer;
let database: TestDatabase;
let root: string;
let rig: Rig;
let first: ControllerProcess;
let second: ControllerProcess;
let cookie = "";
const running: ControllerProcess[] = [];
const story = storyOn(() => rig);
const bulkhead = commandLine(story);
const person = { email: "ann@example.org", password: "a long and good password" };

async function start(name: string, words: string[] = [], url = database.url): Promise<ControllerProcess> {
  if (name !== "first")
    await cp(join(root, "first/secrets"), join(root, name, "secrets"), { recursive: true, force: false });
  const started = await startProcess(join(root, name), url, words);
  running.push(started);
  return started;
}

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), "bulkhead-peers-"));
  server = await startTestServer();
  database = await server.fresh();
  first = await start("first");
  second = await start("second");
  rig = await rigOn(second, join(root, "second"));
});
afterAll(async () => {
  await Promise.all([...story.agents.values()].map((agent) => agent.disconnect()));
  await Promise.all(running.map((one) => one.stop()));
  await database.close();
  await server.stop();
  await rm(root, { recursive: true, force: true });
});

const readiness = async ({ url }: ControllerProcess) => (await fetch(`${url}/readyz`)).json();
const list = async () => (await rig.query<ControllerView[]>("controllers.list")).data;
const online = async () => (await story.snapshot()).nodes.filter((node) => node.online).length;
const statusWithSession = async ({ url }: ControllerProcess) =>
  (await fetch(`${url}/trpc/nodes.list`, { headers: { cookie } })).status;

it("shows who is active and who stands by", async () => {
  expect(await readiness(first)).toEqual({ ok: true, role: "active" });
  expect(await readiness(second)).toEqual({ ok: true, role: "standby" });
  expect((await bulkhead(["controllers"])).out).toMatch(
    new RegExp(`${first.url} +active .+\n${second.url} +standby `),
  );
  const metrics = await fetch(`${second.url}/metrics`, { headers: { authorization: `Bearer ${rig.token}` } });
  expect(await metrics.text()).toContain(`bulkhead_controller_ready{controller="${second.url}"} 1`);
  expect((await rig.mutate("controllers.forget", { url: second.url })).message).toContain("stop it first");
});

it("serves the JSON API through a standby", async () => {
  const headers = { authorization: `Bearer ${rig.token}` };
  const response = await fetch(`${second.url}/api/v1/controllers/list`, { headers });
  expect(await response.json()).toHaveLength(2);
});

it("opens no channel to a controller of another fleet", async () => {
  await expect(dialChannel(first.url, generateKey("ed25519"))).rejects.toThrow();
  expect(await list()).toHaveLength(2);
});

it("signs in through a standby, with the client's own address in the log", async () => {
  const token = new URL(second.setupUrl ?? "").searchParams.get("token");
  expect((await rig.mutate("setup.complete", { token, name: "Ann", ...person })).status).toBe(200);
  const asked = request(`${second.url}/api/auth/sign-in/email`, {
    method: "POST",
    localAddress: "127.0.0.9",
    headers: { "content-type": "application/json", origin: second.url, "x-forwarded-for": "192.0.2.1" },
  }).end(JSON.stringify(person));
  const [answer] = (await once(asked, "response")) as [IncomingMessage];
  cookie = (answer.resume().headers["set-cookie"] ?? []).map((line) => line.split(";")[0]).join("; ");
  expect([await statusWithSession(first), await statusWithSession(second)]).toEqual([200, 200]);
  expect(await story.auditOf("session.sign-in")).toMatchObject([{ detail: { from: "127.0.0.9" } }]);
});

it("tells every agent both addresses, whichever it came by", async () => {
  for (const [index, name] of nodeNames.entries()) {
    const agent = rig.agent(name);
    agent.baseUrl = (index % 2 === 0 ? first : second).url;
    agent.speaker = {
      instance: `instance-${name}`,
      machineId: `machine-${name}`,
      hostname: name,
      address: "127.0.0.1",
      controller: agent.baseUrl,
    };
    agent.followsAddresses = true;
    agent.reached = name === "web-1" ? [first.url] : [first.url, second.url];
    await agent.enrol(
      (await rig.mutate<Outputs["nodes"]["createToken"]>("nodes.createToken", { name })).data.token,
    );
    agent.connect();
    story.agents.set(name, agent);
    await eventually(() => expect(agent.controllers).toEqual([first.url, second.url]));
  }
  await eventually(async () =>
    expect((await list()).map(({ unreachedBy }) => unreachedBy)).toEqual([[], ["web-1"]]),
  );
});

it("goes on with a deployment when the active one is killed in the middle of it", async () => {
  const hosts = ["web-1", "web-2", "web-3"].map(story.agent);
  const served = () => hosts.filter(({ bundles }) => bundles.length > 0).length;
  await writeFile(join(root, "fleet.yaml"), fleetYaml());
  const applied = bulkhead(["apply", "-f", join(root, "fleet.yaml"), "--json"]);
  // No host is healthy yet, so the others wait for the first one.
  await eventually(() => expect(served()).toBeGreaterThan(0));
  // Until its answer is stored, the next controller would rightly send the policy again.
  await eventually(async () => {
    const [deployment] = (await rig.query<DeploymentView[]>("deployments.list", {})).data;
    expect(deployment?.nodes.find(({ node }) => node === "web-1")?.state).toBe("accepted");
  });
  first.child.kill("SIGKILL");
  await first.ended;
  expect(served()).toBe(1);
  await eventually(async () => expect(await online()).toBe(nodeNames.length));
  story.reportHealthy();
  const { code, out, err } = await applied;
  expect(code, err).toBe(0);
  const { state, nodes } = JSON.parse(out) as DeploymentView;
  expect([state, ...new Set(nodes.map((node) => node.state))]).toEqual(["done", "accepted"]);
  expect(hosts.map(({ bundles }) => bundles.length)).toEqual([1, 1, 1]);
  expect(await statusWithSession(second)).toBe(200);
  expect((await list()).map((one) => one.state)).toEqual(["offline", "active"]);
  expect(await story.auditOf("controller.take-over")).toMatchObject([{ detail: { from: first.url } }]);
});

it("has the keys of clusters that were made after its start, which the database does not show", async () => {
  expect(await rig.deploy(fleetYaml({ vip: "10.77.0.101" }))).toMatchObject({ state: "done" });
  const [before, after] = story.agent("web-1").secrets;
  expect(after).toEqual(before);
  const key = before?.heartbeatKeys?.[0]?.key ?? "";
  expect(await readFile(join(root, "second/secrets/cluster-secrets.json"), "utf8")).toContain(key);
  const { rows } = await (await database.connect()).query('select * from "Setting"');
  expect(JSON.stringify(rows)).not.toContain(key);
});

it("forgets one that is gone, and so do the agents", async () => {
  expect((await bulkhead(["controllers", "forget", first.url])).code).toBe(0);
  expect(await list()).toHaveLength(1);
  await eventually(() => expect(story.agent("web-1").controllers).toEqual([second.url]));
});

describe("with faults that take their time", { tags: "long" }, () => {
  let active: ControllerProcess;
  const isActive = async (one: ControllerProcess) => {
    await eventually(async () => expect(await readiness(one)).toEqual({ ok: true, role: "active" }));
    rig.controller = active = one;
    await vi.waitFor(async () => expect(await online()).toBe(nodeNames.length), 60_000);
    expect(await statusWithSession(one)).toBe(200);
  };

  it("refuses a standby with another secret, the same address, or TLS where the active one has none", async () => {
    await expect(start("odd", ["--peer-url", second.url])).rejects.toThrow(
      /^1: Another controller of this database also has the address .+peerUrl.+\n$/,
    );
    await expect(start("odd", ["--certificate", "own"])).rejects.toThrow(
      /^1: .+Use https:\/\/ in publicUrl on all controllers/,
    );
    await writeFile(join(root, "odd/secrets/auth.secret"), "another");
    await expect(start("odd")).rejects.toThrow(
      /^1: This controller's keys differ .+ in auth\.secret\. .+\n$/,
    );
    expect(await list()).toHaveLength(1);
  });

  it("lets one of two standbys take over from one that hangs, which ends when it wakes", async () => {
    const standbys = await Promise.all([start("third"), start("fourth")]);
    second.child.kill("SIGSTOP");
    await eventually(async () => {
      expect(await Promise.all(standbys.map(readiness))).toEqual(
        expect.arrayContaining([
          { ok: true, role: "active" },
          { ok: true, role: "standby" },
        ]),
      );
    });
    if (!standbys[0].log().includes("has taken over")) standbys.reverse();
    await isActive(standbys[0]);
    second.child.kill("SIGCONT");
    expect(await second.ended).toBe(1);
    await standbys[0].stop();
    expect(await standbys[0].ended).toBe(0);
    await isActive(standbys[1]);
  });

  it("ends one that is cut off from the database, so that its agents go to the next", async () => {
    const way = await wayTo(database.url);
    const cutOff = await start("fifth", [], way.url);
    await active.stop();
    await isActive(cutOff);
    const next = await start("sixth");
    way.cut();
    expect(await cutOff.ended).toBe(1);
    await isActive(next);
    way.close();
    expect(await database.db.audit.verifyAll()).toMatchObject({ ok: true });
  });

  it("keeps a standby of an older version serving, and lets it leave the database alone", async () => {
    const older = await start("seventh");
    rig.controller = older;
    const admin = await database.connect();
    await admin.query(
      "insert into _prisma_migrations (id, checksum, migration_name, finished_at) values ('x', '', 'later', now())",
    );
    await eventually(async () => expect((await list()).at(-1)?.problem).toContain("a newer version"));
    await active.stop();
    await eventually(async () =>
      expect(await readiness(older)).toEqual({
        role: "standby",
        message: expect.stringContaining("cannot be reached"),
      }),
    );
    await admin.query("delete from _prisma_migrations where id = 'x'");
    await isActive(older);
  });
});

/** A database proxy that can drop all traffic, like a broken network. */
async function wayTo(databaseUrl: string) {
  const url = new URL(databaseUrl);
  const to = { host: url.hostname, port: Number(url.port) };
  const sockets: Socket[] = [];
  let isCut = false;
  const way = createServer((near) => {
    const far = connect(to);
    for (const socket of [near, far]) sockets.push(socket.on("error", () => {}));
    if (!isCut) near.pipe(far).pipe(near);
  }).listen(0, "127.0.0.1");
  await once(way, "listening");
  url.port = String((way.address() as AddressInfo).port);
  return {
    url: url.href,
    cut() {
      isCut = true;
      for (const socket of sockets) socket.unpipe();
    },
    close() {
      for (const socket of sockets) socket.destroy();
      way.close();
    },
  };
}
