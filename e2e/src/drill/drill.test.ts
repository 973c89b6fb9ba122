/** Drills with real fencing, under independent clients. Every reset happens inside a lab node. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { cli } from "../cli.ts";
import {
  applyEdited,
  deploy,
  groupOwner,
  hosts,
  pair,
  steadyTraffic,
  waitForHealthyPair,
  waitUntilQuiet,
  webHosts,
} from "../fleet.ts";
import { OwnSystem } from "../own-system.ts";
import { isPaused, withoutSiteErrors, withPgbench } from "../planned/clients.ts";
import { longTransaction, soon } from "../planned/long-transaction.ts";
import { bulkhead, data, lab, mutate, query, until } from "../system.ts";
import { blockPort, unblock, waitUntilChecked } from "../truth/path-faults.ts";
import { withClients } from "./clients.ts";
import { beforeSwitching, bootOf, expectClientTimes, lastReport, type Report, sh } from "./steps.ts";

const system = new OwnSystem();
const notifications: string[] = [];
const webhook = createServer((request, response) => {
  void text(request).then((body) => response.end(String(notifications.push(body))));
});

describe("a drill", () => {
  beforeAll(async () => {
    await system.start();
    await steadyTraffic("stop");
    await waitForHealthyPair();
    for (const service of ["web/http", "data/sql"]) await waitUntilChecked(service);
    await waitUntilQuiet();
    await once(webhook.listen(0, "127.0.0.1"), "listening");
    const to = `http://127.0.0.1:${(webhook.address() as AddressInfo).port}/`;
    await mutate("alerts.setContact", { name: "duty", kind: "webhook", least: "warn", settings: { to } });
  });
  afterAll(async () => {
    webhook.close();
    await system.stop();
  });

  it("proves a healthy fleet, with the times that a client sees, and pages nobody", async () => {
    expect(await cli(1, "drill")).toMatch(/resets the serving node[^]*Nothing was started/);
    const page = join(data, "drill.html");
    const owner = await groupOwner("sql");
    const { attempts, ledger } = await withClients(() =>
      cli(0, "drill", "--hard", "--yes", "--reason", "<b>audit</b>", "--html", page),
    );
    const { steps } = await lastReport();
    expect(steps.map(({ action }) => action).sort()).toEqual([
      "crash",
      "drain",
      "drain",
      "drain",
      "fence",
      "fence",
      "fence-active",
    ]);
    expectClientTimes(steps, attempts);
    const gentle = (name: "http" | "sql") =>
      attempts[name].filter(({ doneAt }) => doneAt < steps[5]!.startedAt).map(({ result }) => result);
    expect(new Set(gentle("http"))).toEqual(new Set(["served"]));
    expect(gentle("sql")).not.toContain("refused");
    expect(ledger.acknowledgedAt.length).toBeGreaterThan(100);
    expect(ledger.missing).toEqual([]);
    for (const node of ["web-1", "db-1", "db-2"])
      expect(steps.findLast((step) => step.node === node)?.bootIds?.after).toContain(await bootOf(node));
    const corosyncStart = Number(await sh("db-1", "cut -d ' ' -f 22 /proc/$(pgrep -x corosync)/stat"));
    expect(corosyncStart - Number(await bootOf("db-1")), "two tokens, in clock ticks").toBeGreaterThanOrEqual(
      600,
    );
    expect(await groupOwner("sql")).toBe(owner);
    expect((await pair())?.protection.isProtected).toBe(true);
    expect(notifications).toEqual([]);
    expect((await bulkhead("doctor")).stdout).not.toContain("-unproven");
    expect(readFileSync(page, "utf8")).toMatch(/Passed[^]*&lt;b&gt;audit[^]*Boot ID after/);
    expect(await cli(0, "status", "data/sql")).toMatch(
      /last proven on \d{4}-\d\d-\d\d. Its configuration is unchanged/,
    );
  });

  it("costs the site no request if it is gentle", async () => {
    await withoutSiteErrors(() => cli(0, "drill", "--yes"));
    expect((await lastReport()).steps).toHaveLength(5);
  });

  it("ends a pause of PgBouncer at its deadline if the controller is killed", async () => {
    const [usual, short] = ["pgbouncer: true", "pgbouncer: { finishS: 6, maxPauseS: 7 }"];
    await deploy((yaml) => yaml.replace(usual, short));
    const { finish } = await longTransaction("web-1");
    const { errors, longestMs } = await withPgbench(async () => {
      const moving = bulkhead("move", "sql");
      await expect.poll(() => isPaused("web-3"), soon).toBe(true);
      await system.killController();
      for (const host of webHosts) await expect.poll(() => isPaused(host), soon).toBe(false);
      await system.startController();
      await moving;
    });
    console.log(`The longest pause was ${longestMs} ms.`);
    expect([errors, await finish()]).toEqual([[], 0]);
    expect(longestMs).toBeLessThan(8_000);
    await waitUntilQuiet();
    await deploy((yaml) => yaml.replace(short, usual));
  });

  it("returns the host when it is canceled", async () => {
    const { id } = JSON.parse(await cli(0, "drill", "web", "--yes", "--no-wait", "--json")) as Report;
    await until("web-1 to stop", async () => (await hosts())[0]?.status?.state === "stopped" || null);
    await mutate("jobs.cancel", { id });
    await until(
      "the drill to end",
      async () => (await query<Report>("drills.report", { id })).verdict === "incomplete" || null,
    );
    expect((await hosts()).map(({ status }) => status?.state)).toEqual([
      "converged",
      "converged",
      "converged",
    ]);
    expect(notifications).toEqual([]);
  });

  it("names a device that may not switch the power, which ends the protection", async () => {
    await beforeSwitching("echo Insufficient privilege level >\\&2; exit 1");
    expect(await cli(1, "drill", "db-1", "--yes")).toContain(
      "could not fence db-1: Insufficient privilege level",
    );
    expect(await groupOwner("sql")).toBe("db-1");
    await cli(0, "mscs", "clear", "data");
    expect((await pair())?.protection).toMatchObject({
      isProtected: false,
      why: [expect.stringContaining("fence test of db-1 failed")],
    });
    await until(
      "a notification",
      async () => notifications.join().includes("Insufficient privilege") || null,
    );
  });

  it("names a firewall on the standby, and moves the database back", async () => {
    await blockPort(["db-2"], 5432);
    onTestFinished(() => unblock(["db-2"]));
    expect(await cli(1, "drill", "db-1", "--yes")).toMatch(/The drill failed at db-1.*db-2: 10.77.0.50:5432/);
    await cli(0, "status", "data/sql");
    expect(await groupOwner("sql")).toBe("db-1");
  });

  it("names a device that reports success without a reset, and brings the node back", async () => {
    await beforeSwitching("exit 0");
    expect(await cli(1, "drill", "db-1", "--yes")).toMatch(/db-1 kept running.*db-1 is back in service/);
    expect(await groupOwner("sql")).toBe("db-1");
  });

  it("fences once although the controller is killed, and restores the protection", async () => {
    await beforeSwitching("echo fence >> \\/srv\\/fenced; while [ -e \\/srv\\/hold ]; do sleep 0.2; done");
    await sh("db-2", "touch /srv/hold");
    const interruption = async () => {
      await until("the fence agent to run", () => sh("db-2", "cat /srv/fenced"));
      await system.killController();
      await system.startController();
      expect((await pair())?.protection.why.join()).toContain("fence test of db-1 failed");
      await sh("db-2", "rm /srv/hold");
    };
    const [output] = await Promise.all([cli(0, "drill", "db-1", "--yes"), interruption()]);
    expect(output).toContain("(partly measured)");
    expect(await sh("db-2", "cat /srv/fenced")).toBe("fence");
    expect((await pair())?.protection.isProtected).toBe(true);
  });

  it("returns the drained host when the others really fail", async () => {
    const failure = async () => {
      await until("web-1 to stop", async () => (await hosts())[0]?.status?.state === "stopped" || null);
      await Promise.all(["web-2", "web-3"].map((node) => lab({ verb: "kill", node })));
    };
    const [output] = await Promise.all([cli(1, "drill", "web", "--yes"), failure()]);
    expect(output).toMatch(/The drill failed at web-1.*web-1 is back in service/);
    expect(await sh("client", "curl -sS -m 10 http://10.77.0.100/whoami")).toBe("web-1");
  });

  it("refuses swapped plugs beforehand, and shows that the configuration has changed", async () => {
    await applyEdited((yaml) =>
      yaml.replace(/plug: db-(\d)/g, (_, number) => `plug: db-${3 - Number(number)}`),
    );
    expect(await cli(1, "drill", "data", "--yes")).toContain("Fencing db-1 would reset db-2");
    expect(await cli(1, "doctor", "data")).toContain("serious: Fencing db-1 would reset db-2");
    expect((await bulkhead("status", "data/sql")).stdout).toContain(
      "Its configuration has changed since. A later drill failed.",
    );
  });
});
