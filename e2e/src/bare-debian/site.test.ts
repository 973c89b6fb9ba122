/** A site on bare Debian is installed from this commit's package, and then put through failures and restores. */
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { cli } from "../cli.ts";
import { database, inject, nodeOf } from "../coverage/cells.ts";
import { waitUntilHealthy } from "../coverage/judge.ts";
import { expectIsolated } from "../databases/copies.ts";
import { expectRestored, makeMistake, nextSecond } from "../databases/restores.ts";
import { printed, typed } from "../databases/site.ts";
import { applyEdited, deploy, owner, pairView, pauseNode, withoutFencing } from "../fleet.ts";
import { all, asClient, pair, sh, witness } from "../machines/first-site.ts";
import {
  buildPackage,
  enrollAsPrinted,
  pointHostName,
  restoreElsewhere,
  runOn,
} from "../machines/installed.ts";
import { command, unusedCommands } from "../machines/manual.ts";
import {
  risksFromDoctor,
  runLocally,
  setUpWebServer,
  uninstall,
  waitUntilOnline,
} from "../machines/steps.ts";
import {
  heal,
  home,
  keptData,
  patience,
  protectedPair,
  sql,
  startEndlessQuery,
  whileWriting,
} from "../replicated/pair.ts";
import { waitForRest } from "../replicated/rest.ts";
import { returnInWrongOrder, returnOnlyReplica, stallOnlyDisk } from "../replicated/scenarios.ts";
import { expectNothingInClear, expectVerifiedReplication, trustDatabases } from "../replicated/tls.ts";
import { installed, lab } from "../system.ts";
import { changeToken } from "../timing-change.ts";
import { address, buildSite, controller, resetSite, servers, skipFencing, useBareMachines } from "./site.ts";

const machines = useBareMachines(buildPackage);
let isDeployed = false;

it("the manual's steps and playbook build a site", async () => {
  await buildSite(machines.packageFile);
  isDeployed = true;
});

