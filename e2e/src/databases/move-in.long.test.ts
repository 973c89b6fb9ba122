/** A database moves in from a single server, from Patroni and from another pair, under load. */
import { expect, it } from "vitest";
import { snapshot } from "../fleet.ts";
import { sh } from "../machines/first-site.ts";
import { addShop, asAdmin, trustShop } from "../replicated/admin.ts";
import { keptData, nodes, patience, sql } from "../replicated/pair.ts";
import { lab, until } from "../system.ts";
import { awaitFollowers, follow, whileMovingIn } from "./following.ts";
import { address, applyEdit, init, printed, secondPair, typed, useMachines } from "./site.ts";
import {
  patroniMembers,
  patroniRoles,
  singleServer,
  startPatroni,
  startSingleServer,
  stopPatroni,
  stopSingleServer,
  switchPatroniOver,
} from "./sources.ts";

useMachines({ hasSecondPair: true });

const cutOver = (exitCode = 0, flags = "") =>
  typed(`bulkhead database cutover data/sql --yes ${flags}`, { exitCode });

/** `prepare` runs under load too. It prints how long after the source's stop the pair took its first write. */
async function moveIn(sources: string[], prepare: () => Promise<void>, stop: () => Promise<unknown>) {
  let stoppedAt = 0;
  const commits = await whileMovingIn(sources, async () => {
    await prepare();
    await stop();
    stoppedAt = Date.now();
    await cutOver();
  });
  const resumedAt = commits.find(({ host }) => host === address)?.at ?? 0;
  console.log(
    `${commits.length} commits. Writes resumed ${resumedAt - stoppedAt} ms after the source had stopped.`,
  );
}

it("names a wrong login, a wrong collation and an unlogged table before anything is copied", async () => {
  await Promise.all([init(), startSingleServer()]);
  await trustShop(nodes);
  expect(await follow([singleServer], { secret: "wrong", exitCode: 1 })).toContain("password");
  for (const node of ["client", ...nodes]) await sh(node, "localedef -i en_US -f UTF-8 en_US.UTF-8");
  const sorted =
    "CREATE DATABASE sorted TEMPLATE template0 ENCODING UTF8 LOCALE 'en_US.UTF-8' COLLATION_VERSION '2.17'";
  await sh("client", `systemctl restart postgresql@17-main; psql -U postgres -c "${sorted}"`);
  expect(await follow([singleServer], { exitCode: 1 })).toContain("sorts with glibc 2.17");
  await sh("client", "dropdb -U postgres sorted; psql -U shop -c 'CREATE UNLOGGED TABLE carts ()'");
  expect(await follow([singleServer], { exitCode: 1 })).toContain("ALTER TABLE public.carts SET LOGGED");
  await sh("client", "psql -U shop -c 'ALTER TABLE public.carts SET LOGGED'");
  expect(await Promise.all(nodes.map(keptData))).toEqual(["", ""]);
});

it("moves in from a single server, once that has stopped cleanly", async () => {
  async function prepare() {
    expect(await typed("bulkhead show data/sql")).toContain(singleServer);
    expect(await typed("bulkhead export")).toMatch(/max_connections: "?120/);
    await sh(
      "client",
      `psql -U postgres -c "ALTER SYSTEM SET work_mem = '7MB'" -c 'SELECT pg_reload_conf()'`,
    );
    expect(await cutOver(1)).toContain("work_mem");
    await cutOver(0, "--prepare");
    expect(await cutOver(1)).toContain("still takes writes");
    expect(await cutOver(1, "--source-lost")).toContain("still takes writes");
    await sh("client", "pg_ctlcluster --skip-systemctl-redirect 17 main stop -m immediate");
    expect(await cutOver(1)).toContain("may lack commits");
    await sh("client", "systemctl restart postgresql@17-main");
    await awaitFollowers();
  }
  await moveIn([singleServer], prepare, stopSingleServer);
  for (const node of nodes) expect(await sql(node, "SHOW work_mem")).toBe("7MB");
});

it("moves in from Patroni, and follows its switchover", async () => {
  await startPatroni();
  let leader = "";
  async function prepare() {
    await switchPatroniOver();
    await awaitFollowers();
    const roles = await patroniRoles();
    leader = roles.leader;
    await stopPatroni(roles.standby);
  }
  await moveIn(patroniMembers, prepare, () => stopPatroni(leader));
});

it("follows another pair through its failover, and takes over when that site is lost", async () => {
  const source = "10.77.0.52";
  const resources = `{ ip: { type: ipAddress, address: ${source}/24 }, db: { type: replicatedPostgresql, dependsOn: [ip], waitForFencing: false } }`;
  const other = `  old: { nodes: [${secondPair.join(", ")}], witness: witness-1, timing: virtual, groups: { main: { resources: ${resources} } } }\n`;
  await applyEdit((yaml) => yaml.replace(/^mscs:\n/m, `$&${other}`));
  const primary = await until("the other pair to be protected", async () => {
    const { view, protection } = (await snapshot()).mscs.find(({ name }) => name === "old") ?? {};
    return (protection?.isProtected && view?.groups[0]?.owner) || null;
  });
  await addShop(primary, secondPair);
  for (const node of secondPair)
    await asAdmin(
      node,
      "echo 'host replication copier samenet scram-sha-256' >>$etc/pg_hba.conf; pg_ctl -s -D $data reload",
    );
  const uri = printed(
    await typed("bulkhead database create old/main copier --replication"),
    /postgresql:\/\/\S+/,
  );
  await whileMovingIn(
    [source],
    async () => {
      await lab({ verb: "kill", node: primary });
      const [survivor = ""] = secondPair.filter((node) => node !== primary);
      await expect
        .poll(() => sql(survivor, "INSERT INTO visits VALUES ('failed over', 1)"), patience)
        .toBe("");
      for (const node of nodes)
        await expect.poll(() => sql(node, "TABLE visits"), patience).toBe("failed over|1");
      // Following is asynchronous, so only an idle source can be lost without a commit.
      await sh("client", `systemctl stop writer-${source}`);
      const count = await sql(survivor, "SELECT count(*) FROM ledger");
      await expect.poll(() => sql("db-1", "SELECT count(*) FROM ledger"), patience).toBe(count);
      await lab({ verb: "kill", node: survivor });
      expect(await cutOver(1)).toContain("cannot be reached");
      await cutOver(0, "--source-lost");
    },
    new URL(uri).password,
  );
});
