/** A user's two logins on a real server. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { hbaLines } from "@bulkhead/core/mscs";
import { execute } from "@bulkhead/runtime";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { canRunPostgres, DatabaseNode, freePort, programs } from "../testing/database-node.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

describe.skipIf(!canRunPostgres)("a new password", () => {
  let node: DatabaseNode;

  async function login(user: string, password: string, sql = "SELECT 1"): Promise<string> {
    const database = user.startsWith("Shop") ? "Shop" : "postgres";
    const env = [`PGUSER=${user}`, `PGPASSWORD=${password}`, `PGDATABASE=${database}`];
    const { stdout, stderr } = await execute(
      "env",
      [...env, `${programs}/psql`, "-XqAtw", "-h", "127.0.0.1", "-p", `${node.port}`],
      { stdin: sql },
    );
    return (stdout + stderr).trim();
  }
  const set = (
    login: string,
    password: string,
    { inUse = "Shop", name = "Shop" }: { inUse?: string | null; name?: string } = {},
  ) => node.ask("setPassword", { name, login, inUse }, password);
  const retire = (login: string) => node.ask("retirePassword", { name: "Shop", login });
  async function admit(lines: readonly string[]): Promise<void> {
    await node.sh("cat >data/pg_hba.conf", `${["local all all trust", ...lines].join("\n")}\n`);
    await node.sql("SELECT pg_reload_conf(), pg_sleep(0.3)");
  }

  beforeAll(async () => {
    node = new DatabaseNode(mkdtempSync("/tmp/bulkhead-passwords-"), await freePort());
    await execute("chown", ["postgres", node.home]);
    await node.createServer("data", node.port, "log_statement = all\nlog_min_duration_statement = 0");
    await node.ask("create", { name: "Shop", isForReplication: false }, "hunter1");
    await node.sql(
      `ALTER ROLE "Shop" SET search_path = "a b", public; ALTER ROLE "Shop" IN DATABASE "Shop" SET work_mem = '9MB'`,
    );
  });
  afterAll(async () => {
    await node.sh("pg_ctl -D data -m immediate stop");
    rmSync(node.home, { recursive: true, force: true });
  });

  it("changes nothing while pg_hba.conf would refuse the other login, and names the line", async () => {
    await admit(["host sameuser all 127.0.0.0/9 scram-sha-256"]);
    await expect(set("Shop.alt", "hunter2")).rejects.toThrow(
      'Add "host Shop Shop.alt 127.0.0.0/9 scram-sha-256" to pg_hba.conf',
    );
    await expect(retire("Shop.alt")).rejects.toThrow("has no password");
    expect(await login("Shop", "hunter1")).toBe("1");
  });

  it("works beside the previous one until that is retired, with the same rights and settings", async () => {
    await admit(hbaLines(["host Shop Shop 127.0.0.1/32 scram-sha-256"]));
    expect(await set("Shop.alt", "hunter2")).toMatchObject({ loginError: null, database: "Shop" });
    const work =
      "DISCARD ALL; CREATE TABLE t (); SELECT current_user, current_setting('search_path'), current_setting('work_mem')";
    expect(await login("Shop.alt", "hunter2", work)).toBe('Shop|"a b", public|9MB');
    expect(await login("Shop", "hunter1", "SELECT tableowner FROM pg_tables WHERE tablename = 't'")).toBe(
      "Shop",
    );
    for (const _ of [1, 2]) await retire("Shop.alt");
    expect(await login("Shop", "hunter1")).toContain("password authentication failed");
    expect(await node.check({ clients: ["host other other all md5"] })).toEqual([
      expect.stringMatching(/^error: Shop owns the database/),
    ]);

    await set("Shop", "hunter3");
    expect([await login("Shop", "hunter3"), await login("Shop.alt", "hunter2")]).toEqual(["1", "1"]);
    await retire("Shop");
    expect(await login("Shop.alt", "hunter2")).toContain("password authentication failed");
  });

  it("replaces both at once if no application has them", async () => {
    await set("Shop.alt", "hunter4");
    await set("Shop", "hunter5", { inUse: null });
    expect(await login("Shop", "hunter5")).toBe("1");
    expect(await login("Shop", "hunter3")).toContain("password authentication failed");
    expect(await login("Shop.alt", "hunter4")).toContain("password authentication failed");
  });

  it("takes any name", async () => {
    const name = `a'b"; \\ :ü`;
    await admit(["host all all 127.0.0.1/32 scram-sha-256"]);
    await node.sql(`CREATE ROLE "${name.replace('"', '""')}" LOGIN`);
    expect(await set(name, "hunter6", { inUse: null, name })).toMatchObject({
      loginError: null,
      database: "postgres",
    });
    await set(`${name}.alt`, "hunter7", { inUse: "postgres", name });
    expect(await login(`${name}.alt`, "hunter7", "SELECT current_user")).toBe(name);
  });

  it("leaves superusers and other users' roles alone", async () => {
    await node.sql(`CREATE ROLE wiki LOGIN; CREATE ROLE "wiki.alt" LOGIN PASSWORD 'own'`);
    await expect(set("postgres", "hunter8", { inUse: null, name: "postgres" })).rejects.toThrow("superuser");
    await expect(set("absent", "hunter8", { inUse: null, name: "absent" })).rejects.toThrow(
      "There is no user absent",
    );
    await expect(set("wiki.alt", "hunter8", { inUse: "postgres", name: "wiki" })).rejects.toThrow(
      "is no login of wiki",
    );
    await expect(set("postgres", "hunter8", { inUse: null, name: "wiki" })).rejects.toThrow(
      "is not the alternate login",
    );
    await set("wiki", "hunter8", { inUse: null, name: "wiki" });
    expect(await login("wiki.alt", "own", "SELECT 1")).toBe("1");
  });

  it("reaches neither the server's log nor a program's arguments", () => {
    const log = readFileSync(`${node.home}/data/log/sql.db.log`, "utf8");
    expect(log).toContain("CREATE TABLE t");
    expect(`${log}${node.commands.join()}`).not.toMatch(/hunter|SCRAM-SHA-256\$/);
  });
});
