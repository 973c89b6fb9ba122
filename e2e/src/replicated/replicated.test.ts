/** Replicated PostgreSQL: failovers, nodes that return in the wrong order, a forced promotion, and bad input. */
import { afterEach, describe, expect, it } from "vitest";
import { applyEdited, owner, pair } from "../fleet.ts";
import { bulkhead, inNode, lab, query } from "../system.ts";
import {
  asPostgres,
  heal,
  home,
  instance,
  isReadOnly,
  keptData,
  lose,
  mscs,
  needs,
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
import { returnInWrongOrder, strandReplica } from "./scenarios.ts";

/** Stops the replica's resource while `change` runs on its node. */
async function changeReplica(node: string, change: string): Promise<void> {
  await mscs("pause", `data:${node}`, "--drain");
  await expect.poll(() => sh(node, "pgrep -x postgres || true"), patience).toBe("");
  await sh(node, `cd ${home}; programs=/usr/lib/postgresql/\${PWD##*/}/bin; ${change}`);
  await mscs("resume", `data:${node}`);
}

const visits = (node: string, visitor: string) =>
  sql(node, `SELECT count(*) FROM visits WHERE host = '${visitor}'`);

afterEach(async () => {
  for (const node of nodes) await heal(node);
  await protectedPair();
  for (const node of nodes) await sh(node, `rm -rf ${home}/main.old-*`);
  await mscs("clear", "data");
});

describe("a new pair", () => {
  it("keeps the empty cluster, and the password out of sight", async () => {
    const { replica } = await protectedPair();
    expect(await sh("db-2", `ls -d ${home}/main.empty-*/PG_VERSION`)).not.toBe("");
    const secret = await sh(replica, "cut -d: -f5 /run/resource-agents/bulkhead-sql.db.d/pgpass");
    expect(secret).toHaveLength(64);
    for (const node of nodes) {
      const visible =
        "cibadmin --query; ps -eww -o args; journalctl; cat /var/log/postgresql/* /var/log/pacemaker/*.log";
      const found = await inNode(
        node,
        ["sh", "-c", `cat >/tmp/secret; { ${visible}; } 2>&1 | grep -cFf /tmp/secret`],
        `${secret}\n`,
      );
      expect(found.stdout).toBe("0\n");
    }
    const login = "psql -w -h 10.78.0.11 -U bulkhead_replication postgres -c 'SELECT 1' 2>&1 || true";
    expect(await sh("db-2", login)).toContain("no password supplied");
  });
});

describe("failover", () => {
  it("switches over, and back after a power loss, without a new copy", async () => {
    const { primary, replica } = await protectedPair();
    await whileWriting(async () => {
      await mscs("move", "data:sql");
      expect(await protectedPair()).toEqual({ primary: replica, replica: primary });
      await lab({ verb: "kill", node: replica });
      await expect.poll(owner, patience).toBe(primary);
      await protectedPair();
    });
    expect(await Promise.all(nodes.map(keptData))).toEqual(["", ""]);
  });

  it("rewinds a former primary that has a commit which it never acknowledged", async () => {
    const { primary, replica } = await protectedPair();
    // Maintenance suspends the checks, so that the primary keeps its replica promotable.
    await mscs("maintenance", "data", "on");
    await sh(primary, "pkill -STOP -f '^postgres: walsender'");
    await sql(primary, "SET synchronous_commit = local; INSERT INTO visits VALUES ('rewound', 1)");
    await lose(primary);
    await mscs("maintenance", "data", "off");
    await expect.poll(owner, patience).toBe(replica);
    await heal(primary);
    await protectedPair();
    expect(await visits(primary, "rewound")).toBe("0");
    expect(await sh(primary, "journalctl -b | grep -c 'rewound to the timeline'")).toBe("1");
    expect(await keptData(primary)).toBe("");
  });

  it("continues without a hanging replica", async () => {
    const { primary, replica } = await protectedPair();
    await whileWriting(async () => {
      await lab({ verb: "kill-process", node: replica, name: "postgres", signal: "SIGSTOP" });
      await expect.poll(() => sql(primary, "SHOW synchronous_standby_names"), patience).toBe("");
      await nextWrite();
    });
  });

  it("is protected again after Pacemaker's controller has restarted on the replica", async () => {
    const { replica } = await protectedPair();
    const before = await sh(replica, "pidof pacemaker-controld");
    await lab({ verb: "kill-process", node: replica, name: "pacemaker-controld" });
    await expect.poll(() => sh(replica, "pidof pacemaker-controld"), patience).not.toBe(before);
    await sh(
      replica,
      "for i in $(seq 100); do crmadmin -S $(uname -n) | grep -qE 'S_NOT_DC|S_IDLE' && break; sleep 0.5; done",
    );
    await sh(replica, "crm_resource --wait --timeout 120");
    const score = "cibadmin --query --scope status | grep -c 'name=.master-sql.db.' || true";
    await expect.poll(() => sh(replica, score), patience).toBe("2");
    await protectedPair();
  });

  it("replaces a replica that was promoted by hand", async () => {
    const { primary, replica } = await protectedPair();
    await sql(replica, "SELECT pg_promote(false)");
    await expect.poll(() => keptData(replica), patience).not.toBe("");
    expect((await protectedPair()).primary).toBe(primary);
  });
});

describe("an evicted primary", () => {
  it("hands over, runs nothing, and is the replica after a rebuild", async () => {
    const { primary, replica } = await protectedPair();
    await whileWriting(async () => {
      await mscs("evict", `data:${primary}`, "--yes");
      await nextWrite();
      expect(await owner()).toBe(replica);
      expect(await sh(primary, "pgrep -l '^(corosync|pacemaker|postgres)' || true")).toBe("");
      const units = "systemctl is-enabled corosync corosync-qdevice pacemaker || true";
      expect(await sh(primary, units)).toBe("disabled\ndisabled\ndisabled");
      await mscs("rebuild", `data:${primary}`, "--yes");
      expect(await protectedPair()).toEqual({ primary: replica, replica: primary });
    });
    expect(await keptData(primary)).toBe("");
  });
});

describe("nodes that return in the wrong order", () => {
  it("leaves an outdated replica read-only until the primary is back", () => returnInWrongOrder(lose));

  it("does not start a former primary alone, but the node that took over", async () => {
    const { primary, replica } = await protectedPair();
    await lose(primary);
    await expect.poll(() => isReadOnly(replica), patience).toBe("f");
    expect(await sql(replica, "INSERT INTO visits VALUES ('took over', 1)")).toBe("");
    await lose(replica);
    await heal(primary);
    await expect
      .poll(() => needs(primary), patience)
      .toContain(`${replica} may have commits that ${primary} lacks`);
    await lose(primary);
    await heal(replica);
    await expect.poll(() => isReadOnly(replica), patience).toBe("f");
    expect(await visits(replica, "took over")).toBe("1");
    // Fencing has powered on the isolated node. An admin who starts its server gets a read-only one.
    const ownStart = `cd ${home}; pg_ctlcluster \${PWD##*/} main start || true; psql -XAt -U postgres -c 'SELECT pg_is_in_recovery()'`;
    await expect.poll(() => sh(primary, ownStart).catch(String), patience).toBe("t");
  });

  it("promotes an outdated replica only on a confirmed command, and keeps the other's data", async () => {
    const { primary, replica } = await strandReplica("sacrificed");
    const loss = `Every commit that ${primary} acknowledged after it lost contact with ${replica} is lost`;
    await expect.poll(async () => (await instance(replica))?.loss, patience).toContain(loss);
    await expect.poll(() => refusal("promote", "data:sql/db"), patience).toContain(loss);
    expect(await isReadOnly(replica)).toBe("t");
    await mscs("promote", "data:sql/db", "--yes");
    expect(await visits(replica, "sacrificed")).toBe("0");
    expect(JSON.stringify(await query("audit.list", { action: "mscs.promote" }))).toContain(loss);
    await heal(primary);
    expect((await protectedPair()).primary).toBe(replica);
    const kept = await keptData(primary);
    expect(await sh(primary, `grep -rl sacrificed ${kept}/pg_wal`)).not.toBe("");
    await expect.poll(problems, patience).toContain(kept);
    expect(await refusal("promote", "data:sql/db", "--yes")).toContain("already has a primary");
  });
});

describe("bad input", () => {
  it("does not touch data that is already on the replica until it is told to", async () => {
    const { replica } = await protectedPair();
    await changeReplica(
      replica,
      `rm -r main; ${asPostgres} $programs/initdb --no-sync main; pg_ctlcluster \${PWD##*/} main start >/dev/null 2>&1
       psql -U postgres -c 'CREATE DATABASE precious'`,
    );
    await expect.poll(problems, patience).toContain("already contains other data. Nothing was changed");
    expect(await sh(replica, "psql -XAt -U postgres precious -c 'SELECT 1'")).toBe("1");
    expect(await refusal("move", "data:sql")).toContain("bulkhead mscs recopy data:sql/db");
    expect(await refusal("recopy", "data:sql/db")).toContain("must be confirmed");
    expect(await mscs("recopy", "data:sql/db", "--yes")).toContain("is kept in");
    expect(await sh(replica, `ls ${await keptData(replica)}/base | wc -l`)).toBe("4");
  });

  it("lets the admin choose if both nodes have data", async () => {
    const { primary, replica } = await protectedPair();
    await mscs("offline", "data:sql", "--yes");
    for (const node of nodes) await sh(node, `cd ${home}/main; rm bulkhead.state standby.signal`);
    await mscs("online", "data:sql", "--no-wait");
    for (const node of nodes)
      await expect.poll(() => needs(node), patience).toContain("Both nodes have a database");
    await expect.poll(() => refusal("promote", "data:sql/db", "--yes"), patience).toContain("with --to");
    const choose = async () =>
      (await bulkhead("mscs", "promote", "data:sql/db", "--to", primary, "--yes")).code;
    // The command is refused until `online` has given up.
    await expect.poll(choose, patience).toBe(0);
    expect((await protectedPair()).primary).toBe(primary);
    expect(await keptData(replica)).not.toBe("");
  });

  it("takes over replication that was set up by hand, without a new copy", async () => {
    const { primary, replica } = await protectedPair();
    await mscs("offline", "data:sql", "--yes");
    await sh(primary, `cd ${home}/main; rm bulkhead.state standby.signal`);
    await sh(
      replica,
      `cd ${home}/main; rm bulkhead.state; echo "primary_conninfo = 'host=/old'" >> postgresql.auto.conf`,
    );
    await mscs("online", "data:sql", "--no-wait");
    expect((await protectedPair()).primary).toBe(primary);
    expect(await keptData(replica)).toBe("");
  });

  it("is not protected while synchronous_commit is off", async () => {
    const { primary, replica } = await protectedPair();
    await sql(primary, "ALTER SYSTEM SET synchronous_commit = off; SELECT pg_reload_conf()");
    await expect.poll(problems, patience).toContain("because synchronous_commit is off");
    await expect.poll(() => instance(replica), patience).toMatchObject({ canBePromoted: false });
    await sql(primary, "ALTER SYSTEM RESET synchronous_commit; SELECT pg_reload_conf()");
  });

  it("names both versions if they differ", async () => {
    const { primary, replica } = await protectedPair();
    await changeReplica(replica, "cp main/PG_VERSION version; echo 99 > main/PG_VERSION");
    await expect
      .poll(() => needs(replica), patience)
      .toContain(`PostgreSQL 99 is not installed on ${replica}`);
    // Only one version is installed in the lab. The other merely has to name itself.
    const other = "/usr/lib/postgresql/99/bin";
    await sh(
      replica,
      `cd ${home}; mv main/bulkhead.state state; mkdir -p ${other}; cd ${other}
       printf '#!/bin/sh\\necho "postgres (PostgreSQL) 99.1"\\n' > postgres; chmod +x postgres; cp postgres pg_ctl`,
    );
    await expect.poll(() => needs(replica), patience).toContain(`it has PostgreSQL 99 and ${primary} has`);
    await changeReplica(
      replica,
      "rm -r /usr/lib/postgresql/99; cat version > main/PG_VERSION; rm version; mv state main/bulkhead.state",
    );
  });

  it("continues if the replica's disk is full", async () => {
    const { primary, replica } = await protectedPair();
    await whileWriting(async () => {
      await lab({ verb: "fill", node: replica, path: "/var/lib/postgresql" });
      expect(
        await sql(primary, "CREATE TABLE filler AS SELECT generate_series(1, 200000); DROP TABLE filler"),
      ).toBe("");
      await expect.poll(problems, patience).toContain(`on ${replica} is full`);
      expect((await pair())?.protection.isProtected).toBe(false);
    });
  });

  it("has its space back after the lab has healed it, even if it then loses power", async () => {
    const { replica } = await protectedPair();
    await lab({ verb: "fill", node: replica, path: "/var/lib/postgresql" });
    await sh(replica, "sync -f /var/lib/postgresql");
    await heal(replica);
    await lab({ verb: "kill", node: replica });
    // Fencing powers it on again, which unlike healing frees no space.
    await protectedPair();
  });

  it("switches over if the primary's disk is full", async () => {
    const { primary, replica } = await protectedPair();
    await whileWriting(async () => {
      await lab({ verb: "fill", node: primary, path: "/var/lib/postgresql" });
      await expect.poll(owner, patience).toBe(replica);
      await expect.poll(problems, patience).toContain(`on ${primary} is full`);
    });
  });

  it("gives up a slot before it fills the disk, and copies the replica again", async () => {
    const { primary, replica } = await protectedPair();
    await mscs("pause", `data:${replica}`, "--drain");
    const free = "$(stat -f -c '%a * %S' /var/lib/postgresql)";
    await sh(primary, `fallocate -l $((${free} - 450 * 1048576)) /var/lib/postgresql/.bulkhead-lab-fill`);
    const slotAfterMoreWal = async () => {
      await sql(primary, "CREATE TABLE filler (); DROP TABLE filler; SELECT pg_switch_wal()");
      return sql(primary, "SELECT wal_status FROM pg_replication_slots");
    };
    await expect.poll(slotAfterMoreWal, { ...patience, interval: 2000 }).toBe("lost");
    await mscs("resume", `data:${replica}`);
    expect((await protectedPair()).primary).toBe(primary);
    expect(await keptData(replica)).not.toBe("");
  });
});

describe("an asynchronous replica", () => {
  it("takes over in a switchover, but not after a failure", async () => {
    const setMode = (line: string) =>
      applyEdited((yaml) => yaml.replace(/type: replicatedPostgresql(, synchronous: false)?/, line));
    const { primary, replica } = await protectedPair();
    await setMode("type: replicatedPostgresql, synchronous: false");
    await expect.poll(() => instance(replica), patience).toMatchObject({ replication: "asynchronous" });
    expect((await pair())?.protection.why.join()).toContain("does not fail over automatically");
    await whileWriting(async () => void (await mscs("move", "data:sql")));
    await expect.poll(() => instance(primary), patience).toMatchObject({ replication: "asynchronous" });
    await lose(replica);
    await expect
      .poll(() => needs(primary), patience)
      .toContain(`${replica} may have commits that ${primary} lacks`);
    await heal(replica);
    await expect.poll(() => instance(primary), patience).toMatchObject({ replication: "asynchronous" });
    await setMode("type: replicatedPostgresql");
  });
});
