/** Patch runs with real apt upgrades and reboots, under real clients. Every update and reboot happens inside a lab node. */

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { cli } from "../cli.ts";
import {
  hosts,
  servedBy,
  snapshot,
  steadyTraffic,
  waitForHealthyPair,
  waitUntilQuiet,
  webHosts,
} from "../fleet.ts";
import { OwnSystem } from "../own-system.ts";
import { withoutSiteErrors } from "../planned/clients.ts";
import { inClient, inNode, mutate, query, until } from "../system.ts";
import { unblock, waitUntilChecked } from "../truth/path-faults.ts";
import { bootOf, publish, sh, traces, tracesOn } from "./steps.ts";

const machines = [...webHosts, "db-1", "db-2", "witness-1"];
const system = new OwnSystem();
const notifications: string[] = [];
const webhook = createServer((request, response) => {
  void text(request).then((body) => response.end(String(notifications.push(body))));
});
const slowly = { timeout: 180_000, interval: 500 };

interface Job {
  id: string;
  state: string;
  steps: { name: string; state: string; message: string | null; startedAt: number | null }[];
}

const updatesOf = async (name: string) =>
  (await query<{ usage: { updates: object } | null }[]>("nodes.usage", { name }))[0]?.usage?.updates;
const addScript = (node: string, name: string, body: string) =>
  sh(
    node,
    `install -D -m 755 /dev/null /etc/bulkhead/patch.d/${name}; cat > /etc/bulkhead/patch.d/${name}`,
    `#!/bin/sh\n${body}\n`,
  );
/** Replaces a library of nginx by renaming a new file over it, as dpkg does. */
const replaceLibrary = `file=$(grep -m1 -o '/.*/libssl[.]so.*' /proc/$(pgrep -o -x nginx)/maps); cp -p $file $file.new; mv $file.new $file`;
const lastJob = async () => (await query<Job[]>("jobs.list", { limit: 1 }))[0]!;
const hostStates = async () => (await hosts()).map(({ online, status }) => online && status?.state);
const problems = async () =>
  (await query<{ problems: { code: string }[] }>("fleet.snapshot")).problems.map(({ code }) => code);

async function startAgain(host: string): Promise<void> {
  await cli(0, "wlbs", "start", `web:${host}`);
  await until("all three hosts to serve", () => servedBy(webHosts));
  await expect.poll(problems, slowly).not.toContain("patch-halted");
}

/** Counts the results of new connections during `action`. A client program has a time limit, so rounds of them overlap. */
async function withClients(action: () => Promise<void>) {
  const front: Record<string, number> = {};
  const database = { attempts: 0, refused: 0, interrupted: 0, timedOut: 0, longestMs: 0 };
  const startRound = async (round: number) => {
    const [web, sql] = [`/tmp/stop-web-${round}`, `/tmp/stop-sql-${round}`];
    await sh("client", `rm -f ${web}* ${sql}*`);
    const results = Promise.all([
      inClient<Record<string, { result: string }[]>>("recorder.mjs", web, "http", "admin"),
      inClient<typeof database>("connect.mjs", sql, "5432", "10.77.0.50"),
    ]);
    await until("the clients to run", () => sh("client", `ls ${web}.running ${sql}.running`));
    return async () => {
      await sh("client", `touch ${web} ${sql}`);
      const [attempts, counts] = await results;
      for (const { result } of Object.values(attempts).flat()) front[result] = (front[result] ?? 0) + 1;
      for (const key of ["attempts", "refused", "interrupted", "timedOut"] as const)
        database[key] += counts[key];
      database.longestMs = Math.max(database.longestMs, counts.longestMs);
    };
  };
  let stop = await startRound(0);
  const finished = action().then(() => true);
  try {
    for (
      let round = 1;
      !(await Promise.race([finished, sleep(200_000, false, { ref: false })]));
      round += 1
    ) {
      const stopPrevious = stop;
      stop = await startRound(round);
      await stopPrevious();
    }
  } finally {
    await stop();
  }
  console.log(JSON.stringify({ front, database }));
  return { front, database };
}

