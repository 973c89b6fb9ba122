/** What a session finds out from a real PgBouncer with unusual settings. No database server is needed. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, chownSync, existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type PoolRequest, poolDefects } from "@bulkhead/core/pools";
import { withConsole } from "@bulkhead/net/pgbouncer-console";
import { describe, expect, it, onTestFinished } from "vitest";
import { PoolSession } from "./pool-session.ts";

const pgbouncer = ["/usr/sbin/pgbouncer", "/usr/bin/pgbouncer"].find((path) => existsSync(path));
const settings = { sockets: null, finishS: 2, longTransactions: "wait", maxPauseS: 30 } as const;
const shop = "shop = host=127.0.0.1 port=1 user=app";

async function freePort(): Promise<number> {
  const listener = createServer().listen(0, "127.0.0.1");
  await once(listener, "listening");
  const { port } = listener.address() as AddressInfo;
  await once(listener.close(), "close");
  return port;
}

async function startPooler(databases: string, more = "", port = 6432) {
  const directory = mkdtempSync(join(tmpdir(), "bh-pools-"));
  chmodSync(directory, 0o777);
  const [file, socket] = [join(directory, "ini"), join(directory, `.s.PGSQL.${port}`)];
  const usual = `pool_mode = transaction\nauth_type = any\nadmin_users = pgbouncer\nlisten_port = ${port}\nunix_socket_dir = ${directory}`;
  writeFileSync(file, `[databases]\n${databases}\n[pgbouncer]\n${usual}\n${more}\n`);
  const pooler = spawn(pgbouncer ?? "", [file], { stdio: "ignore", uid: 65534, gid: 65534 });
  onTestFinished(() => {
    pooler.kill("SIGKILL");
    rmSync(directory, { recursive: true });
  });
  await expect.poll(() => existsSync(socket), { timeout: 10_000 }).toBe(true);
  const session = new PoolSession(join(directory, "undo"));
  const run = (step: PoolRequest["step"], change: Partial<PoolRequest> = {}) =>
    session.run({
      id: "test",
      step,
      socket,
      addresses: ["127.0.0.1"],
      finishMs: 30_000,
      maxPauseMs: 60_000,
      ...change,
    });
  const pooled = { node: "web-1", cluster: "web", socket: null, addresses: ["127.0.0.1"], settings };
  const defects = async () =>
    poolDefects({ pooler: pooled, report: await run("open") }).map(({ code }) => code);
  return { socket, run, defects };
}

describe.skipIf(!pgbouncer || process.getuid?.() !== 0)("PgBouncer", () => {
  it.each([
    [[], "* = host=127.0.0.1 port=1", ""],
    [["no-database"], "* = host=127.0.0.2", ""],
    [["wait-limit"], shop, "query_timeout = 3"],
    [[], shop, "query_timeout = 60\nquery_wait_timeout = 0"],
  ])("has the defects %j with %j and %j", async (expected, databases, more) => {
    expect(await (await startPooler(databases, more)).defects()).toEqual(expected);
  });

  it("has a defect once a second process shares its port", async () => {
    const shared = [shop, "listen_addr = 127.0.0.1\nso_reuseport = 1", await freePort()] as const;
    const { defects } = await startPooler(...shared);
    expect(await defects()).toEqual([]);
    await startPooler(...shared);
    expect(await defects()).toEqual(["other-processes"]);
  });

  it("admits the session although root owns its socket", async () => {
    const { socket, defects } = await startPooler(shop, "auth_type = trust\nadmin_users =");
    chownSync(socket, 0, 0);
    expect(await defects()).toEqual([]);
  });

  it("pauses more databases than its backlog holds connections", async () => {
    const names = Array.from({ length: 40 }, (_, index) => `db${index} = host=127.0.0.1 port=1 user=app`);
    const { socket, run } = await startPooler(names.join("\n"), "listen_backlog = 4");
    await run("open");
    expect((await run("pause")).transactions).toEqual([]);
    const rows = await withConsole(socket, 5_000, (query) => query("SHOW DATABASES"));
    expect(rows.filter(({ paused }) => paused)).toHaveLength(40);
    await run("close");
  });

  it("is not reported as paused if it admits the connection for PAUSE too late", async () => {
    const { socket, run } = await startPooler(shop);
    let isNextLate = false;
    const relay = createServer((client) => {
      client.on("error", () => undefined);
      const isLate = isNextLate;
      isNextLate = false;
      if (isLate) return void client.resume();
      client.on("data", (data) => (isNextLate ||= data.includes("SET server_login_retry")));
      client.pipe(connect(socket).on("error", () => undefined)).pipe(client);
    }).listen(`${socket}.relay`);
    onTestFinished(() => void relay.close());
    await once(relay, "listening");
    await run("open", { socket: `${socket}.relay` });
    await expect(run("pause", { finishMs: 300 })).rejects.toThrow("PgBouncer did not pause shop in time");
    await run("close");
  });
});
