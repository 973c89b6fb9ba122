/** Pauses and resumes the databases of a real PgBouncer, in front of a real PostgreSQL. */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, existsSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import type { PoolReport, PoolRequest } from "@bulkhead/core/pools";
import { type ConsoleQuery, quoteName, withConsole } from "@bulkhead/net/pgbouncer-console";
import { requestLocalServer } from "@bulkhead/runtime";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { postgresPrograms } from "../machine/software.ts";
import { PoolSession } from "./pool-session.ts";
import { resumeDatabases, undo } from "./undo-record.ts";

const pgbouncer = ["/usr/sbin/pgbouncer", "/usr/bin/pgbouncer"].find((path) => existsSync(path));
const [postgres] = postgresPrograms("/");
/** Neither server runs as root. */
const account = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : undefined;
const names = ['Odd "name"; 1', "mail", "shop"];
const served = names.map(() => "1");

let directory = "";
let port = 0;
let pooler: ChildProcess;
const file = (name: string): string => join(directory, name);
const socket = (): string => file(".s.PGSQL.6432");
const record = (): string => file("session.undo");
const until = (check: () => unknown): Promise<unknown> =>
  vi.waitFor(check, { timeout: 10_000, interval: 20 });
const ask = <T>(work: (query: ConsoleQuery) => Promise<T>): Promise<T> => withConsole(socket(), 5_000, work);

async function run(program: string, args: string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
  const options = { ...account, cwd: directory, env: { PGHOST: directory, PGUSER: "app", ...env } };
  return (await promisify(execFile)(join(dirname(postgres ?? ""), program), args, options)).stdout.trim();
}

const sql = (name: string, statement: string): Promise<string> =>
  run("psql", ["-XAtc", statement], { PGPORT: "6432", PGDATABASE: name });
/** A paused database fails after `query_wait_timeout`. */
const queryAll = (): Promise<string[]> =>
  Promise.all(names.map((name) => sql(name, "select 1").catch(String)));

async function listed(): Promise<string[]> {
  const rows = await ask((query) => query("SHOW DATABASES"));
  return rows.map((row) => String(row["name"])).filter((name) => names.includes(name));
}
const untilOnlyListed = (...expected: string[]): Promise<unknown> =>
  until(async () => expect(await listed()).toEqual(expected));

function request(step: PoolRequest["step"], more: Partial<PoolRequest> = {}): PoolRequest {
  const limits = { finishMs: 5_000, maxPauseMs: 60_000 };
  return { id: "test", step, socket: socket(), addresses: ["127.0.0.1"], ...limits, ...more };
}

/** Returns once PgBouncer has hidden the paused databases. */
async function pausedSession(more: Partial<PoolRequest> = {}): Promise<PoolSession> {
  const session = new PoolSession(record());
  await session.run(request("open"));
  await session.run(request("pause", more));
  await untilOnlyListed();
  return session;
}

async function startPooler(): Promise<void> {
  pooler = spawn(pgbouncer ?? "", [file("pgbouncer.ini")], { ...account, stdio: "ignore" });
  await until(listed);
}

async function kill(child: ChildProcess): Promise<void> {
  if (child.kill("SIGKILL")) await once(child, "exit");
}

