/** Replicated PostgreSQL during ordinary database work, and after an administrator's mistakes. */
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { applyEdited, owner } from "../fleet.ts";
import { lab, outputOf } from "../system.ts";
import {
  asAdmin,
  commits,
  configure,
  expectTakeover,
  expectUnprotected,
  inBackground,
  reload,
  restoreSettings,
  saveSettings,
  scratch,
  serviceStatus,
} from "./admin.ts";
import {
  heal,
  instance,
  keptData,
  lose,
  mscs,
  nextWrite,
  nodes,
  patience,
  problems,
  protectedPair,
  refusal,
  sh,
  sql,
  whileWriting,
} from "./pair.ts";
import { restoreToPointInTime } from "./scenarios.ts";

let primary = "";
let replica = "";
beforeEach(async () => {
  ({ primary, replica } = await protectedPair());
  await saveSettings();
});
afterEach(async () => {
  // Commits continue before a lost node is fenced, which would cut its power again during the cleanup.
  await expect.poll(nodesWithoutPower, patience).toEqual([]);
  await restoreSettings();
});

async function nodesWithoutPower() {
  const status = (await lab({ verb: "status" })) as { nodes: { name: string; power: string }[] };
  return status.nodes.filter(({ power }) => power !== "on").map(({ name }) => name);
}

const unique = () => `row ${Date.now()}`;
const startTime = (node: string) => sql(node, "SELECT pg_postmaster_start_time()");
async function restart() {
  await mscs("restart", "data:sql/db");
  expect((await protectedPair()).primary).toBe(primary);
}
async function askForPassword(node: string) {
  await asAdmin(node, "sed -i '1i local all postgres scram-sha-256' $etc/pg_hba.conf");
  await reload(node);
}

describe("a replica whose replay", () => {
  const holdUp = {
    "is paused": () => sql(replica, "SELECT pg_wal_replay_pause()"),
    "is delayed": async () => {
      await configure([replica], "recovery_min_apply_delay = 1h");
      await reload(replica);
    },
    "is blocked": async () => {
      await configure([replica], "max_standby_streaming_delay = -1");
      await reload(replica);
      await inBackground(replica, "psql -U shop -c 'LOCK ledger IN ACCESS SHARE MODE; SELECT pg_sleep(900)'");
      const reports = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
      await expect.poll(() => sql(replica, reports), patience).toBe("1");
      expect(await sql(primary, "ALTER TABLE ledger ADD note text; ALTER TABLE ledger DROP note")).toBe("");
    },
  };

  it.each(Object.entries(holdUp))("%s takes no move, but takes over with every row", async (cause, begin) => {
    // A former primary ignores the delay until its server restarts.
    if (cause === "is delayed") await restart();
    const started = await startTime(primary);
    await begin();
    expect(await refusal("move", "data:sql")).toContain(cause);
    expect(await startTime(primary)).toBe(started);
    await expectUnprotected(cause);
    await expectTakeover({ primary, replica });
  });

  it("hangs is named, and takes over with every row", async () => {
    await sh(replica, "pkill -STOP -f '^postgres: .*startup'");
    expect(await commits(unique())).toBe(true);
    await expectUnprotected("makes no progress");
    await expectTakeover({ primary, replica });
  });
});

describe("a restore to a point in time", () => {
  it("stops at its target, which the new replica ignores", async () => {
    await restoreToPointInTime(primary);
    await expectTakeover(await protectedPair());
  });
});

describe("commits continue without the replica", () => {
  it("while postgresql.conf has a typo, which is reported before any reload", async () => {
    const settings = `SELECT name, setting, pending_restart FROM pg_settings
      WHERE name NOT IN ('synchronous_standby_names', 'max_slot_wal_keep_size')`;
    const before = await sql(primary, settings);
    await configure([primary], "work_mme = 8MB");
    await expectUnprotected("work_mme");
    await lose(replica);
    expect(await commits(unique())).toBe(true);
    expect(await sql(primary, settings)).toBe(before);
  });

  it("while postgresql.auto.conf has a typo", async () => {
    await asAdmin(primary, "echo 'work_mem = 8 MB' >>$data/postgresql.auto.conf");
    await expectUnprotected("postgresql.auto.conf");
    await lose(replica);
    expect(await commits(unique())).toBe(true);
    expect(await asAdmin(primary, "cat $data/postgresql.auto.conf")).toContain(
      "# Disabled by Bulkhead: work_mem",
    );
  });

  it("while a job has every connection", async () => {
    const session = "until psql -U postgres -c '\\! sleep 900'; do sleep 1; done";
    await inBackground(
      primary,
      `psql -U shop -c '\\! until [ -e ${scratch}/go ]; do sleep 1; done' \\
        -c "INSERT INTO visits VALUES ('${unique()}', 1)" >${scratch}/result &
      until pgrep -f '^postgres: .*shop shop .local'; do sleep 0.1; done
      for i in $(seq $(($(psql -AtU postgres -c 'SHOW max_connections') + 1))); do ${session} & done; wait`,
    );
    await expectUnprotected("too many clients");
    await sh(replica, "pkill -STOP -f '^postgres: .*walreceiver'");
    await sh(primary, `touch ${scratch}/go`);
    await expect.poll(() => sh(primary, `cat ${scratch}/result`), patience).toBe("INSERT 0 1");
    await sh(replica, "pkill -CONT -f '^postgres: .*walreceiver'");
  });

  it("unless the server ignores the change, and then the service is down", async () => {
    await sh(primary, "pkill -STOP -f '^postgres: .*checkpointer'");
    await sh(replica, "pkill -STOP -f '^postgres: .*walreceiver'");
    const commit = commits(unique(), 55);
    await expect.poll(serviceStatus, patience).toMatch(/down.*waiting for a replica/s);
    for (const node of nodes) await lab({ verb: "kill-process", node, name: "postgres", signal: "SIGCONT" });
    expect(await commit).toBe(true);
  });
});

