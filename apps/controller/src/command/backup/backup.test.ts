/** A fleet is backed up while its controller is running, and restored to a controller on another machine. */
import { closeSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { chmod, mkdtemp, readFile, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openDatabase, runningPostgres } from "@bulkhead/db";
import { silentLogger, systemClock } from "@bulkhead/runtime";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { startController } from "../../server/controller.ts";
import type { Outputs } from "../../testing/rig.ts";
import { startStory } from "../../testing/story.ts";
import { backUp } from "./backup.ts";
import { restore } from "./restore.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const story = startStory();
const passphrase = "correct horse battery";
let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "bulkhead-backup-"));
  await chmod(directory, 0o755);
});
afterAll(() => rm(directory, { recursive: true, force: true }));

const optionsOf = (dataDir: string) => ({
  dataDir,
  databaseUrl: null,
  isDurable: false,
  publicUrl: "https://bulkhead.example.org",
  nowMs: () => systemClock.nowMs(),
  log: silentLogger,
  onDatabaseLost: () => {},
});

async function withFile<T>(flags: string, use: (descriptor: number) => Promise<T>): Promise<T> {
  const descriptor = openSync(join(directory, "fleet.backup"), flags, 0o600);
  try {
    return await use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

async function answer<T>(url: string, dataDir: string, path: string): Promise<T> {
  const token = (await readFile(join(dataDir, "cli-token"), "utf8")).trim();
  const response = await fetch(`${url}/trpc/${path}`, { headers: { authorization: `Bearer ${token}` } });
  return ((await response.json()) as { result: { data: { json: T } } }).result.data.json;
}

it("brings back nodes, plan, keys, secrets and an unbroken audit log", async () => {
  await story.deployAll();
  await story.rig.mutate("secrets.set", { name: "ipmi", value: "invented" });
  const { dataDir } = story.rig;
  const nodes = await withFile("wx", (descriptor) => backUp(optionsOf(dataDir), { descriptor, passphrase }));
  expect(nodes).toBe(story.agents.size);
  const before = (await story.rig.query<Outputs["nodes"]["list"]>("nodes.list")).data;
  // Deriving a key blocks this process, so a controller in it could not renew its database lock.
  await story.rig.controller.stop();

  const other = join(directory, "other");
  const head = await withFile("r", (descriptor) => restore(optionsOf(other), { descriptor, passphrase }));
  expect(head).toMatchObject({ nodes, publicUrl: "https://bulkhead.example.org" });
  for (const file of ["secrets/signing.key", "secrets/cluster-secrets.json"]) {
    expect(await readFile(join(other, file), "utf8")).toBe(await readFile(join(dataDir, file), "utf8"));
    expect(((await stat(join(other, file))).mode & 0o777).toString(8)).toBe("600");
  }

  const controller = await startController({
    ...optionsOf(other),
    host: "127.0.0.1",
    port: 0,
    publicUrl: null,
    clock: systemClock,
  });
  try {
    const after = await answer<Outputs["nodes"]["list"]>(controller.url, other, "nodes.list");
    const names = (list: Outputs["nodes"]["list"]) =>
      list.map(({ name, cluster, generation }) => [name, cluster, generation.desired]);
    expect(names(after)).toEqual(names(before));
    expect(await answer(controller.url, other, "secrets.list")).toMatchObject([{ name: "ipmi", version: 1 }]);
    const places = { dataDir: join(other, "postgres"), secretsDir: join(other, "secrets") };
    const db = openDatabase(runningPostgres(places) ?? "");
    expect(await db.audit.verifyAll()).toMatchObject({ ok: true });
    await db.close();
  } finally {
    await controller.stop();
  }
  await expect(
    withFile("r", (descriptor) => restore(optionsOf(other), { descriptor, passphrase })),
  ).rejects.toThrow(`has a fleet of ${nodes} nodes`);
});

it("says what is wrong with a damaged backup, and changes nothing", async () => {
  const file = join(directory, "fleet.backup");
  const whole = readFileSync(file);
  const padding = Buffer.alloc(300_000, "x");
  const damages: [Buffer, string][] = [
    [whole.subarray(0, -100), "damaged or incomplete"],
    // Found while the file is still being read.
    [Buffer.concat([whole, padding]), "damaged or incomplete"],
    [whole.subarray(0, 40), "damaged or incomplete"],
    [Buffer.alloc(0), "It is empty"],
    [padding, "It is not a passphrase-encrypted backup"],
    [Buffer.from(whole.toString("latin1").replaceAll("\n", "\r\n"), "latin1"), "line endings were converted"],
  ];
  const fresh = join(directory, "fresh");
  for (const [bytes, why] of damages) {
    writeFileSync(file, bytes);
    await expect(
      withFile("r", (descriptor) => restore(optionsOf(fresh), { descriptor, passphrase })),
    ).rejects.toThrow(why);
  }
  await expect(stat(fresh)).rejects.toThrow("ENOENT");
});