describe.skipIf(!pgbouncer || !postgres)("the databases of a wildcard entry", () => {
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "bh-pools-"));
    if (account) chownSync(directory, account.uid, account.gid);
    const listener = createServer().listen(0, "127.0.0.1");
    await once(listener, "listening");
    ({ port } = listener.address() as AddressInfo);
    await once(listener.close(), "close");
    await run("initdb", ["-D", "data", "-U", "app", "--auth=trust", "--no-sync"]);
    const options = `-F -h 127.0.0.1 -p ${port} -k ${directory}`;
    await run("pg_ctl", ["start", "-D", "data", "-l", "log", "-o", options]);
    for (const name of names) await run("createdb", ["-p", String(port), name]);
    writeFileSync(file("users"), '"app" ""\n');
    writeFileSync(
      file("pgbouncer.ini"),
      `[databases]
* = host=127.0.0.1 port=${port}
[pgbouncer]
unix_socket_dir = ${directory}
auth_type = trust
auth_file = ${file("users")}
pool_mode = transaction
query_wait_timeout = 10
`,
    );
  });
  afterAll(async () => {
    await run("pg_ctl", ["stop", "-D", "data", "-m", "immediate"]);
    rmSync(directory, { recursive: true });
  });
  beforeEach(async () => {
    await startPooler();
    await queryAll();
    await untilOnlyListed(...names);
  });
  afterEach(async () => {
    await kill(pooler);
    rmSync(record(), { force: true });
  });

  it.each(["resume", "release", "close"] as const)("serve queries after %s", async (step) => {
    const session = await pausedSession();
    expect((await session.run(request(step))).pause).toMatchObject({ isExpired: false });
    expect(await queryAll()).toEqual(served);
  });

  it("name the backends that clients share, and none in session mode", async () => {
    const pid = Number(await sql("shop", "select pg_backend_pid()"));
    const open = (): Promise<PoolReport> => new PoolSession(record()).run(request("open"));
    expect((await open()).sharedServers).toContainEqual({ database: "shop", address: "127.0.0.1", pid });
    await ask((query) => query("SET pool_mode = 'session'"));
    await queryAll();
    expect((await open()).sharedServers).toEqual([]);
  });

  it("serve queries after the longest pause", async () => {
    const session = await pausedSession({ maxPauseMs: 2_000 });
    await until(async () =>
      expect((await session.run(request("watch"))).pause).toMatchObject({ isExpired: true }),
    );
    expect(await queryAll()).toEqual(served);
  });

  it("serve queries after the session's program is killed and started again", async () => {
    const command = [join(import.meta.dirname, "pool-program.ts"), file("session")];
    const program = spawn(process.execPath, command, { stdio: "inherit" });
    onTestFinished(() => kill(program));
    await until(() => expect(existsSync(file("session"))).toBe(true));
    for (const step of ["open", "pause"] as const)
      expect(await requestLocalServer(file("session"), request(step), { timeoutMs: 10_000 })).toMatchObject({
        code: "ok",
      });
    await untilOnlyListed();
    await kill(program);
    await promisify(execFile)(process.execPath, command);
    expect(await queryAll()).toEqual(served);
    expect(existsSync(record())).toBe(false);
  });

  it("are all resumed if the admin has already resumed the first", async () => {
    const session = await pausedSession();
    await ask((query) => query(`RESUME ${quoteName(names[0] ?? "")}`));
    await untilOnlyListed();
    await session.run(request("resume"));
    expect(await queryAll()).toEqual(served);
  });

  it("count as resumed if PgBouncer has restarted and no longer knows them", async () => {
    const session = await pausedSession();
    await kill(pooler);
    await startPooler();
    expect((await session.run(request("resume"))).pause).toBeDefined();
    expect(await queryAll()).toEqual(served);
  });

  it("stay paused if the admin has paused them", async () => {
    await ask((query) => query("PAUSE mail"));
    await (await pausedSession()).run(request("resume"));
    // This would fail for a database that is not paused.
    await ask((query) => query("RESUME mail"));
    expect(await queryAll()).toEqual(served);
  });

  it("are resumed although one fails, and the failure is reported", async () => {
    const session = await pausedSession();
    let waiting: Promise<string> | undefined;
    // PgBouncer refuses the changed command with the same code as for a database that is not paused.
    const resume = (query: ConsoleQuery): Promise<void> =>
      resumeDatabases(async (command) => {
        if (command !== 'RESUME "mail"') return query(command);
        waiting = sql("mail", "select 1").catch(String);
        await until(async () => expect(await listed()).toContain("mail"));
        return query("RESUME unknown");
      }, names);
    await expect(ask(resume)).rejects.toMatchObject({ code: "08P01" });
    expect(await sql("shop", "select 1")).toBe("1");
    await session.run(request("resume"));
    expect(await waiting).toBe("1");
  });

  it("are resumed by the next request after a resume has failed", async () => {
    const session = await pausedSession();
    renameSync(socket(), file("moved"));
    await expect(session.run(request("release"))).rejects.toMatchObject({ code: "ENOENT" });
    renameSync(file("moved"), socket());
    expect((await session.run(request("watch"))).pause).toBeUndefined();
    expect((await session.run(request("close"))).pause).toBeDefined();
    expect(await queryAll()).toEqual(served);
  });

  it("are resumed by the timer after a resume has failed", async () => {
    const session = new PoolSession(record());
    await session.run(request("open"));
    await session.run(request("pause", { maxPauseMs: 2_500 }));
    renameSync(socket(), file("moved"));
    await expect(session.run(request("release"))).rejects.toMatchObject({ code: "ENOENT" });
    renameSync(file("moved"), socket());
    await until(async () =>
      expect((await session.run(request("watch"))).pause).toMatchObject({ isExpired: true }),
    );
    expect(await queryAll()).toEqual(served);
  });

  async function pauseBesideTransaction() {
    const [first = ""] = names;
    void sql(first, "select pg_sleep(30)").catch(String);
    await until(async () =>
      expect(await ask((query) => query("SHOW SERVERS"))).toContainEqual(
        expect.objectContaining({ database: first, state: "active" }),
      ),
    );
    const session = new PoolSession(record());
    await session.run(request("open"));
    const pause: Promise<PoolReport> = session.run(request("pause"));
    await untilOnlyListed(first);
    return { session, pause };
  }

  it("count as paused while they are idle, and another one's transaction holds up the pause", async () => {
    const { session, pause } = await pauseBesideTransaction();
    expect((await pause).transactions).toHaveLength(1);
    await session.run(request("close"));
  });

  it("are resumed without crashing PgBouncer while a pause still waits for a transaction", async () => {
    const { session, pause } = await pauseBesideTransaction();
    await undo(record());
    await expect(pause).rejects.toThrow("PgBouncer did not pause");
    expect(await queryAll()).toEqual(served);
    await session.run(request("close"));
  });
});