it("names a replica that refuses the check, and promotes it without a login", async () => {
  await askForPassword(replica);
  await expectUnprotected("no password supplied");
  await expectTakeover({ primary, replica });
});

describe("a restart", () => {
  it("keeps unlogged tables and the timeline, and applies a lower limit to both nodes", async () => {
    await sql(primary, "CREATE UNLOGGED TABLE scratch AS SELECT 1");
    const state = "SELECT count(*), left(pg_walfile_name(pg_current_wal_lsn()), 8) FROM scratch";
    const before = await sql(primary, state);
    await configure(nodes, "max_connections = 40");
    await restart();
    expect(await sql(primary, `${state}; DROP TABLE scratch`)).toBe(before);
    for (const node of nodes) await expect.poll(() => sql(node, "SHOW max_connections"), patience).toBe("40");
  });

  it("raises the replica's limits if only the primary has higher ones", async () => {
    await configure([primary], "max_connections = 90\nmax_prepared_transactions = 5");
    await mscs("restart", "data:sql/db");
    await expect.poll(() => instance(replica), patience).toMatchObject({ replication: "synchronous" });
    expect(await sql(replica, "SHOW max_connections; SHOW max_prepared_transactions")).toBe("90\n5");
    await expectTakeover({ primary, replica });
  });

  const mistakes = [
    ["postgresql.conf", "shared_buffers = lots", "shared_buffers"],
    ["postgresql.conf", "include missing.conf2.x", "missing.conf2.x"],
    ["postgresql.conf", "max_connections = 2", "reserved connections"],
    ["postgresql.conf", "wal_level = minimal", "wal_level"],
    ["postgresql.conf", "shared_preload_libraries = absent", "absent in shared_preload_libraries"],
    ["postgresql.conf", "ssl = on", "ssl_cert_file"],
    ["pg_hba.conf", "host all all 10.0.0.0/99 trust", "pg_hba.conf is invalid"],
  ];

  it("is refused right after a mistake was saved, and names it", async () => {
    const started = await startTime(primary);
    for (const [file, line, cause] of mistakes) {
      await asAdmin(primary, `cp -R ${scratch}/etc/. $etc; echo '${line}' >>$etc/${file}`);
      expect(await refusal("restart", "data:sql/db"), line).toContain(cause);
      expect(await startTime(primary), line).toBe(started);
    }
  });

  it("with pg_ctl on either node loses nothing", async () => {
    await whileWriting(async () => {
      for (const node of [replica, primary]) {
        await asAdmin(node, "pg_ctl -s -W -l /dev/null -D $data restart || true");
        await nextWrite();
        await protectedPair();
      }
    });
  });
});

it("closes the gap in the archive that a move leaves while archiving fails", async () => {
  for (const node of nodes)
    await asAdmin(node, `echo "ARCHIVE = '${scratch}/the archive' # a comment" >$etc/environment`);
  await configure(nodes, `archive_mode = on\narchive_command = 'gzip -1 <%p >"$ARCHIVE/%f"'`);
  await restart();
  expect(await commits(unique())).toBe(true);
  const segment = await sql(primary, "SELECT pg_walfile_name(pg_switch_wal() - 1)");
  await mscs("move", "data:sql", "--yes");
  await expect.poll(problems, patience).toContain("The WAL archive has a gap");
  for (const node of nodes)
    await asAdmin(node, `mkdir '${scratch}/the archive'; cp $etc/environment ${scratch}/etc`);
  await expect.poll(problems, patience).not.toContain("The WAL archive has a gap");
  expect(await sh(primary, `zcat <'${scratch}/the archive/${segment}' | wc -c`)).toBe("16777216");
  await configure(nodes, "archive_mode = off");
  await mscs("restart", "data:sql/db");
});

