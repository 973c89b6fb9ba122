/** Moving in from a real keepalived under traffic: import, switch, switch back, and switches that fail halfway. */
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hosts, waitUntilOffline } from "../fleet.ts";
import {
  backup,
  both,
  clusterServes,
  config,
  importAndDeploy,
  keepalivedServes,
  master,
  onBoth,
  reach,
  removeCluster,
  runKeepalived,
  sh,
  sides,
  underTraffic,
  untilReported,
} from "../keepalived/steps.ts";
import { bulkhead, inClient, lab, tiers, until, vip } from "../system.ts";

const checkFile = "/etc/keepalived/check.sh";

const answerTo = (node: string, address = vip): Promise<string> =>
  sh(node, `curl -s -m 5 http://${address}/whoami || true`);

/** With nopreempt, the keepalived that starts first stays master. */
async function restartInOrder(configOf: (node: string) => string): Promise<void> {
  await onBoth("systemctl stop keepalived");
  for (const node of both) {
    await sh(
      node,
      `cat >/etc/keepalived/keepalived.conf <<'END'\n${configOf(node)}END\nsystemctl enable --now keepalived`,
    );
    await reach(node === master ? ["active enabled 24"] : keepalivedServes);
  }
}

/** No request fails, except that the way back closes open connections. `npm run bench:keepalived` judges the wait. */
async function expectServed(what: string, change: () => Promise<void>, brokenShareMax = 0): Promise<void> {
  const record = await underTraffic(change);
  console.log(what, record);
  expect(record.errors, what).toEqual([]);
  expect(record.brokenShare, what).toBeLessThanOrEqual(brokenShareMax);
  expect(record.longestWaitMs, "the last request is served").not.toBe(Number.POSITIVE_INFINITY);
}

/** Streams that are open before `change` still get their data after it. */
async function expectKept(change: () => Promise<void>): Promise<void> {
  await sh("client", "rm -f /tmp/held");
  const holding = inClient<{ broken: boolean; lastAt: number }[]>(
    "hold.mjs",
    "40",
    "/tmp/stop-hold",
    "/tmp/held",
  );
  let changedAt = 0;
  try {
    await until("the connections to open", () => sh("client", "ls /tmp/held"));
    await change();
    changedAt = Date.now();
    await pause(2_000);
  } finally {
    await sh("client", "touch /tmp/stop-hold");
  }
  expect((await holding).filter(({ broken, lastAt }) => broken || lastAt < changedAt)).toEqual([]);
}

async function expectCommand(code: number, text: RegExp, ...args: string[]): Promise<void> {
  const result = await bulkhead(...args);
  console.log(result.stdout + result.stderr);
  expect({ code: result.code, text: result.stdout + result.stderr }).toEqual({
    code,
    text: expect.stringMatching(text),
  });
}

async function switchAndBack(what: string): Promise<void> {
  await untilReported(["master", "backup"]);
  await expectKept(() =>
    expectServed(`switch, ${what}`, () => expectCommand(0, /web now has/, "wlbs", "switch", "web", "--yes")),
  );
  expect(await sides()).toEqual(clusterServes);
  await untilReported(["replaced", "replaced"]);
  await expectServed(
    `switch back, ${what}`,
    () => expectCommand(0, /keepalived now has/, "wlbs", "switch-back", "web", "--yes"),
    0.02,
  );
  await reach(keepalivedServes);
}

/** Starts a switch, and causes a fault once the master's keepalived has stopped. */
async function failHalfway(fault: () => Promise<unknown>): Promise<void> {
  await untilReported(["master", "backup"]);
  const switching = bulkhead("wlbs", "switch", "web", "--yes");
  await sh(
    master,
    "for i in $(seq 500); do systemctl is-active -q keepalived || exit 0; sleep 0.1; done; exit 1",
  );
  await fault();
  await reach(keepalivedServes);
  expect((await switching).code).toBe(1);
  await expect
    .poll(() => sh("client", `curl -s -m 2 http://${vip}/whoami || true`), { timeout: 20_000 })
    .toBe(master);
}

