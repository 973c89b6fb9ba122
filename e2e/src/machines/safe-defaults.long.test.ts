/** An admin sets up five bare machines, and presses Enter wherever that is an answer. */
import { copyFileSync } from "node:fs";
import { afterAll, expect, it } from "vitest";
import { owner, servedBy, snapshot } from "../fleet.ts";
import { controller, enroll, healthySite, spare, useBareMachines } from "../manual/site.ts";
import { typeOn } from "../manual/terminal.ts";
import { inNode, installed, lab, until, vip } from "../system.ts";
import { capture } from "./capture.ts";
import { all, front, pair, sh } from "./first-site.ts";
import { installController, pointHostName, runOn, sharedFile } from "./installed.ts";
import { command, readPage } from "./manual.ts";
import { addDeadMansSwitch } from "./remaining-steps.ts";
import { waitUntilOnline } from "./steps.ts";

const row = "a-row-that-nobody-may-read";
const captures = new Map<string, () => Promise<Buffer>>();
const secrets = new Map<string, string>();
let uri = "";

/** Runs SQL as the application does: on a web host, with the string that `init` has printed. */
const asApplication = async (statements: string) =>
  (await sh("web-1", `psql -qAt -v ON_ERROR_STOP=1 '${uri}'`, statements)).trim();

function keep(name: string, pattern: RegExp, screen: string): string {
  expect(screen, name).toMatch(pattern);
  const [, value = ""] = pattern.exec(screen) ?? [];
  secrets.set(name, value);
  return value;
}

const receiverUrl = "http://10.77.0.200:9000";

/** A check at a service such as Healthchecks, with the manual's period of one minute and grace time of three. */
const receiver = `let last = null;
require("node:http").createServer(({ url }, response) => {
  if (url === "/ping") last = performance.now();
  response.end(last === null ? "new" : performance.now() - last > 60_000 + 180_000 ? "down" : "up");
}).listen(9000);`;

const receiverState = (): Promise<string> => sh("client", `curl -fsS ${receiverUrl}/state`);

/** The shell block of the guide to the controller's backups that contains `text`. */
function manualStep(text: string): string {
  const blocks = readPage("docs/guides/controller-backups.md").matchAll(/^ *```sh\n(.*?)^ *```$/gms);
  const found = [...blocks].map(([, block = ""]) => block.trim()).filter((block) => block.includes(text));
  expect(found, text).toHaveLength(1);
  return found.join();
}

const holder = "db-1";
const copies = "/var/lib/bulkhead/controller-backups";
const newestCopy = async (): Promise<string> =>
  (await sh(holder, manualStep(`ls ${copies}`))).match(/controller-\w+\.backup/g)?.at(-1) ?? "";

async function seriousRisks(node: string): Promise<string[]> {
  const report = await runOn(node, "bulkhead doctor controller --json || true");
  const { risks } = JSON.parse(report) as { risks: { code: string; severity: string }[] };
  return risks.filter(({ severity }) => severity === "serious").map(({ code }) => code);
}

const damageCodes = async (): Promise<string[]> =>
  (await snapshot()).problems
    .map(({ code }) => code)
    .filter((code) => ["backup-unusable", "restore-test-failed"].includes(code));

const built = useBareMachines();
afterAll(() => Promise.allSettled([...captures.values()].map((stop) => stop())));

it("Enter makes a protected site with backups", async () => {
  await sh("web-1", "apt-get install --no-install-recommends postgresql-client");
  for (const node of all) captures.set(node, await capture(node));
  const { screen: tokens } = await typeOn(controller, command(/nodes token --role/));
  keep("a token", /(bh1\.\S+)/, tokens);
  await enroll(controller, "witness", tokens);
  await Promise.all([
    ...pair.map((node) => enroll(node, "postgresql", tokens)),
    ...front.map((node) => enroll(node, "front", tokens)),
  ]);
  await waitUntilOnline(all);
  const { code, screen } = await typeOn(controller, command(/^bulkhead init/), [
    ["free address.* $", vip],
    ["free address.* $", "10.77.0.51"],
    ["URL of the site.* $", "shop.example.org"],
    ["Apply this plan.* $", "y"],
  ]);
  console.log(screen);
  expect(code).toBe(0);
  uri = keep("the connection string", /^(postgresql:\S+)$/m, screen);
  keep("the password", /^postgresql:\/\/app:([^@]+)@/m, screen);
  keep("the backups' key", /only once:\s+(\S+)/, screen);
  expect(screen).toMatch(/Before production:[^]*alerts\s+add\s+deadman[^]*server\s+passphrase/);
  const passphrase = await runOn(controller, command(/^bulkhead server passphrase/));
  expect(passphrase, "one for all backups").toBe(await sh(controller, "cat /etc/bulkhead/backup-passphrase"));
  keep("the passphrase", /^(\w+)$/m, passphrase);
  await healthySite();
  expect(await runOn(controller, command(/^bulkhead show /))).toContain("Restore test: passed");
});