describe("patching", () => {
  beforeAll(async () => {
    await system.start();
    await steadyTraffic("stop");
    for (const node of machines) {
      await publish(node, 1);
      await publish(node, 2);
    }
    // Only here, so that the run must download the lists on the other machines.
    await sh("web-1", "apt-get update");
    await waitForHealthyPair();
    await waitUntilQuiet();
    await once(webhook.listen(0, "127.0.0.1"), "listening");
    const to = `http://127.0.0.1:${(webhook.address() as AddressInfo).port}/`;
    await mutate("alerts.setContact", { name: "duty", kind: "webhook", least: "warn", settings: { to } });
  });
  afterAll(async () => {
    webhook.close();
    await system.stop();
  });

  it("upgrades and reboots all six machines with one command, although the controller is killed", async () => {
    const boots = await Promise.all(machines.map(bootOf));
    await expect.poll(() => updatesOf("web-1"), slowly).toMatchObject({ state: "counted", count: 2 });
    await sh("web-2", "touch /srv/hold-update");
    const { front, database } = await withClients(async () => {
      const interruption = async () => {
        await until("dpkg to run on web-2", () => sh("web-2", "cat /srv/updates"), 400_000);
        await system.killController();
        await sh("web-2", "systemctl restart bulkhead-agent; rm /srv/hold-update");
        await system.startController();
      };
      const [output] = await Promise.all([withoutSiteErrors(() => cli(0, "patch", "--yes")), interruption()]);
      expect(output).toContain("Patched 6 machines.");
    });
    expect(Object.keys(front)).toEqual(["served"]);
    expect(database).toMatchObject({ refused: 0, timedOut: 0 });
    expect(notifications).toEqual([]);
    for (const [index, node] of machines.entries()) {
      expect(await bootOf(node), node).not.toBe(boots[index]);
      expect(await tracesOn(node), node).toEqual(traces);
    }
    await expect.poll(() => updatesOf("web-1"), slowly).toMatchObject({ state: "counted", count: 0 });
    const { id } = await lastJob();
    expect(await cli(0, "jobs", "output", id, "web-2")).toContain("Setting up lab-question (2)");
  });

  it.each(["db-1", "witness-1"])(
    "lets the admin reboot %s during maintenance, without a notification",
    async (node) => {
      expect(await cli(0, "maintain", node, "--yes")).toContain("ready for your work");
      expect(await cli(1, "patch", "db-2", "--yes")).toContain(`db-2 must wait for ${node}`);
      const boot = await bootOf(node);
      await inNode(node, ["systemctl", "reboot"]).catch(() => {});
      await until(`${node} to reboot`, async () => (await bootOf(node)) !== boot || null, 180_000);
      expect(await cli(0, "maintain", node, "--done")).toContain("The maintenance is finished.");
      expect((await snapshot()).mscs[0]?.protection.isProtected).toBe(true);
      expect(notifications).toEqual([]);
    },
  );

  it("leaves stopped and suspended hosts as they were, and refuses the last host", async () => {
    await cli(0, "wlbs", "drainstop", "web:web-2", "--wait");
    await cli(0, "wlbs", "suspend", "web:web-3");
    await expect.poll(hostStates, slowly).toEqual(["converged", "stopped", "suspended"]);
    expect(await cli(1, "patch", "web", "--yes")).toContain("web-1 is the last serving host of web");
    await cli(0, "patch", "web-2", "web-3", "--no-update", "--reboot", "always", "--yes");
    expect(await hostStates()).toEqual(["converged", "stopped", "suspended"]);
    // As in a cluster of two, web-2 hears no other host while web-1 is patched.
    await cli(0, "wlbs", "start", "web:web-2");
    await until("two hosts to serve", () => servedBy(["web-1", "web-2"]));
    await cli(0, "patch", "web-1", "--no-update", "--reboot", "always", "--yes");
    await cli(0, "wlbs", "resume", "web:web-3");
    await startAgain("web-3");
    expect(notifications).toEqual([]);
  });

  it("halts at a package that insists on an answer, and shows its output as text", async () => {
    await publish("web-1", 3);
    const output = await cli(1, "patch", "web", "--yes");
    expect(output).toContain("apt-get exited with code 100. It seems to have asked a question");
    expect(output).toContain("<img src=x onerror=alert(1)> red \\u0008");
    expect(output).not.toContain("\u001b");
    expect(output).toContain("To continue after that, run bulkhead patch web-1 web-2 web-3");
    expect(await hostStates()).toEqual(["stopped", "converged", "converged"]);
    await expect.poll(() => notifications.join(), slowly).toContain("The patch run halted at web-1");
    await sh("web-1", "touch /srv/answered; dpkg --configure -a");
    await startAgain("web-1");
  });

  it("halts at an update that hangs, and leaves it to the admin to stop", async () => {
    await publish("web-3", 4);
    await sh("web-3", "touch /srv/hold-update; rm -f /srv/updates");
    const output = await cli(1, "patch", "web-3", "--update-timeout", "3s", "--yes");
    expect(output).toContain("still running after 3 s. It was not stopped");
    await until("dpkg to run on web-3", () => sh("web-3", "cat /srv/updates"), 180_000);
    expect(await cli(1, "patch", "web-3", "--yes")).toContain("An earlier update is still running");
    await sh("web-3", "systemctl kill bulkhead-patch");
    const left = () =>
      sh("web-3", "pgrep -l 'apt-get|dpkg|lab-settings' || systemctl is-active bulkhead-patch || true");
    await expect.poll(left, slowly).toBe("inactive");
    await sh(
      "web-3",
      "rm /srv/hold-update; DEBIAN_FRONTEND=noninteractive dpkg --force-confold --configure -a",
    );
    await cli(0, "patch", "web-3", "--dry-run");
    await startAgain("web-3");
  });

  it("waits for apt's lock, and names a server that still uses a replaced library", async () => {
    // An earlier update may have asked for a reboot, which would be named instead.
    await sh("web-3", `rm -f /run/reboot-required; ${replaceLibrary}`);
    // The other apt holds the lock until the update has run into it.
    const hold =
      "touch /srv/locked; until grep -qs ^Waiting /var/lib/bulkhead/patches/*.log; do sleep 0.2; done";
    await sh("web-3", `systemd-run --collect apt-get -o 'APT::Update::Pre-Invoke::=${hold}' update`);
    await until("the other apt to hold the lock", () => sh("web-3", "ls /srv/locked"));
    const output = await cli(0, "patch", "web-3", "--reboot", "never", "--yes");
    expect(output).toMatch(/A reboot is pending. Still running old code: .*nginx.service/);
    expect(output).toContain("Old code may still run on web-3.");
    expect(output).not.toContain("Patched");
    expect(await cli(0, "jobs", "output", (await lastJob()).id, "web-3")).toContain("Could not get lock");
  });

  it("reboots only while a process uses a replaced library", async () => {
    await sh("web-2", replaceLibrary);
    expect(await cli(0, "patch", "web-2", "--no-update", "--yes")).toMatch(/Rebooted[^]*Patched 1 machine/);
    expect(await cli(0, "patch", "web-2", "--no-update", "--yes")).toMatch(
      /No reboot was needed[^]*Patched 1 machine/,
    );
  });

  it("does not return a host whose server the update has broken", async () => {
    expect(await cli(1, "patch", "web-2", "--script", "break", "--yes")).toContain("break does not exist");
    await addScript("web-2", "break", "systemctl stop nginx");
    const output = await cli(1, "patch", "web-2", "--script", "break", "--health-timeout", "15s", "--yes");
    expect(output).toContain("web-2 is not healthy after 15 s. web-2 does not serve web/http");
    expect(await hostStates()).toEqual(["converged", "stopped", "converged"]);
    await sh("web-2", "systemctl start nginx");
    await startAgain("web-2");
  });

  it("harms only one host with an update that firewalls the port, and takes that host out", async () => {
    await waitUntilChecked("web/http");
    const rule = 'iifname != "lo" tcp dport 80 drop';
    const firewall = `nft 'add table inet fault; add chain inet fault input { type filter hook input priority 0; }; add rule inet fault input ${rule}'`;
    for (const node of webHosts) await addScript(node, "harden", firewall);
    const output = await cli(1, "patch", "web", "--script", "harden", "--reboot", "never", "--yes");
    expect(output).toMatch(/new clients fail, as seen from outside .web-1: 10.77.0.100:80/);
    expect((await lastJob()).steps.map(({ state }) => state)).toEqual(["failed", "pending", "pending"]);
    await until("the other hosts to serve", () => servedBy(["web-2", "web-3"]));
    const { front } = await withClients(() => sleep(2_000));
    expect(Object.keys(front)).toEqual(["served"]);
    await unblock(["web-1"]);
    await expect.poll(hostStates, slowly).toEqual(["stopped", "converged", "converged"]);
    await startAgain("web-1");
  });

  it("halts at a machine that does not come back", async () => {
    for (const node of webHosts) await addScript(node, "strand", "systemctl disable bulkhead-agent");
    const options = ["--script", "strand", "--reboot", "always", "--health-timeout", "60s", "--yes"];
    expect(await cli(1, "patch", "web", ...options)).toContain("web-1 did not come back within 60 s");
    expect((await lastJob()).steps.map(({ state }) => state)).toEqual(["failed", "pending", "pending"]);
    expect(await hostStates()).toEqual([false, "converged", "converged"]);
    expect(await problems()).toContain("patch-halted");
  });
});