it("does not wait for an unreachable archive in a takeover", async () => {
  await configure(nodes, `restore_command = 'while [ -e ${scratch}/hangs ]; do sleep 1; done; false'`);
  await restart();
  await sh(replica, `touch ${scratch}/hangs`);
  await expectTakeover({ primary, replica });
});

it("keeps a working replica if there is no room for a new copy", async () => {
  const started = await startTime(replica);
  await sh(replica, `fallocate -l $(($(stat -f -c '%a * %S' ${scratch}) - 70 * 1048576)) ${scratch}/filler`);
  expect(await refusal("recopy", "data:sql/db", "--yes")).toContain("MB free");
  expect([await startTime(replica), await keptData(replica)]).toEqual([started, ""]);
});

describe("options", () => {
  const setOptions = (options: string) =>
    applyEdited((yaml) =>
      yaml.replace(
        /type: replicatedPostgresql(, (strict|looksAliveS|tls\w+): [^,}]+)*/,
        `type: replicatedPostgresql${options}`,
      ),
    );

  it("strict acknowledges no commit without the replica, and shows the service as down", async () => {
    await setOptions(", strict: true");
    ({ primary, replica } = await protectedPair());
    expect(await refusal("pause", `data:${replica}`, "--drain")).toContain("strict");
    await lose(primary);
    await expect.poll(owner, patience).toBe(replica);
    await expect.poll(serviceStatus, patience).toMatch(/down.*strict mode needs the replica/s);
    expect(await commits(unique(), 5)).toBe(false);
    // Clients that give up and try again leave their waiting commits behind.
    const insert = "timeout 2 psql -h 10.77.0.50 -U shop -c 'INSERT INTO visits VALUES (random(), 1)'";
    await expect
      .poll(() => sh("client", `for i in $(seq 20); do ${insert} 2>&1 & done; wait`), patience)
      .toContain("connection slots");
    await heal(primary);
    await protectedPair();
    expect(await commits(unique())).toBe(true);
    await setOptions("");
  });

  it("looksAliveS at a quarter of the timeout lets a crashed primary restart in place", async () => {
    await setOptions(", looksAliveS: 30");
    ({ primary, replica } = await protectedPair());
    await whileWriting(async () => {
      // After an immediate shutdown, the check itself would restart the server, without Pacemaker.
      await asAdmin(primary, "kill -KILL $(head -n 1 $data/postmaster.pid)");
      await nextWrite();
      // The pair would also recover after failed promotions, but they stop the replica.
      const status = await sh(primary, "crm_mon --output-as xml");
      expect(status.match(/(?<=<failure [^>]* task=")\w+/g)).toEqual(["monitor"]);
      const restarted = await startTime(primary);
      expect((await protectedPair()).primary).toBe(primary);
      expect(await startTime(primary)).toBe(restarted);
    });
    await setOptions("");
  });

  it("tlsCaFile accepts only the primary's certificate", async () => {
    const certificate = (name: string) =>
      asAdmin(
        primary,
        `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=${name} -keyout - 2>/dev/null`,
      );
    const [good, other] = [await certificate("sql.example.org"), await certificate("other.example.org")];
    const install = (node: string, file: string, text: string) =>
      outputOf(node, ["sh", "-c", 'umask 077; cat >"$0"; chown postgres "$0"', `${scratch}/${file}`], text);
    for (const node of nodes) {
      await install(node, "our ca.pem", good + other);
      await install(node, "server.pem", good);
    }
    await configure(
      nodes,
      `ssl = on\nssl_cert_file = '${scratch}/server.pem'\nssl_key_file = '${scratch}/server.pem'`,
    );
    await setOptions(`, tlsCaFile: ${scratch}/our ca.pem, tlsName: sql.example.org`);
    ({ primary, replica } = await protectedPair());
    expect(await sql(primary, "SELECT ssl FROM pg_stat_ssl JOIN pg_stat_replication USING (pid)")).toBe("t");
    const plain =
      "psql -w 'host=10.78.0.11 user=bulkhead_replication dbname=postgres sslmode=disable' 2>&1 || true";
    expect(await sh(replica, plain.replace("0.11", primary === "db-1" ? "0.11" : "0.12"))).toContain(
      "rejects connection",
    );
    await install(primary, "server.pem", other);
    await reload(primary);
    await sql(primary, "SELECT pg_terminate_backend(pid) FROM pg_stat_replication");
    await expectUnprotected("does not match host name");
    await install(primary, "server.pem", good);
    await reload(primary);
    await protectedPair();
    await setOptions("");
  });
});