it("the networks carry no row and no password in clear text", async () => {
  expect(uri).toContain("sslmode=verify-full");
  await asApplication(`CREATE TABLE prices AS SELECT '${row}' AS label`);
  await runOn(controller, command(/ database backup /));
  await runOn(controller, "bulkhead move sql");
  await healthySite();
  expect(await asApplication("INSERT INTO prices TABLE prices RETURNING label")).toBe(row);
  // Shows that each capture has what was sent in clear text.
  const control = "a-request-that-anybody-may-read";
  for (const node of all) await sh(node, `curl -s http://${node === "web-1" ? "web-2" : "web-1"}/${control}`);

  const sought = new Map([
    ...secrets,
    ["a row", row],
    ["a password's hash", "SCRAM-SHA-256$"],
    ["the control", control],
  ]);
  for (const [node, stop] of captures) {
    const packets = await stop();
    captures.delete(node);
    const found = [...sought].filter(([, text]) => packets.includes(text)).map(([name]) => name);
    expect(found, node).toEqual(["the control"]);
  }
});

it("a changed byte in a row is reported", async () => {
  expect(await damageCodes()).toEqual([]);
  const primary = await until("a primary", owner);
  const path = "current_setting('data_directory') || '/' || pg_relation_filepath('prices')";
  const psql = "cd /; runuser -u postgres -- psql -qAt app";
  const file = (await sh(primary, psql, `VACUUM FREEZE prices; CHECKPOINT; SELECT ${path}`)).trim();
  const offset = `$(grep -abom 1 ${row} ${file} | head -n 1 | cut -d : -f 1)`;
  await sh(primary, `printf X | dd of=${file} bs=1 seek=${offset} conv=notrunc status=none`);

  const { code, stdout, stderr } = await inNode(controller, command(/ database backup /).split(" "));
  console.log(stdout, stderr);
  expect(code).not.toBe(0);
  await until("a problem that reports the damage", async () =>
    (await damageCodes()).length > 0 ? true : null,
  );
  await asApplication("DROP TABLE prices; CREATE TABLE orders (id serial)");
});

it("the steps that init has listed leave the controller no serious risk", async () => {
  const onController = (line: string) => runOn(controller, line);
  await sh("client", "cat >/run/receiver.cjs; systemd-run -q /run/lab/node /run/receiver.cjs", receiver);
  await until("the receiver", () => sh("client", `curl -fsS ${receiverUrl}/state`));
  await onController(command(/ alerts add webhook /).replace(/https:\S+/, `${receiverUrl}/incidents`));
  await addDeadMansSwitch(onController, `${receiverUrl}/ping`);
  const { code, screen } = await typeOn(controller, command(/^bulkhead server passphrase/), [
    ["Paste it.* $", secrets.get("the passphrase") ?? ""],
  ]);
  expect([code, screen]).toEqual([0, expect.stringContaining(`${secrets.get("the passphrase")}\n`)]);
  expect(await seriousRisks(controller)).toEqual([]);
  await expect.poll(receiverState, { timeout: 70_000 }).toBe("up");
});

it("a receiver knows within five minutes that the controller's machine has died", async () => {
  // The admin's last change must have reached the node whose copy is restored.
  const changedAt = await sh(controller, "date -u +controller-%Y%m%dT%H%M%SZ.backup");
  await runOn(controller, command(/ alerts test /));
  await until("a new copy", async () => ((await newestCopy()) > changedAt ? true : null), 300_000);
  expect(await receiverState()).toBe("up");
  await lab({ verb: "kill", node: controller });
  await expect.poll(receiverState, { timeout: 300_000, interval: 2_000 }).toBe("down");
  await sh("client", `curl -fsSk --resolve shop.example.org:443:${vip} https://shop.example.org/`);
  expect(await asApplication("INSERT INTO orders DEFAULT VALUES RETURNING id")).toBe("1");
});

it("the controller is rebuilt from another machine's copy, by the manual", async () => {
  await sh(holder, `cp ${copies}/${await newestCopy()} /run/lab/fleet.backup`);
  copyFileSync(sharedFile(holder, "fleet.backup"), sharedFile(spare, "fleet.backup"));
  await installController(spare, built.packageFile);
  await runOn(spare, "mv fleet.backup /root");
  const { code, screen } = await typeOn(spare, `set -e\n${manualStep("server restore")}`, [
    ["passphrase: $", secrets.get("the passphrase") ?? ""],
  ]);
  expect(code, screen).toBe(0);
  const [setting] = /publicUrl: \S+/.exec(screen) ?? [];
  await runOn(spare, `sed -i 's,^publicUrl:.*,${setting},' /etc/bulkhead/server.yaml`);
  await runOn(spare, manualStep("systemctl start"));
  installed.node = spare;
  for (const node of [...front, ...pair]) await pointHostName(node, controller, spare);
  await waitUntilOnline([...front, ...pair]);

  await expect.poll(receiverState, { timeout: 70_000 }).toBe("up");
  expect(await seriousRisks(spare)).toEqual([]);
  expect((await runOn(spare, "bulkhead server passphrase")).trim()).toBe(secrets.get("the passphrase"));
  await runOn(spare, "bulkhead wlbs stop web:web-1");
  await until("web-2 to serve alone", () => servedBy(["web-2"]));
  await runOn(spare, "bulkhead wlbs start web:web-1");
  await until("both hosts to serve", () => servedBy(front));
  expect(await asApplication("TABLE orders")).toBe("1");
});