// Without root the lab has no systemd.
describe.skipIf(!tiers.includes("front") || process.getuid?.() !== 0)(
  "keepalived",
  { timeout: 400_000 },
  () => {
    beforeAll(removeCluster);
    // The next reset stops keepalived, and restores the lab's cluster.
    afterAll(async () => {
      await bulkhead("wlbs", "stop", "web", "--yes");
    });

    it("is imported, and keeps serving after the deployment", async () => {
      await runKeepalived();
      const output = await importAndDeploy((file) =>
        expect
          .poll(async () => (await bulkhead("plan", "-f", file, "--only", "web")).stdout, {
            timeout: 60_000,
            interval: 1_000,
          })
          .toContain("on web-1 (master) and web-2 (backup)"),
      );
      expect(output).toContain("wlbs switch web");
      await untilReported(["master", "backup"]);
      expect((await hosts()).map(({ status }) => status?.state)).toEqual(["stopped", "stopped"]);
      await expectCommand(1, /bulkhead wlbs switch web/, "wlbs", "start", "web");
      expect(await sides()).toEqual(keepalivedServes);
    });

    it("hands over and takes back while clients are served", () => switchAndBack("own MAC"));

    it("does so with a virtual MAC too", { tags: "long" }, async () => {
      await runKeepalived("use_vmac");
      await switchAndBack("virtual MAC");
    });

    it("keeps its clients if the cluster does not serve", { tags: "long" }, async () => {
      await runKeepalived();
      await sh(backup, "systemctl stop nginx");
      await untilReported(["master", "backup"]);
      await expectServed("undone", () =>
        expectCommand(
          1,
          /undone\. keepalived keeps .* web-2 would not serve/,
          "wlbs",
          "switch",
          "web",
          "--yes",
        ),
      );
      await sh(backup, "systemctl start nginx");
      await reach(keepalivedServes);
    });

    it("regains the address if an agent is killed halfway", { tags: "long" }, () =>
      failHalfway(() =>
        lab({ verb: "kill-process", node: backup, name: "bulkhead-agent", signal: "SIGKILL" }),
      ),
    );

    it("regains the address if the controller is cut off halfway", { tags: "long" }, async () => {
      await failHalfway(() => onBoth("ip link set mgmt0 down"));
      await onBoth("ip link set mgmt0 up");
    });

    it("stays stopped after a reboot", { tags: "long" }, async () => {
      await untilReported(["master", "backup"]);
      await expectCommand(0, /web now has/, "wlbs", "switch", "web", "--yes");
      await lab({ verb: "kill", node: master });
      // The node boots in two seconds, so its last reports would pass for those after the reboot.
      await waitUntilOffline(master);
      await lab({ verb: "heal", node: master });
      await reach(clusterServes);
      await untilReported(["replaced", "replaced"]);
      await expect
        .poll(async () => (await hosts()).map(({ status }) => status?.state), { timeout: 60_000 })
        .toEqual(["converged", "converged"]);
      await expectCommand(0, /keepalived now has/, "wlbs", "switch-back", "web", "--yes");
      await reach(keepalivedServes);
    });

    it("keeps the master, its job and its privileged check with nopreempt", { tags: "long" }, async () => {
      // A raw socket, as ping needs one, and a file that the agent's sandbox cannot write.
      const check = `#!/bin/sh -e\nperl -e 'socket(S, 2, 3, 1) or die'\ndate >/run/checked\ntest ! -e /run/give-up || systemctl stop keepalived\npidof nginx`;
      const scripts =
        'notify_master "/usr/bin/touch /run/job /run/was-master"\nnotify_fault "/usr/bin/rm -f /run/job"\nnotify_stop "/usr/bin/rm -f /run/job"';
      await onBoth(`cat >${checkFile} <<'END'\n${check}\nEND\nchmod 755 ${checkFile}`);
      await restartInOrder((node) =>
        config(node, `nopreempt\n${scripts}`)
          .replace("/usr/bin/killall -0 nginx", checkFile)
          .replace("interval 1", "interval 3"),
      );
      await importAndDeploy();
      await untilReported(["master", "backup"]);
      await expectCommand(
        0,
        /Line 4 of \S+check.sh stops or starts keepalived.*web now has/s,
        "wlbs",
        "switch",
        "web",
        "--yes",
      );
      expect([await answerTo("client"), await answerTo(backup)]).toEqual([master, master]);
      const have = (file: string): Promise<string[]> => onBoth(`test -e ${file} && echo yes || echo no`);
      expect([await have("/run/job"), await have("/run/was-master")]).toEqual([
        ["yes", "no"],
        ["yes", "no"],
      ]);
      await sh(master, "systemctl stop nginx");
      await expect.poll(() => have("/run/job"), { timeout: 60_000, interval: 500 }).toEqual(["no", "yes"]);
      expect([await answerTo("client"), await answerTo(master)]).toEqual([backup, backup]);
    });

    it("leaves each address with its master if there are two", { tags: "long" }, async () => {
      const second = vip.replace(/\d+$/, "101");
      await removeCluster();
      await onBoth("systemctl start nginx");
      const other = (node: string): string =>
        `vrrp_instance other {\ninterface eth0\nvirtual_router_id 78\npriority ${node === master ? 100 : 150}\nvirtual_ipaddress {\n${second}/24\n}\n}\n`;
      await restartInOrder((node) => config(node, "nopreempt") + other(node));
      await expect.poll(() => answerTo("client", second), { timeout: 60_000 }).toBe(backup);
      await onBoth("sed -i 's/^virtual_router_id 78/&\\nnopreempt/' /etc/keepalived/keepalived.conf");
      await importAndDeploy();
      await untilReported(["master", "master"]);
      await expectCommand(0, /web\/other back to web-2.*web now has/s, "wlbs", "switch", "web", "--yes");
      expect([await answerTo("client"), await answerTo("client", second)]).toEqual(both);
    });
  },
);
