/** A controller with real agents loses its machine, and is rebuilt from a node's copy with the manual's commands. */
import { type ChildProcess, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { copyTemplateDatabase } from "@bulkhead/db/testing/template-database";
import { silentLogger, systemClock } from "@bulkhead/runtime";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { readPassphrase } from "../../base/backup/passphrase.ts";
import { productDir } from "../../base/paths.ts";
import { startController } from "../../server/controller.ts";
import { type Outputs, type Rig, rigOn } from "../../testing/rig.ts";
import { eventually, storyOn } from "../../testing/story.ts";

vi.setConfig({ testTimeout: 120_000 });

/** The bundles start several times faster, but only `npm test` makes sure that they are current. */
const isBuilt = process.env["BULKHEAD_TEST_BUILT"] === "1";
const cli = join(productDir, "apps/cli", isBuilt ? "dist/bulkhead.mjs" : "src/main.ts");
const agentProgram = join(productDir, "agents/node", isBuilt ? "dist/agent.mjs" : "src/main.ts");

const work = mkdtempSync(join(tmpdir(), "bulkhead-rebuild-"));
const agents: ChildProcess[] = [];
const saved = join(work, "saved-passphrase");
let rig: Rig;
let aheadMs = 0;
let skippedMs = 0;
const story = storyOn(() => rig);

async function startOn(dataDir: string, port: number): Promise<Rig> {
  const controller = await startController({
    dataDir,
    host: "127.0.0.1",
    port,
    databaseUrl: null,
    isDurable: false,
    publicUrl: null,
    clock: {
      ...systemClock,
      nowMs: () => systemClock.nowMs() + aheadMs,
      monotonicMs: () => systemClock.monotonicMs() + skippedMs,
    },
    log: silentLogger,
    onDatabaseLost: () => {},
  });
  return await rigOn(controller, dataDir);
}

async function newMachine(name: string): Promise<string> {
  const dataDir = join(work, name);
  mkdirSync(dataDir, { mode: 0o755 });
  await copyTemplateDatabase(dataDir);
  return dataDir;
}

async function ended(child: ChildProcess): Promise<{ code: number | null; out: string }> {
  let out = "";
  for (const stream of [child.stdout, child.stderr]) stream?.on("data", (chunk) => (out += String(chunk)));
  await once(child, "close");
  return { code: child.exitCode, out };
}

const server = (dataDir: string, ...words: string[]) =>
  ended(spawn(process.execPath, [cli, "server", "--config", "/dev/null", "--data", dataDir, ...words]));

async function enroll(node: string, machineId = createHash("md5").update(node).digest("hex")): Promise<void> {
  mkdirSync(join(work, node, "etc"), { recursive: true });
  writeFileSync(join(work, node, "etc/machine-id"), machineId);
  const agent = (...words: string[]) =>
    spawn(process.execPath, [agentProgram, ...words], {
      env: { PATH: process.env["PATH"], BULKHEAD_ROOT: join(work, node), BULKHEAD_LOG: "error" },
    });
  const { data } = await rig.mutate<{ token: string }>("nodes.createToken", { name: node });
  const enrolling = agent("enrol", "--controller", rig.controller.url);
  enrolling.stdin.end(data.token);
  expect(await ended(enrolling)).toMatchObject({ code: 0 });
  agents.push(agent("run"));
}

const directoryOf = (node: string): string => join(work, node, "var/lib/bulkhead/controller-backups");
const copiesOn = (node: string): string[] =>
  (existsSync(directoryOf(node)) ? readdirSync(directoryOf(node)) : [])
    .filter((name) => name.endsWith(".backup"))
    .sort();

async function risks(): Promise<string[]> {
  const { data } = await rig.query<Outputs["doctor"]["report"]>("doctor.report", { name: "controller" });
  return data.risks.map(({ code }) => code).filter((code) => /backup|passphrase/.test(code));
}

const online = async (): Promise<string[]> =>
  (await story.snapshot()).nodes.filter((node) => node.online).map(({ name }) => name);

/** Skips the controller's pauses until the check passes. */
function soon<T>(check: () => T | Promise<T>): Promise<T> {
  return eventually(() => {
    skippedMs += 600_000;
    return check();
  });
}

/** Sets the controller's date to the start of a later day, so that no step of a test crosses midnight. */
function skipDays(days: number): void {
  const dayMs = 86_400_000;
  aheadMs += days * dayMs - ((systemClock.nowMs() + aheadMs) % dayMs);
}

beforeAll(async () => {
  skipDays(1);
  chmodSync(work, 0o755);
  rig = await startOn(await newMachine("first"), 0);
});

afterAll(async () => {
  await Promise.all(agents.filter((agent) => agent.kill("SIGKILL")).map((agent) => once(agent, "exit")));
  await rig.controller.stop();
  rmSync(work, { recursive: true, force: true });
});

it("keeps a backup on every other machine, and asks the admin to save its passphrase", async () => {
  expect(await risks()).toEqual(["no-recent-backup"]);
  const own = existsSync("/etc/machine-id") ? readFileSync("/etc/machine-id", "utf8").trim() : "";
  await Promise.all([enroll("db-1"), enroll("web-1"), own && enroll("witness-1", own)]);
  await eventually(async () => expect(await online()).toHaveLength(agents.length));
  await soon(() => expect(["db-1", "web-1"].flatMap(copiesOn)).toHaveLength(2));
  await eventually(async () => expect(await risks()).toEqual(["passphrase-not-saved"]));
  expect(copiesOn("witness-1")).toEqual([]);

  const { out: passphrase } = await server(rig.dataDir, "passphrase");
  const files = readdirSync(join(work, "db-1"), { recursive: true, withFileTypes: true });
  for (const file of files.filter((entry) => entry.isFile()))
    expect(readFileSync(join(file.parentPath, file.name), "latin1")).not.toContain(passphrase.trim());
  writeFileSync(saved, passphrase.slice(1));
  expect(await server(rig.dataDir, "passphrase", "--passphrase-file", saved)).toMatchObject({ code: 1 });
  expect(await risks()).toEqual(["passphrase-not-saved"]);

  writeFileSync(saved, passphrase);
  expect(await server(rig.dataDir, "passphrase", "--passphrase-file", saved)).toMatchObject({ code: 0 });
  expect(await risks()).toEqual([]);
});

it("reports that no machine keeps a backup, until one does again", async () => {
  const problem = async () =>
    (await story.snapshot()).problems.find(({ code }) => code === "backup-not-copied");
  for (const node of ["db-1", "web-1"]) {
    rmSync(directoryOf(node), { recursive: true });
    writeFileSync(directoryOf(node), "");
  }
  skipDays(3);
  await soon(async () => {
    expect((await problem())?.evidence).toEqual([
      expect.stringMatching(/^db-1: E/),
      expect.stringMatching(/^web-1: E/),
    ]);
  });
  skipDays(1);
  rmSync(directoryOf("web-1"));
  await soon(async () => expect(await problem()).toBeUndefined());
  expect(copiesOn("web-1")).toHaveLength(1);
});

it("is rebuilt on another machine, with its last change, and the agents return", async () => {
  // Larger than several parts of a transfer, and incompressible.
  const value = (seed: number): string =>
    createHash("shake256", { outputLength: 150_000 }).update(`${seed}`).digest("base64");
  await story.store((tx) => tx.settings.set("test.filling", value(1) + value(2)));
  expect((await rig.mutate("secrets.set", { name: "ipmi", value: "invented" })).status).toBe(200);
  skipDays(1);
  await soon(() => expect(copiesOn("web-1")).toHaveLength(2));
  const [nodes, port] = [await online(), Number(new URL(rig.controller.url).port)];
  await rig.close();

  const dataDir = await newMachine("second");
  const newest = join(directoryOf("web-1"), copiesOn("web-1").at(-1) ?? "");
  expect(await server(dataDir, "restore", newest, "--passphrase-file", saved)).toMatchObject({ code: 0 });
  aheadMs += 1_000;
  rig = await startOn(dataDir, port);
  await eventually(async () => expect(await online()).toEqual(nodes));
  expect((await rig.query("secrets.list")).data).toMatchObject([{ name: "ipmi" }]);
  expect(await story.store((tx) => tx.settings.get("test.filling"))).toBe(value(1) + value(2));

  // The new controller keeps the passphrase, and the copy that it came from.
  await soon(() => expect(copiesOn("web-1")).toHaveLength(3));
  expect(existsSync(newest)).toBe(true);
  expect(await readPassphrase(dataDir)).toEqual({ text: readFileSync(saved, "utf8").trim(), isSaved: true });
  await eventually(async () => expect(await risks()).toEqual([]));
});
