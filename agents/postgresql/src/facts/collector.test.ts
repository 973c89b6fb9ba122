/** Collects facts from real servers in a temporary directory. BULKHEAD_TEST_POSTGRES names another version's programs. */

import { globSync, mkdtempSync, rmSync } from "node:fs";
import type { PostgresFacts } from "@bulkhead/core/mscs";
import { type Execute, execute, executeOk } from "@bulkhead/runtime";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { asPostgres } from "../server/access.ts";
import type { Layout } from "../server/layout.ts";
import { Collector } from "./collector.ts";
import { type Needs, noNeeds } from "./needs.ts";
import { PathWatch } from "./path-watch.ts";

const programs =
  process.env["BULKHEAD_TEST_POSTGRES"] ?? globSync("/usr/lib/postgresql/*/bin").sort().at(-1) ?? "";
const patience = { timeout: 40_000 };

describe.skipIf(process.getuid?.() !== 0 || programs === "")("facts about PostgreSQL", () => {
  let home = "";
  let major = "";
  let elapsedMs = 0;
  let published: Needs | null = null;
  const commands: string[] = [];
  const run: Execute = (program, args, options) => {
    commands.push(args.join(" "));
    return execute(program, args, options);
  };
  const sh = (script: string, stdin = "") =>
    executeOk(
      asPostgres(execute),
      ["sh", "-ec", `cd ${home}; export PATH=${programs}:$PATH PGHOST=${home}; ${script}`],
      {
        stdin,
        timeoutMs: 100_000,
      },
    );
  const sql = (text: string) => sh("psql -XqAt -v ON_ERROR_STOP=1", text);

  /** Returns a function that lets time pass and polls. By default, the node has the shared disk. */
  function node(
    change: Partial<Layout> = {},
    pathWatch?: PathWatch,
  ): (afterMs?: number) => Promise<Omit<PostgresFacts, "group" | "resource">> {
    const collector = new Collector({
      run,
      clock: { nowMs: () => Date.now() + elapsedMs, monotonicMs: () => elapsedMs },
      exchange: async (own) => (published = own ?? published),
      ...(pathWatch && { pathWatch }),
    });
    const layout = {
      data: `${home}/data`,
      config: `${home}/a/postgresql.conf`,
      programs,
      port: 5432,
      socketDirectory: home,
      replicated: null,
      ...change,
    };
    return async (afterMs = 10_000) => {
      elapsedMs += afterMs;
      return (await collector.poll(layout, [])) ?? expect.fail("no facts");
    };
  }
  const standby = (change: Partial<Layout> = {}) =>
    node({ data: `${home}/unmounted`, config: `${home}/b/postgresql.conf`, ...change });
  const faultsOf = ({ faults }: Pick<PostgresFacts, "faults">) => faults.map(({ text }) => text).join("\n");

  beforeAll(async () => {
    home = mkdtempSync("/var/tmp/bulkhead-facts-");
    await executeOk(execute, ["chown", "postgres", home]);
    await sh(
      "initdb -D data -E UTF8 --auth=trust --no-sync; cat >> data/postgresql.conf; pg_ctl -D data -l log start",
      `listen_addresses = ''\nunix_socket_directories = '${home}'\nfsync = off\nwal_level = logical
archive_mode = on\narchive_command = 'test ! -e ${home}/broken'\n`,
    );
    major = (await sh("cat data/PG_VERSION")).trim();
  });
  beforeEach(async () => {
    elapsedMs = 0;
    await sh(
      "rm -rf a b; mkdir a b; touch a/postgresql.conf a/pg_hba.conf; cp a/* b; : > data/postgresql.auto.conf",
    );
  });
  afterAll(async () => {
    await sh("for it in replica data; do pg_ctl -D $it -m immediate stop || :; done");
    rmSync(home, { recursive: true });
  });

  it("runs only stat while nothing changes", async () => {
    const poll = node();
    expect(await poll()).toMatchObject({ isPrimary: true, faults: [], slots: [], unloggedIn: [] });
    expect((await poll()).unchecked).toEqual([]);
    commands.length = 0;
    await poll(3000);
    expect(commands).toEqual([expect.stringContaining("stat -L")]);
    await poll();
    expect(commands.filter((text) => text.includes("psql"))).toHaveLength(1);
  });

  it.each([
    "touch a/postgresql.conf",
    "chmod g+w a/postgresql.conf",
    "touch data/standby.signal; rm data/standby.signal",
    "",
  ])(
    "runs nothing while the kernel reports no change, until '%s' or a line in Pacemaker's log",
    async (change) => {
      let stamp = "first";
      const poll = node({}, new PathWatch(() => stamp));
      const commandsOfPoll = async () => {
        commands.length = 0;
        await poll(1);
        return commands.join();
      };
      await expect.poll(commandsOfPoll, patience).toBe("");
      if (change === "") stamp = "second";
      else await sh(change);
      expect(await commandsOfPoll()).toContain("stat -L");
    },
  );

  it("follows includes and ALTER SYSTEM, and notices a new file", async () => {
    await sh(
      "mkdir a/conf.d; cat > a/postgresql.conf",
      "max_connections 7 # few\nTimeZone = 'Asia/Tokyo'\ninclude_dir 'conf.d'",
    );
    await sql("ALTER SYSTEM SET timezone = 'Europe/Oslo'");
    const poll = node();
    await poll();
    expect(await poll()).toMatchObject({
      settings: { max_connections: "7", timezone: "europe/oslo" },
      sharedSettings: ["timezone"],
    });
    await sh("echo max_connections=9 > a/conf.d/more.conf");
    expect((await poll(1)).settings["max_connections"]).toBe("9");
  });

  it("reports the same for any password, even in a broken file", async () => {
    const withPassword = async (word: string) => {
      await sh(
        "cat > a/pg_hba.conf",
        `host all all all ldap ldapbindpasswd="a #${word}" ldapbindpaswd=${word} ${word}`,
      );
      await sh(
        "cat > a/postgresql.conf",
        `archive_command = '${word}'\nprimary_conninfo = 'password=${word}'\napp.key = ${word}\nsearch_path = 'a'${word}'`,
      );
      return { ...(await node()()), published };
    };
    const facts = await withPassword("first");
    expect(await withPassword("second")).toEqual(facts);
    expect(faultsOf(facts)).toMatch(/would not start.*postgresql.conf" line 4/);
  });

  it("finds a typo on the standby", async () => {
    await node()();
    await sh("echo 'work_men = 1MB' > b/postgresql.conf");
    expect(faultsOf(await standby()())).toContain('parameter "work_men"');
  });

  it("ignores the spelling of access rules, but not their content", async () => {
    await sh(
      "cat > a/pg_hba.conf",
      "host all x all reject # Managed by Bulkhead\n# Shop\nhost  a, b\t@users \\\n all md5 # ok\n",
    );
    await sh(
      "echo 'ann bob' > a/users; echo 'include more' > b/pg_hba.conf; echo 'host a,b ann,bob all md5' > b/more",
    );
    const [rule] = (await node()()).rules.hba ?? [];
    expect(rule?.at).toBe("pg_hba.conf:3");
    expect((await standby()()).rules.hba).toEqual([{ at: "more:1", digest: rule?.digest }]);
    await sh("echo eve >> a/users");
    expect((await node()()).rules.hba).not.toEqual([rule]);
  });

  it("identifies CAs, and checks the TLS files that the shared disk names", async () => {
    const request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2";
    await sh(`for it in ca other; do ${request} -subj /CN=ca -keyout $it.key -out $it.crt; done`);
    await sh(
      "cat > data/postgresql.auto.conf",
      `ssl = on\nssl_cert_file = '${home}/a/crt'\nssl_key_file = '${home}/a/key'`,
    );
    await node()();
    const poll = standby({ config: `${home}/unmounted/postgresql.conf` });
    expect(faultsOf(await poll())).toContain("a/crt is missing");
    const issue = async (ca: string, name: string) => {
      await sh(`${request} -subj /CN=${name} -CA ${ca}.crt -CAkey ${ca}.key -keyout a/key -out a/crt`);
      return poll();
    };
    const first = await issue("ca", "db-1");
    expect(first.faults).toEqual([]);
    expect(await issue("ca", "db-2")).toEqual(first);
    expect((await issue("other", "db-2")).certificate).not.toEqual(first.certificate);
    await sh("cp ca.key a/key; chmod 644 a/key");
    expect(faultsOf(await poll())).toMatch(/other users have access.*does not match its key/s);
    expect(faultsOf(await poll(3 * 86_400_000))).toContain("expired");
  });

  it("checks the standby for what any database needs, in Red Hat's layout", async () => {
    await sh(
      "mkdir -p space b/lib64/pgsql; touch b/lib64/pgsql/plpgsql.so; echo shared_preload_libraries=gone > b/postgresql.conf",
    );
    await sql(`CREATE TABLESPACE space LOCATION '${home}/space'; CREATE DATABASE "port=1 'x"`);
    const poll = node();
    await poll();
    await sh(
      `PGDATABASE="port=1 'x" psql -X`,
      `CREATE EXTENSION citext; CREATE COLLATION odd (locale = 'C'); CREATE UNLOGGED TABLE t (a varchar(9) COLLATE odd) TABLESPACE space;
      UPDATE pg_collation SET collcollate = 'xx_XX' WHERE collname = 'odd'`,
    );
    expect((await poll(3000)).unloggedIn).toEqual(["port=1 'x"]);
    await expect
      .poll(async () => (await poll()).requirements, patience)
      .toEqual([
        { kind: "library", name: "citext", isPresent: true },
        { kind: "locale", name: "xx_XX", isPresent: false },
        { kind: "tablespace", name: `${home}/space`, isPresent: true },
      ]);
    await sql(`DROP DATABASE "port=1 'x"; DROP TABLESPACE space`);
    const facts = await standby({ programs: `${home}/b/bin` })();
    expect(facts.requirements.filter(({ isPresent }) => !isPresent).map(({ name }) => name)).toEqual([
      "gone",
      "citext",
      "xx_XX",
      `${home}/space`,
    ]);
    expect(faultsOf(facts)).toBe("The preloaded library gone is missing");
    expect(facts.versions["glibc"]).toMatch(/^2\./);
    expect(await poll()).toMatchObject({ requirements: [], unloggedIn: [], unchecked: [] });
  });

  it("reports the standby's collation libraries before it knows that a database uses them", async () => {
    published = noNeeds;
    expect(Object.keys((await standby()()).versions)).toEqual(["glibc", "ICU"]);
  });

  it("reports failing archiving and lowered commits", async () => {
    const poll = node();
    await sh("touch broken");
    await sql("CREATE ROLE batch; ALTER ROLE batch SET synchronous_commit = false; SELECT pg_switch_wal()");
    await expect
      .poll(() => poll(), patience)
      .toMatchObject({ isArchivingFailing: true, commitModes: [{ scope: "role batch", value: "off" }] });
    await sh("rm broken");
    await sql("DROP ROLE batch; SELECT pg_switch_wal()");
    await expect.poll(() => poll(), patience).toMatchObject({ isArchivingFailing: false, commitModes: [] });
  });

  it("reports a replica's running settings and its slots", async () => {
    await sh(`pg_basebackup -D replica -R -C -S bulkhead -c fast --no-sync -d dbname=postgres
      pg_ctl -D replica -l replica.log -o '-p 5433 -c hot_standby_feedback=on -c max_connections=120' start
      echo 'wal_level = replica' >> replica/postgresql.conf`);
    const isFailover = Number(major) >= 17;
    await sql(
      `SELECT pg_create_logical_replication_slot('cdc', 'pgoutput'${isFailover ? ", failover => true" : ""})`,
    );
    expect((await node({ replicated: { major } })()).slots).toEqual([
      { name: "cdc", isActive: false, isFailover, isSynced: false },
    ]);
    const poll = node({
      data: `${home}/replica`,
      config: `${home}/replica/postgresql.conf`,
      port: 5433,
      replicated: { major },
    });
    const facts = await poll();
    expect(facts).toMatchObject({
      isPrimary: false,
      settings: { wal_level: "logical", hot_standby_feedback: "on", fsync: "off" },
    });
    expect(facts.settings).not.toHaveProperty("max_connections");
    if (!isFailover) return;
    await sh("psql -X -p 5433 -c 'SELECT pg_sync_replication_slots()'");
    expect((await poll()).slots).toMatchObject([{ name: "cdc", isSynced: true }]);
  });
});
