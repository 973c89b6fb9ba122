/** Runs `ocf:bulkhead:postgresql` with a real server in a temporary directory. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { parseXml } from "@bulkhead/pacemaker";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runOcf } from "./testing/ocf.ts";

const versions = "/usr/lib/postgresql";
const newest = existsSync(versions)
  ? readdirSync(versions)
      .sort((a, b) => Number(a) - Number(b))
      .at(-1)
  : undefined;
const programs = `${versions}/${newest}/bin`;
const canRun = process.getuid?.() === 0 && newest !== undefined;

describe.skipIf(!canRun)("ocf:bulkhead:postgresql", () => {
  const home = mkdtempSync("/var/tmp/bulkhead-ocf-");
  const data = join(home, "data");
  const sockets = join(home, "run");
  const parameters = {
    data_directory: data,
    program_directory: programs,
    socket_directory: sockets,
    // Only the socket is used, but the port number is part of its name.
    port: "54329",
  };
  const runAction = (action: string, change: Record<string, string> = {}) =>
    runOcf("postgresql", action, { parameters: { ...parameters, ...change } });
  const ask = () => runOcf("postgresql", "monitor", { parameters, level: 10 });
  const postmaster = () => Number(readFileSync(join(data, "postmaster.pid"), "utf8").split("\n")[0]);

  beforeAll(() => {
    execFileSync("chown", ["postgres", home]);
    const asPostgres = ["--reuid", "postgres", "--regid", "postgres", "--init-groups", "--"];
    const initdb = [`${programs}/initdb`, "-D", data, "-U", "postgres", "--auth=trust", "--no-sync"];
    execFileSync("setpriv", [...asPostgres, "env", "-C", home, "LC_ALL=C", ...initdb]);
    writeFileSync(join(data, "postgresql.conf"), "listen_addresses = ''\n", { flag: "a" });
  });
  afterAll(async () => {
    await runAction("stop");
    rmSync(home, { recursive: true, force: true });
  });

  it("prints OCF metadata", async () => {
    const { code, stdout } = await runAction("meta-data");
    expect(code).toBe(0);
    expect(parseXml(stdout, "resource-agent").name).toBe("resource-agent");
    for (const name of Object.keys(parameters)) expect(stdout).toContain(`<parameter name="${name}"`);
  });

  it("reports not running without a disk, without a server, and after a stop", async () => {
    expect((await runAction("monitor")).code).toBe(7);
    expect((await runAction("monitor", { data_directory: "/nowhere" })).code).toBe(7);
    expect((await runAction("stop")).code).toBe(0);
  });

  it("starts, monitors and stops idempotently", async () => {
    expect(await runAction("start")).toMatchObject({ code: 0, reason: "" });
    const pid = postmaster();
    expect((await runAction("start")).code).toBe(0);
    expect(postmaster()).toBe(pid);
    expect((await runAction("monitor")).code).toBe(0);
    expect((await ask()).code).toBe(0);
    expect((await runAction("stop")).code).toBe(0);
    expect((await runAction("monitor")).code).toBe(7);
    expect((await runAction("stop")).code).toBe(0);
  });

  it("runs a checkpoint before it disconnects clients", async () => {
    const log = join(data, "log/stop.log");
    const conf = join(data, "postgresql.auto.conf");
    writeFileSync(conf, "log_checkpoints = on\nlogging_collector = on\nlog_filename = 'stop.log'\n");
    // On an overloaded machine, the server may not respond within the one-second timeout.
    const stopped = async () => {
      await runAction("start");
      await runAction("stop");
      return readFileSync(log, "utf8");
    };
    await expect
      .poll(stopped, { timeout: 50_000 })
      .toMatch(/checkpoint complete.*\n.*received fast shutdown request/);
    writeFileSync(conf, "");
  });

  it("detects a killed server, and starts despite its leftovers", async () => {
    await runAction("start");
    // Its backends survive briefly and could still write, so the next start must kill them first.
    process.kill(postmaster(), "SIGKILL");
    await expect.poll(async () => (await runAction("monitor")).code).toBe(7);
    expect(await runAction("start")).toMatchObject({ code: 0, reason: "" });
    expect((await runAction("monitor")).code).toBe(0);
    // Syncing files one by one would dominate the failover time of a large database.
    const opened = Number(newest) >= 14 ? "recovery_init_sync_method=syncfs" : "postgres";
    expect(readFileSync(join(data, "postmaster.opts"), "utf8")).toContain(opened);
  });

  it("distinguishes a hung server from a stopped one, and stops it within the timeout", async () => {
    await runAction("start");
    const pid = postmaster();
    process.kill(pid, "SIGSTOP");
    // New connections hang. Check that the agent does not mistake this for a stopped server.
    const asked = ask();
    const early = await Promise.race([asked, new Promise((resolve) => setTimeout(resolve, 500, "hangs"))]);
    expect(early).toBe("hangs");
    expect((await runAction("monitor")).code, "the cheap look asks nothing of the server").toBe(0);
    process.kill(pid, "SIGCONT");
    expect((await asked).code).toBe(0);
    process.kill(pid, "SIGSTOP");
    expect(await runOcf("postgresql", "monitor", { parameters, level: 10, timeoutMs: 6000 })).toMatchObject({
      code: 1,
      reason: "PostgreSQL runs but does not answer: nothing came within 1 s",
    });
    const stopped = await runAction("stop");
    expect(stopped.code).toBe(0);
    expect(JSON.stringify(stopped), "it is woken up, not killed").not.toContain("Killed");
    expect((await runAction("monitor")).code).toBe(7);
  });

  it("reports a missing database, missing programs and an invalid port", async () => {
    expect(await runAction("start", { data_directory: home })).toMatchObject({
      code: 6,
      reason: expect.stringContaining("initdb"),
    });
    expect(await runAction("validate-all", { program_directory: "/nowhere" })).toMatchObject({
      code: 5,
      reason: expect.stringContaining("install PostgreSQL"),
    });
    expect((await runAction("validate-all", { port: "many" })).code).toBe(6);
    expect((await runAction("dance")).code).toBe(3);
  });

  it("reports the server's own error if it cannot start", async () => {
    await runAction("stop");
    const conf = join(data, "postgresql.conf");
    const before = readFileSync(conf, "utf8");
    writeFileSync(conf, `${before}nonsense = yes\n`);
    expect(await runAction("start")).toMatchObject({
      code: 1,
      reason: expect.stringMatching(/^PostgreSQL does not start: unrecognized .*"nonsense".*contains errors/),
    });
    const copy = `/run/resource-agents/bulkhead-test-postgresql-${process.pid}.log`;
    expect(readFileSync(copy, "utf8")).toMatch(/LOG: +unrecognized .*"nonsense"/);
    rmSync(copy);
    writeFileSync(conf, before);
    expect((await runAction("start")).code).toBe(0);
  });

  it("only warns about a server that is out of connections", async () => {
    await runAction("start");
    const pid = postmaster();
    const psql = (...question: string[]) => {
      const login = ["--reuid", "postgres", "--regid", "postgres", "--init-groups", "--"];
      const where = ["-h", sockets, "-p", parameters.port, "-U", "postgres", "-d", "postgres"];
      return spawn("setpriv", [...login, `${programs}/psql`, ...where, ...question], {
        stdio: ["pipe", "ignore", "ignore"],
      });
    };
    await once(psql("-c", "ALTER SYSTEM SET max_connections = 4"), "exit");
    await once(psql("-c", "ALTER SYSTEM SET superuser_reserved_connections = 0"), "exit");
    await runAction("stop");
    await runAction("start");
    let clients: ReturnType<typeof psql>[] = [];
    const askWhenFull = async () => {
      // The check itself may have been using a slot when a client tried to connect.
      clients = clients.filter(({ exitCode }) => exitCode === null);
      while (clients.length < 4) clients.push(psql());
      return (await ask()).code;
    };
    await expect.poll(askWhenFull, { timeout: 30_000 }).toBe(190);
    expect((await ask()).reason).toMatch(/^PostgreSQL is alive.*too many clients already/);
    expect((await runAction("start")).code, "a start finds it running").toBe(0);
    for (const client of clients) expect(client.exitCode).toBeNull();
    const gone = clients.map((client) => once(client, "exit"));
    for (const client of clients) client.kill();
    await Promise.all(gone);
    await expect.poll(async () => (await ask()).code, { timeout: 30_000 }).toBe(0);
    expect(postmaster()).not.toBe(pid);
    await once(psql("-c", "ALTER SYSTEM RESET ALL"), "exit");
    await runAction("stop");
  });

  it("reports a data directory that belongs to another user", async () => {
    await runAction("stop");
    execFileSync("chown", ["1999", data]);
    const result = await runAction("start");
    execFileSync("chown", ["postgres", data]);
    expect(result).toMatchObject({
      code: 1,
      reason: expect.stringContaining("belongs to UID 1999, but postgres has UID"),
    });
  });

  it("kills an archive_command that holds up the stop, and still shuts down cleanly", async () => {
    const settings = join(data, "postgresql.auto.conf");
    writeFileSync(settings, "archive_mode = on\narchive_command = 'exec sleep 600'\n");
    await runAction("start");
    const result = await runOcf("postgresql", "stop", { parameters, timeoutMs: 120_000 });
    writeFileSync(settings, "");
    expect(result).toMatchObject({
      code: 0,
      reason: expect.stringMatching(/^Killed what held up the stop: sleep \(PID/),
    });
    const control = execFileSync(`${programs}/pg_controldata`, [data], {
      encoding: "utf8",
      env: { LC_ALL: "C" },
    });
    expect(control).toMatch(/cluster state: +shut down\n/);
  });

  it("supports a configuration file outside the data directory, as on Debian", async () => {
    await runAction("stop");
    const settings = join(home, "etc");
    mkdirSync(settings);
    const names = ["postgresql.conf", "pg_hba.conf", "pg_ident.conf"];
    for (const name of names) renameSync(join(data, name), join(settings, name));
    const without = await runAction("start");
    expect(without).toMatchObject({ code: 1, reason: expect.stringContaining("configuration file") });
    const file = join(settings, "postgresql.conf");
    // Debian's file sets the data directory of its default cluster.
    writeFileSync(file, "data_directory = '/nowhere'\n", { flag: "a" });
    expect(await runAction("start", { config_file: file })).toMatchObject({ code: 0, reason: "" });
    expect((await ask()).code).toBe(0);
    expect((await runAction("stop")).code).toBe(0);
    expect((await runAction("validate-all", { config_file: "/nowhere/postgresql.conf" })).code).toBe(5);
  });
});
