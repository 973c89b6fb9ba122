/** Follows the manual from bare machines behind default-deny firewalls to a site that the doctor finds ready. */
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { owner, servedBy, snapshot, waitForHealthyPair } from "../fleet.ts";
import { bulkhead, data, inNode, until, vip } from "../system.ts";
import type { Background } from "./background.ts";
import { bareSystem } from "./bare-system.ts";
import {
  all,
  allowOnly,
  asClient,
  createDatabase,
  front,
  pair,
  prepareMachine,
  prepareServers,
  sh,
} from "./first-site.ts";
import { command, databaseCommands, unusedCommands } from "./manual.ts";
import { addDeadMansSwitch, savePassphrase } from "./remaining-steps.ts";
import {
  applyFirstFleet,
  bootOnly,
  enroll,
  expectSuccess,
  reboot,
  runLocally,
  startController,
  startMachines,
  tokenFromCli,
  waitUntilOnline,
} from "./steps.ts";

const suite = process.env["BULKHEAD_SUITE"] ?? "";

/** Resolves with the number of rows. */
const addRow = (): Promise<string> =>
  asClient("INSERT INTO orders DEFAULT VALUES; SELECT count(*) FROM orders");

/** Resolves with the primary. */
async function expectProtected(): Promise<string> {
  await waitForHealthyPair().catch(async (error: Error) =>
    expect.fail(`${error.message}\n${(await bulkhead("mscs", "show", "data")).stdout}`),
  );
  await runLocally(command(/ mscs show /));
  const primary = await until("a primary", owner);
  const query = "SELECT sync_state FROM pg_stat_replication";
  expect(await sh(primary, "runuser -u postgres -- psql -At", query)).toBe("sync\n");
  return primary;
}

/** The IDs of the risks that keep the fleet from being ready. */
async function seriousRisks(): Promise<string[]> {
  const report = await runLocally(`${command(/^bulkhead doctor/)} --json || true`);
  const { risks } = JSON.parse(report) as { risks: { id: string; severity: string; acceptance: unknown }[] };
  return risks
    .filter(({ severity, acceptance }) => !acceptance && ["serious", "unchecked"].includes(severity))
    .map(({ id }) => id);
}

describe(`the path to production on fresh machines ${suite}`, () => {
  const webhook = createServer((_, response) => response.end());
  let machines: Background | undefined;
  let controller: Background | undefined;

  beforeAll(async () => {
    machines = startMachines("--system", await bareSystem(suite));
    controller = await startController();
    await bootOnly(machines, all);
    await sh("client", "apt-get install --no-install-recommends postgresql-client");
  });
  afterAll(async () => {
    webhook.close();
    await controller?.stop();
    await machines?.stop();
  });

  it("installs the packages, and enrolls the machines behind their firewalls", async () => {
    await Promise.all(
      all.map(async (node) => {
        await prepareMachine(node, suite);
        await enroll(node, await tokenFromCli(node));
      }),
    );
    await waitUntilOnline(all);
  });

  it("prepares the web servers and PostgreSQL", prepareServers);

  it("deploys the example, and serves a client", async () => {
    await applyFirstFleet({ without: ["intranet", "fencing"] });
    const primary = await expectProtected();
    const services = await runLocally(command(/^bulkhead status/));
    expect(services.match(/^\S+\/\S+/gm)?.sort()).toEqual(["data/sql", "web/http"]);
    expect(await sh("client", `curl -fsS http://${vip}/whoami`)).toMatch(/^web-[12]/);
    await createDatabase(primary);
    expect(await asClient("SHOW data_checksums")).toBe("on");
    await asClient("CREATE TABLE orders (id serial)");
    expect(await addRow()).toBe("1");
    for (const node of all) await sh(node, command(/^bulkhead-agent firewall/));
    expect(unusedCommands().filter((line) => databaseCommands.test(line))).toEqual([]);
  });

  it("names the site when its database is off", async () => {
    const file = join(data, "my-fleet.yaml");
    writeFileSync(file, readFileSync(file, "utf8").replace("http: { ports: 80,", "$& uses: [data/sql],"));
    await runLocally(command(/ apply /, { fleetFile: file }));
    await expectSuccess(bulkhead("mscs", "offline", "sql", "--yes"));
    const site = async () => (await bulkhead("status", "web/http")).stdout;
    await expect.poll(site, { timeout: 10_000 }).toContain("data/sql");
    await expectSuccess(bulkhead("mscs", "online", "sql"));
    await expectProtected();
  });

  it("is ready for production after a test message, the remaining steps and a drill", async () => {
    await once(webhook.listen(0, "127.0.0.1"), "listening");
    const to = `http://127.0.0.1:${(webhook.address() as AddressInfo).port}/`;
    await runLocally(`bulkhead alerts add webhook duty --to ${to}`);
    await runLocally("bulkhead alerts test duty");
    await addDeadMansSwitch(runLocally, to);
    await savePassphrase(runLocally);
    expect(await seriousRisks()).toEqual(["data:no-backup:sql"]);
    await runLocally("bulkhead doctor --accept data:no-backup:sql --reason 'A test database'");
    expect(await seriousRisks()).toEqual([]);
    console.log(await runLocally(`${command(/^bulkhead drill/)} --yes`));
    await expectProtected();
    await until("both hosts to serve", () => servedBy(front));
    console.log(await runLocally(command(/^bulkhead doctor/)));
  });

  it("serves again after both nodes reboot at once", async () => {
    await Promise.all(pair.map(reboot));
    await expectProtected();
    expect(await addRow()).toBe("2");
    for (const node of all)
      expect(await sh(node, "nft list chain inet filter input")).toContain("policy drop");
  });

  it("serves from the other node after a move", async () => {
    const before = await owner();
    await expectSuccess(bulkhead("move", "sql"));
    expect(await expectProtected()).not.toBe(before);
    expect(await addRow()).toBe("3");
    const problems = async () => (await snapshot()).problems.filter(({ place }) => place.kind === "mscs");
    await expect.poll(problems, { timeout: 30_000, interval: 1000 }).toEqual([]);
  });

  it("names the database's port if the firewall blocks it", async () => {
    await allowOnly("db-1", ["UDP 5405-5406"]);
    const { code, stdout } = await inNode("db-1", command(/^bulkhead-agent firewall/).split(" "));
    expect(stdout).toContain("nft insert rule inet filter input tcp dport 5432 accept");
    expect(code).toBe(1);
  });
});