describe("the site", () => {
  beforeEach(async ({ skip }) => {
    skip(!isDeployed, "there is no site");
    await resetSite();
  });

  it("the manual's other commands work", async () => {
    await runLocally(command(/ mscs show /));
    const services = await runLocally(command(/^bulkhead status/));
    expect(services.match(/^\S+\/\S+/gm)?.sort()).toEqual(["data/sql", "web/http"]);
    await Promise.all(all.map((node) => sh(node, command(/^bulkhead-agent firewall/))));
    const risks = (await risksFromDoctor()).join("\n");
    expect(risks).toContain("fencing-unproven");
    expect(risks).toContain("waits-for-fencing");
    expect(risks).not.toMatch(/timers-short|not-checked/);
    expect(await runLocally(`${command(/^bulkhead drill/)} --dry-run`)).toContain("db-2");
  });

  it("a new database's string and the replica verify the primary, and no row is sent in clear text", async () => {
    const uri = (await runOn(controller, "bulkhead database create sql notes 2>/dev/null")).trim();
    expect(uri).toContain("sslmode=verify-full");
    await trustDatabases("web-1");
    await expectVerifiedReplication();
    await expectNothingInClear(uri);
  });

  it("a role prepares a machine, and init makes a website of it", async () => {
    await setUpWebServer("client");
    await enrollAsPrinted(controller, "client", "front");
    await sh("client", "nft --version; ethtool --version; python3 -c 'import socket, struct'");
    const before = await runLocally("bulkhead export");
    await runOn(controller, `printf '\\n\\n10.77.0.101\\n\\nyes\\n' | ${command(/^bulkhead init/)}`);
    expect(await sh(witness, "curl -fsS http://10.77.0.101/whoami")).toBe("client\n");
    await deploy(() => before);
    await uninstall("client");
    expect(unusedCommands()).toEqual([]);
  });

  it("a server that hangs is restarted by its probe", async () => {
    const server =
      "{ type: genericApplication, command: /usr/local/bin/pages -m http.server, probe: { http: { port: 8000, path: / } } }";
    const group = `      pages: { resources: { server: ${server} } }\n`;
    await Promise.all(pair.map((node) => sh(node, "ln -sf /usr/bin/python3 /usr/local/bin/pages")));
    await deploy((yaml) => yaml.replace(/^ {4}groups:\n/m, `$&${group}`));
    onTestFinished(() => deploy((yaml) => yaml.replace(group, "")));
    const pages = {
      kind: "genericApplication",
      service: "data/pages",
      program: "pages",
      disk: "",
    } as const;
    const subject = { ...pages, from: await nodeOf(pages), request: "curl -fsS http://127.0.0.1:8000/" };
    await waitUntilHealthy(subject);
    await inject(subject, "hung", "recovered");
    expect((await pairView())?.groups.find(({ name }) => name === "pages")?.resources).toMatchObject([
      { failCount: 1, lastFailure: expect.stringContaining("its probe fails") },
    ]);
  });

  it("the witness replaces the fence device without a restart", async () => {
    const before = await servers();
    await whileWriting(async () => {
      await deploy((yaml) => withoutFencing(yaml).replace("type: replicatedPostgresql", `$&${skipFencing}`));
      await protectedPair();
    });
    expect(await servers()).toEqual(before);
  });

  it("a change of timing keeps the nodes together", async () => {
    const before = await servers();
    for (const tokenMs of [10_000, 5_000]) await changeToken(tokenMs);
    expect(await servers()).toEqual(before);
  });

  it("the checks rest, until Pacemaker logs a changed attribute", async () => {
    const request = "attrd_updater --private --name bulkhead-request-sql.db";
    for (const node of pair) {
      await waitForRest();
      await sh(node, `${request} --update check`);
      // A rest lasts a minute.
      await expect
        .poll(() => sh(node, `${request} --query || :`), { timeout: 20_000 })
        .not.toContain("check");
    }
    await waitForRest();
  });

  it("the replica takes over after a power loss, with every commit, and resets the newest client", async () => {
    const { primary, replica } = await protectedPair();
    await whileWriting(async () => {
      const query = await startEndlessQuery();
      await lab({ verb: "kill", node: primary });
      await expect.poll(owner, patience).toBe(replica);
      expect(await query.error).toContain("server closed the connection");
    });
    await heal(primary);
    expect(await protectedPair()).toEqual({ primary: replica, replica: primary });
    expect(await keptData(primary), "rejoins without a new copy").toBe("");
    await expectVerifiedReplication();
  });

  it("an outdated replica stays read-only until the primary is back", () => returnInWrongOrder(pauseNode));

  it("the replica continues with the witness after both nodes have lost power", async () => {
    await returnOnlyReplica();
    for (const node of pair)
      expect(await sh(node, "findmnt -no SOURCE /run/resource-agents")).toBe("bulkhead\n");
  });

  it("a primary whose WAL disk stalls hands over, with every commit", async () => {
    const { primary, replica } = await protectedPair();
    await cli(0, "mscs", "offline", "data:sql", "--yes");
    await sh(
      primary,
      `mount /dev/disk/by-id/bulkhead-lab-sql /mnt && cd ${home}/main && mv pg_wal /mnt && ln -s /mnt/pg_wal`,
    );
    await cli(0, "mscs", "online", "data:sql");
    expect((await protectedPair()).primary).toBe(primary);
    await waitForRest();
    await whileWriting(() =>
      inject({ ...database, kind: "replicatedPostgresql", disk: "/mnt" }, "stalled disk", "recovered"),
    );
    expect(await owner()).toBe(replica);
  });

  it("the same node leaves the pair if Pacemaker hangs on that disk too", () => stallOnlyDisk("/mnt"));

  it("the controller is restored on another machine, which then manages the fleet", async () => {
    await restoreElsewhere(controller, "client", machines.packageFile);
    installed.node = "client";
    await Promise.all(all.map((node) => pointHostName(node, controller, "client")));
    await waitUntilOnline(all);
    const { state } = await applyEdited((yaml) =>
      yaml.replace("affinity: none,", "$& weights: { web-1: 73 },"),
    );
    expect(state).toBe("done");
    expect(await sh("web-1", "bulkhead-agent wlbs params")).toContain("load weight 73");
    expect(await asClient("TABLE orders", address)).toBe("7");
  });

  it("one command sets up backups and proves them, and one job restores a point in time", async () => {
    await whileWriting(async () => {
      expect(await typed("bulkhead database backup sql --yes")).toContain("was restored and checked");
    });
    const mistake = await makeMistake();
    await typed(`bulkhead database restore sql --to ${new Date(mistake.at).toISOString()} --yes`);
    await expectRestored(mistake);
  });

  it("two commands get a dropped table back, from a copy that cannot reach production", async () => {
    const { primary } = await protectedPair();
    await sql(primary, "CREATE TABLE notes AS SELECT 'kept' AS note");
    const at = await nextSecond();
    await sql(primary, "DROP TABLE notes");
    const output = await typed(`bulkhead database copy sql --to ${new Date(at).toISOString()}`);
    await typed("bulkhead database recover sql shop notes --as notes");
    expect(await sql(primary, "TABLE notes")).toBe("kept");
    await expectIsolated(printed(output, /postgresql:\S+/), address);
  });
});
