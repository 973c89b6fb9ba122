/** Five bare machines become a protected site with the manual's commands. It then survives an admin's daily work. */

import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { owner, pairView, servedBy, waitForHealthyPair } from "../fleet.ts";
import { keepJournalsOnFailure } from "../journals.ts";
import { protectController, startWebhook } from "../manual/site.ts";
import { trustDatabases } from "../replicated/tls.ts";
import { inClient, inNode, installed, until, vip } from "../system.ts";
import type { Background } from "./background.ts";
import { bareSystem } from "./bare-system.ts";
import { all, asClient, witness as controller, createDatabase, front, pair, sh } from "./first-site.ts";
import { buildPackage, installController, runOn } from "./installed.ts";
import { command } from "./manual.ts";
import { standIns } from "./stand-ins.ts";
import {
  bootOnly,
  expectSuccess,
  reboot,
  runInTerminal,
  setUpWebServer,
  startMachines,
  waitUntilOnline,
} from "./steps.ts";

const variant = process.env["BULKHEAD_SUITE"] ?? "";
const standIn = standIns.get(variant);
const [spare, database] = ["web-3", "10.77.0.51"];
let machines: Background | undefined;
let [file, install] = ["", ""];

async function becomeStandIns({ setUp, setUpDatabase }: NonNullable<typeof standIn>): Promise<void> {
  const leases =
    "--dhcp-range=10.77.0.0,static,2m --dhcp-host=web-2,10.77.0.2 --dhcp-host=db-2,10.77.0.12 --dhcp-option=3";
  await sh(
    "client",
    `systemctl stop firewalld NetworkManager || true; systemd-run dnsmasq -k --port=0 --interface=eth0 ${leases}`,
  );
  await Promise.all(
    all.map(async (node) => {
      const address = (await sh(node, "ip -4 -o address show eth0 | awk '{ print $4 }'")).trim();
      await runOn(node, `set -e; address=${node.endsWith("-2") ? "" : address}\n${setUp}`);
      if (setUpDatabase && pair.includes(node)) await runOn(node, `set -e\n${setUpDatabase}`);
      await until("the address", () => sh(node, `ip address show eth0 | grep ${address}`));
    }),
  );
}

const tokenIn = (output: string, role: string) => new RegExp(`bh1\\S+${role}`).exec(output)?.[0] ?? "";
const init = (...answers: string[]) =>
  inNode(controller, command(/^bulkhead init/).split(" "), `${answers.join("\n")}\n`);

async function expectHealthy(): Promise<void> {
  await waitUntilOnline(all);
  await waitForHealthyPair();
  await until("both hosts to serve", () => servedBy(front));
  await asClient("INSERT INTO orders DEFAULT VALUES");
}

/** Resolves with the longest time without a connection to either service, in ms. */
async function gapDuring(title: string, work: () => Promise<unknown>): Promise<number> {
  const watching = inClient<number[]>("gaps.mjs", "/tmp/stop", `${vip}:80`, `${database}:5432`);
  await until("the client", () => sh("client", "ls /tmp/stop.running"));
  try {
    await work();
  } finally {
    await sh("client", "touch /tmp/stop");
  }
  const gaps = await watching;
  console.log(`${title}: website ${gaps[0]} ms, database ${gaps[1]} ms`);
  return Math.max(...gaps);
}

beforeAll(async () => {
  const [system, built] = await Promise.all([bareSystem(variant), buildPackage()]);
  file = built;
  machines = startMachines("--system", system);
  await bootOnly(machines, [...all, spare]);
  installed.node = controller;
  await Promise.all([
    ...front.map(setUpWebServer),
    sh("client", "apt-get install --no-install-recommends postgresql-client"),
  ]);
  if (standIn) await becomeStandIns(standIn);
});
beforeEach(keepJournalsOnFailure);
afterAll(() => machines?.stop());

it(`the manual's commands make a protected site on ${variant}`, async () => {
  const start = performance.now();
  const log = (step: string) =>
    console.log(`${step} after ${Math.round((performance.now() - start) / 1000)} s`);
  await installController(controller, file);
  const tokens = await runOn(controller, command(/nodes token --role/));
  [install = ""] = /curl .*$/m.exec(tokens) ?? [];
  if (variant === "like-ubuntu") {
    // Debian's sudo-rs is older than Ubuntu's, and gives a piped script no terminal at all.
    expect(await runInTerminal(controller, install)).toMatchObject({
      code: 1,
      stdout: expect.stringContaining("in a root shell"),
    });
    install = `sudo sh -c "${install.replace("sudo ", "")}"`;
  }
  const enroll = async (node: string, role: string) => {
    const screen = await expectSuccess(runInTerminal(node, install, `${tokenIn(tokens, role)}\ny`));
    expect(screen).not.toContain("bh1.");
    expect(await sh(node, "pgrep -l 'corosync|pacemaker' || true")).toBe("");
  };
  log("The controller is installed");
  await enroll(controller, "witness");
  await Promise.all([
    ...front.map((node) => enroll(node, "front")),
    ...pair.map((node) => enroll(node, "postgresql")),
  ]);
  for (const node of pair) expect(await sh(node, "pgrep -l postgres || true")).toBe("");
  log("The machines are enrolled");
  const answers = ["", "", vip, "", "", "", "", database, "", "yes"];
  const line = `${command(/^bulkhead init/)}${standIn ? " --no-backup" : ""}`;
  console.log(await runOn(controller, `printf '%s\\n' '${answers.join("' '")}' | ${line} 2>&1`));
  await waitForHealthyPair();
  log("The site is protected");
  await createDatabase(await until("a primary", owner));
  await asClient("CREATE TABLE orders (id serial)");
  await expectHealthy();
  for (const node of all) await sh(node, "bulkhead-agent firewall");
  for (const node of pair) expect(await sh(node, "systemctl show -P OOMPolicy pacemaker")).toBe("continue\n");
});

