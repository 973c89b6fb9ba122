/** Replicated PostgreSQL 13 to 18, alternately in the layouts of Red Hat and Debian. */
import { beforeEach, describe, expect, it } from "vitest";
import { pair } from "../fleet.ts";
import { instance, nodes, patience, protectedPair, sh, sql } from "../replicated/pair.ts";
import { waitForRest } from "../replicated/rest.ts";
import {
  command,
  configure,
  createClusters,
  cutPrimaryPower,
  deployDatabase,
  execute,
  move,
} from "./cluster.ts";
import { debian, redHat } from "./layouts.ts";
import { isMissing, onBoth } from "./programs.ts";

const layouts = [
  redHat(13, "/var/lib/pgsql/data"),
  debian(14),
  redHat(15),
  debian(16),
  redHat(17),
  debian(18),
];

const show = (setting: string) => Promise.all(nodes.map((node) => sql(node, `SHOW ${setting}`)));
const unloggedRows = () => sql("db-1", "SELECT count(*) FROM sessions");
/** Decodes the slot's new changes, as a logical consumer does. */
const consume = (node: string) =>
  sql(
    node,
    "SET statement_timeout = '30s'; SELECT data FROM pg_logical_slot_get_changes('feed', NULL, NULL)",
  );

describe.for(layouts)("PostgreSQL $version in the layout of $family", (layout) => {
  const { version, family } = layout;
  let hasFailed = false;

  beforeEach(({ skip, onTestFailed }) => {
    skip(isMissing("micromamba"), "micromamba is missing");
    skip(hasFailed, "an earlier step has failed");
    onTestFailed(() => {
      hasFailed = true;
    });
  });

  it("takes over a running server, and keeps its unlogged table", async () => {
    await createClusters(layout);
    const serverName = await sh("db-1", `cat /proc/$(head -n 1 ${layout.dataDir}/postmaster.pid)/comm`);
    expect(serverName).toBe(family === "Red Hat" && version <= 15 ? "postmaster" : "postgres");
    if (family === "Debian" && version <= 14)
      expect(await sql("db-1", "SHOW stats_temp_directory")).toContain("/run/");
    await execute("db-1", "CREATE UNLOGGED TABLE sessions AS SELECT generate_series(1, 100)");
    await deployDatabase();
    expect((await show("server_version")).map((text) => Number.parseInt(text, 10))).toEqual([
      version,
      version,
    ]);
    expect(await unloggedRows()).toBe("100");
    await waitForRest();
  });

  it.for([
    ["raised", "150"],
    ["lowered", "40"],
  ])("restarts with a %s max_connections", async ([, limit]) => {
    await configure(layout, `max_connections = ${limit}`);
    await command("mscs", "restart", "data:sql/db");
    expect((await protectedPair()).primary).toBe("db-1");
    await expect.poll(() => show("max_connections"), patience).toEqual([limit, limit]);
    expect(await unloggedRows()).toBe("100");
  });

  it("names paused replay, and is not protected until it resumes", async () => {
    const { primary, replica } = await protectedPair();
    await execute(replica, "SELECT pg_wal_replay_pause()");
    await execute(primary, "INSERT INTO ledger VALUES (1)");
    await expect
      .poll(() => instance(replica), patience)
      .toHaveProperty("risk", expect.stringContaining(`Replay is paused on ${replica}`));
    expect((await pair())?.protection.isProtected).toBe(false);
    await execute(replica, "SELECT pg_wal_replay_resume()");
    await protectedPair();
  });

  it("loses no row in a move", () => move(layout));

  it("loses no row in a power loss, and the node rejoins", () => cutPrimaryPower(layout));

  if (version < 17) return;

  it("synchronizes a failover slot, which continues after a move", async () => {
    await configure(layout, "wal_level = logical");
    await command("mscs", "restart", "data:sql/db");
    const { primary, replica } = await protectedPair();
    await configure(
      layout,
      "sync_replication_slots = on",
      "hot_standby_feedback = on",
      "synchronized_standby_slots = 'bulkhead'",
    );
    await onBoth("psql -U postgres -c 'SELECT pg_reload_conf()'");
    await execute(
      primary,
      "SELECT FROM pg_create_logical_replication_slot('feed', 'test_decoding', failover => true)",
    );
    const isSynchronized = async (from: string, to: string) => {
      // The copy stays temporary until the consumer has passed the position at which it was created.
      await consume(from);
      return sql(to, "SELECT synced AND NOT temporary FROM pg_replication_slots WHERE slot_name = 'feed'");
    };
    await expect.poll(() => isSynchronized(primary, replica), patience).toBe("t");
    await execute(primary, "INSERT INTO ledger VALUES (2)");
    await move(layout);
    expect(await consume(replica)).toContain("seq[bigint]:2\n");
    await expect.poll(() => isSynchronized(replica, primary), patience).toBe("t");
  });

  it("does not stall a logical consumer while the primary runs alone", async () => {
    const { primary, replica } = await protectedPair();
    const awaitedSlots = () => sql(primary, "SHOW synchronized_standby_slots");
    expect(await awaitedSlots()).toBe("bulkhead");
    await command("mscs", "pause", `data:${replica}`, "--drain");
    try {
      await expect.poll(() => sh(replica, "pgrep -x postgres || true"), patience).toBe("");
      await execute(primary, "INSERT INTO ledger VALUES (3)");
      expect(await consume(primary)).toContain("seq[bigint]:3\n");
    } finally {
      await command("mscs", "resume", `data:${replica}`);
    }
    await protectedPair();
    expect(await awaitedSlots()).toBe("bulkhead");
  });
});
