/** The claim on a real server: acquisition, handover and broken connections. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { type Claim, type ClaimOptions, claimDatabase, type Holder, openDatabase } from "./index.ts";
import { startTestServer, type TestDatabase, type TestServer } from "./testing/database.ts";

vi.setConfig({ testTimeout: 60_000, hookTimeout: 120_000 });

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server.stop());

const quiet: ClaimOptions = { onLost: () => {}, onRetaken: () => {}, patienceMs: 0, silenceMs: 1_000 };

async function claimed(url: string, options: Partial<ClaimOptions> = {}): Promise<Claim> {
  const claim = await claimDatabase(url, { ...quiet, ...options });
  if (!("release" in claim)) throw new Error(`held by ${claim.who}`);
  return claim;
}

async function breakSessions(database: TestDatabase): Promise<void> {
  const admin = await database.connect();
  await admin.query(
    "select pg_terminate_backend(pid) from pg_stat_activity where application_name like 'bulkhead: %' and datname = current_database()",
  );
}

it("grants the claim to one controller, names it to the next, and releases it on exit", async () => {
  const [one, other] = [await server.fresh(), await server.fresh()];
  const first = await claimed(one.url);
  const second = await claimDatabase(one.url, quiet);
  expect((second as Holder).who).toContain(`process ${process.pid} on `);
  const elsewhere = await claimed(other.url);
  await first.release();
  await (await claimed(one.url)).release();
  await elsewhere.release();
  await Promise.all([one.close(), other.close()]);
});

it("reacquires the claim when its connection breaks", async () => {
  const database = await server.fresh();
  const onRetaken = vi.fn();
  const claim = await claimed(database.url, { onRetaken });
  await breakSessions(database);
  await vi.waitFor(() => expect(onRetaken).toHaveBeenCalledOnce(), 10_000);
  expect(await claimDatabase(database.url, quiet)).toHaveProperty("who");
  await claim.release();
  await database.close();
});

it("confirms the claim after steps of the wall clock, without waiting for the next keepalive", async () => {
  const database = await server.fresh();
  const claim = await claimed(database.url, { silenceMs: 600_000 });
  const now = vi.spyOn(Date, "now").mockReturnValue(Date.now() + 3_600_000);
  onTestFinished(() => now.mockRestore());
  expect(claim.isRecent()).toBe(false);
  const confirmed = claim.confirm();
  now.mockReturnValue(Date.now() + 3_600_000);
  await confirmed;
  expect(claim.isRecent()).toBe(true);
  await claim.release();
  await database.close();
});

it("rejects changes once another controller has the claim", async () => {
  const database = await server.fresh();
  const onLost = vi.fn();
  const claim = await claimed(database.url, { onLost });
  await claim.confirm();
  const db = openDatabase(database.url, { mayChange: () => claim.confirm() });
  const next = await database.connect();
  // Queue for the lock, so that this session gets it as soon as the connection breaks.
  const taken = next.query(
    "select set_config('application_name', 'the next', false), pg_advisory_lock(72707371)",
  );
  await breakSessions(database);
  await taken;
  await expect(db.settings.get("any")).resolves.toBeNull();
  await expect(db.change(async () => {})).rejects.toThrow("Another controller has taken over the database");
  expect(onLost).toHaveBeenCalledWith(expect.objectContaining({ who: "the next" }));
  await db.close();
  await claim.release();
  await database.close();
});

it("fences a previous holder that thinks it is still active, even during a change", async () => {
  const database = await server.fresh();
  const asRole = Object.assign(new URL(server.appUrl), { pathname: new URL(database.url).pathname }).href;
  const former = await claimed(database.url, { silenceMs: 60_000 });
  await former.fence(() => asRole);
  const db = openDatabase(asRole, { term: former.term });
  const [begun, woken] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const change = db.change(async (tx) => {
    await tx.settings.set("by", "the former");
    const who = { kind: "system", id: "test", name: "test" } as const;
    tx.audit.append({ at: 1, actor: who, action: "test", object: who, outcome: "done", detail: {} });
    begun.resolve();
    await woken.promise;
  });
  await begun.promise;
  await former.release();
  const next = await claimed(database.url, { silenceMs: 60_000, patienceMs: 10_000 });
  await next.fence(() => asRole);
  // This would wait for the row's lock.
  await database.db.notes.set("by", "the next");
  woken.resolve();
  await expect(change).rejects.toThrow();
  await expect(db.notes.set("by", "the former")).rejects.toThrow(
    "Another controller has taken over the database",
  );
  expect(await database.db.settings.get("by")).toBe("the next");
  await Promise.all([db.close(), next.release(), database.close()]);
});

it("is not reacquired if another controller held it in the meantime", async () => {
  const database = await server.fresh();
  const onLost = vi.fn();
  const claim = await claimed(database.url, { onLost, silenceMs: 60_000 });
  await claim.fence(() => database.url);
  await database.db.notes.set("controller.term", "another");
  await breakSessions(database);
  await vi.waitFor(() => expect(onLost).toHaveBeenCalledOnce(), 10_000);
  await Promise.all([claim.release(), database.close()]);
});

const script = `
  import { claimDatabase } from ${JSON.stringify(new URL("claim.ts", import.meta.url).href)};
  const onLost = ({ who }) => { console.log("lost to " + who); process.exit(3); };
  await claimDatabase(process.env.DATABASE, { onLost, onRetaken() {}, patienceMs: 0, silenceMs: 1000 });
  console.log("mine");
  setInterval(() => {}, 1000);`;

async function startOther(url: string) {
  const child = spawn(process.execPath, ["--input-type=module", "-e", script], {
    env: { ...process.env, DATABASE: url },
    stdio: ["ignore", "pipe", "inherit"],
  });
  let said = "";
  child.stdout.on("data", (chunk) => {
    said += chunk;
  });
  await vi.waitFor(() => expect(said).toContain("mine"), 30_000);
  return { child, said: () => said };
}

it("is released immediately after kill -9", async () => {
  const database = await server.fresh();
  const { child } = await startOther(database.url);
  expect(await claimDatabase(database.url, quiet)).toHaveProperty("who");
  child.kill("SIGKILL");
  await once(child, "exit");
  await (await claimed(database.url, { patienceMs: 3_000 })).release();
  await database.close();
});

it("is taken from a hung controller, which exits when it wakes up", async () => {
  const database = await server.fresh();
  const { child, said } = await startOther(database.url);
  child.kill("SIGSTOP");
  const claim = await claimed(database.url, { patienceMs: 20_000 });
  child.kill("SIGCONT");
  const [code] = await once(child, "exit");
  expect(code).toBe(3);
  expect(said()).toContain(`lost to process ${process.pid} on `);
  await claim.release();
  await database.close();
});