if (!standIn)
  it("the remaining steps make the doctor green", async () => {
    const uri = (await runOn(controller, `${command(/ database create /)} 2>/dev/null`)).trim();
    await trustDatabases("web-1");
    expect(await sh("client", `psql -At '${uri}'`, "SELECT current_database()")).toBe("shop\n");
    expect(await sh("client", `psql -At '${uri}'`, "SHOW data_checksums")).toBe("on\n");
    expect(await runOn(controller, command(/^bulkhead show /)), "after init").toContain(
      "Restore test: passed",
    );
    await runOn(controller, command(/ database backup /));
    await runOn(controller, command(/ alerts add webhook /).replace(/https:\S+/, "http://127.0.0.1:9/"));
    expect(await runOn(controller, command(/^bulkhead show /))).toContain("Restore test: passed");
    expect(await runOn(controller, command(/^bulkhead logs /))).toContain("database system is ready");
    await startWebhook();
    await protectController();
    console.log(await runOn(controller, command(/^bulkhead doctor/)));
    await expectHealthy();
  });

// The stand-ins would only repeat these.
if (!standIn)
  describe("bad input", () => {
    it.each([
      [
        "a taken address",
        ["1", "web-1, WEB-2", "10.77.0.201"],
        /10.77.0.201 is taken: the device [\da-f:]{17} answers/,
      ],
      ["another subnet", ["1", "web-1 web-2", "192.0.2.7"], /web-1 is in another subnet/],
      ["a machine of the other tier", ["1", "db-1"], /db-1 .* cannot be in both tiers/],
    ])("init names %s", async (_, answers, cause) => {
      expect(await init(...answers)).toMatchObject({ code: 1, stderr: expect.stringMatching(cause) });
    });

    it("a role of the other tier changes nothing", async () => {
      const { code, stderr } = await inNode("web-1", ["bulkhead-agent", "prepare", "postgresql", "--yes"]);
      expect([code, stderr]).toEqual([1, expect.stringContaining("is a front-tier host")]);
      await sh("web-1", "! test -e /usr/sbin/corosync");
    });

    it("an install that is declined, and then killed, is completed with the same token", async () => {
      const token = tokenIn(await runOn(controller, "bulkhead nodes token --role postgresql"), "postgresql");
      expect(await runInTerminal(spare, install, `${token}\nn`)).toMatchObject({
        code: 1,
        stdout: expect.stringContaining("Nothing was changed"),
      });
      const unattended = `${install.replace("sudo", "BULKHEAD_TOKEN_FILE=/run/token")} -s -- --yes`;
      await sh(spare, `cat >/run/token; systemd-run --unit=install sh -c '${unattended}'`, token);
      await until("dpkg to unpack", () => sh(spare, "ls /usr/sbin/corosync"), 120_000);
      await sh(spare, "systemctl kill --signal=KILL install");
      expect(await sh(spare, "dpkg --audit || true")).not.toBe("");
      await sh(spare, "systemctl stop nginx; /usr/sbin/policy-rc.d nginx start");
      await runOn(spare, unattended);
      await waitUntilOnline([spare]);
      expect(
        await sh(
          spare,
          "dpkg --audit; ls /usr/sbin | grep policy-rc || pgrep -l 'postgres|corosync' || true",
        ),
      ).toBe("");
      expect(await sh(spare, "grep -c '^host.*samenet' /etc/postgresql/*/main/pg_hba.conf")).toBe("1\n");
    });
  });

describe.each(standIn ? ["1", "2"] : [])("while web-%s and its database node serve", (number) => {
  const [host, primary] = [`web-${number}`, `db-${number}`];
  const history = async () => [
    await owner(),
    (await pairView())?.groups.flatMap(({ resources }) => resources.map(({ failCount }) => failCount)),
    await sh(primary, "corosync-quorumtool | grep 'Ring ID'"),
  ];
  beforeAll(async () => {
    if ((await owner()) !== primary) await runOn(controller, "bulkhead move sql");
    await expectHealthy();
  });

  it.each(standIn?.chores ?? [])(
    "%s interrupts no service for over 2 s, and the pair loses no node",
    async (chore) => {
      const before = await history();
      const gapMs = await gapDuring(`${chore} on ${host} and ${primary}`, async () => {
        await Promise.all([host, primary].map((node) => sh(node, chore)));
        // Longer than the token timeout.
        await pause(6_000);
      });
      expect(gapMs).toBeLessThan(2_000);
      await expectHealthy();
      expect(await history()).toEqual(before);
    },
  );

  it("a reboot interrupts no service for over 2 s", async () => {
    expect(
      await gapDuring(`reboot of ${host} and ${primary}`, () => Promise.all([host, primary].map(reboot))),
    ).toBeLessThan(2_000);
    await expectHealthy();
  });
});
