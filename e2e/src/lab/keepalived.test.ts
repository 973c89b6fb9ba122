/** Moving in from a real keepalived under traffic: import, switch, switch back, and switches that fail halfway. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { applyEdited, hosts, restoreLab, waitUntilOffline } from "../fleet.ts";
import { bulkhead, inClient, inNode, lab, outputOf, query, tiers, until, vip } from "../system.ts";

const [master, backup] = ["web-1", "web-2"];
const both = [master, backup];
const stopFile = "/tmp/stop-probing";

const checkFile = "/etc/keepalived/check.sh";

const config = (node: string, more = ""): string => `global_defs {
  script_user root
}
vrrp_script nginx {
  script "/usr/bin/killall -0 nginx"
  interval 1
}
vrrp_instance web {
  state BACKUP
  interface eth0
  virtual_router_id 77
  priority ${node === master ? 150 : 100}
  advert_int 1
  ${more}
  virtual_ipaddress {
    ${vip}/24
  }
  track_script {
    nginx
  }
}
`;

const sh = async (node: string, script: string): Promise<string> =>
  (await outputOf(node, ["sh", "-e"], script)).trim();
const onBoth = (script: string): Promise<string[]> => Promise.all(both.map((node) => sh(node, script)));
/** Whether keepalived runs and starts at boot, and the prefix length with which the node has the virtual IP. */
const sides = (): Promise<string[]> =>
  onBoth(
    `echo $(systemctl is-active keepalived) $(systemctl is-enabled keepalived) $(ip -o addr | grep -o '${vip}/[0-9]*' | cut -d/ -f2)`,
  );
const keepalivedServes = ["active enabled 24", "active enabled"];
const clusterServes = ["inactive disabled 32", "inactive disabled 32"];
const reach = (wanted: string[]): Promise<void> =>
  expect.poll(sides, { timeout: 120_000, interval: 500 }).toEqual(wanted);

async function runKeepalived(more = ""): Promise<void> {
  for (const node of both)
    await sh(
      node,
      `mkdir -p /etc/keepalived; cat >/etc/keepalived/keepalived.conf <<'END'\n${config(node, more)}END\nsystemctl enable keepalived; systemctl restart keepalived`,
    );
  await reach(keepalivedServes);
}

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
    await reach(node === master ? ["active enabled 24", expect.any(String)] : keepalivedServes);
  }
}

/** Waits until both agents are connected, and the controller knows what keepalived does. */
async function untilReported(roles: string[]): Promise<void> {
  type Cluster = { keepalived?: { role: string; isSwitching: boolean }[]; hosts: { isFresh: boolean }[] };
  const reported = async () => {
    const [cluster] = (await query<{ wlbs: Cluster[] }>("fleet.snapshot")).wlbs;
    return (
      cluster?.hosts.every(({ isFresh }) => isFresh) &&
      cluster.keepalived?.map(({ role, isSwitching }) => (isSwitching ? "switching" : role))
    );
  };
  await expect.poll(reported, { timeout: 120_000, interval: 500 }).toEqual(roles);
}

/** Runs `change` while a client connects every 25 ms. Returns the longest time from a request to the next successful one. */
async function longestWaitMs(what: string, change: () => Promise<void>): Promise<number> {
  type Probe = { at: number; doneAt: number; status: number | null };
  const probing = inClient<Probe[]>("probe.mjs", "/whoami", stopFile, "25", "5000");
  await until(
    "the client to start",
    async () => (await inNode("client", ["test", "-e", `${stopFile}.running`])).code === 0 || null,
  );
  try {
    await change();
    await pause(2_000);
  } finally {
    await sh("client", `touch ${stopFile}`);
  }
  const probes = await probing;
  const good = probes.filter(({ status }) => status === 200);
  const waits = probes.map(
    ({ at }) => Math.min(...good.filter((later) => later.at >= at).map(({ doneAt }) => doneAt)) - at,
  );
  const slowest = Math.max(...good.map(({ at, doneAt }) => doneAt - at));
  const longest = Math.max(...waits);
  console.log(
    `${what}: ${probes.length} requests, ${probes.length - good.length} failed, slowest ${slowest} ms, longest wait ${longest} ms`,
  );
  return longest;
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
  const there = await longestWaitMs(`switch, ${what}`, () =>
    expectCommand(0, /web now has/, "wlbs", "switch", "web", "--yes"),
  );
  expect(await sides()).toEqual(clusterServes);
  await untilReported(["replaced", "replaced"]);
  const back = await longestWaitMs(`switch back, ${what}`, () =>
    expectCommand(0, /keepalived now has/, "wlbs", "switch-back", "web", "--yes"),
  );
  await reach(keepalivedServes);
  expect.soft(there).toBeLessThan(1_000);
  expect.soft(back).toBeLessThan(1_000);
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
    let fleetFile = "";
    let directory = "";
    beforeAll(async () => {
      fleetFile = (await query<{ yaml: string }>("intent.current")).yaml;
      directory = await mkdtemp(join(tmpdir(), "bulkhead-keepalived-"));
      expect(await applyEdited((yaml) => yaml.replace(/^wlbs:\n(?: .*\n|\n)*/m, ""))).toMatchObject({
        state: "done",
      });
    }, 400_000);
    afterAll(async () => {
      await bulkhead("wlbs", "stop", "web", "--yes");
      await onBoth(
        "ip link set mgmt0 up; systemctl disable --now keepalived; rm -f /etc/keepalived/keepalived.conf /etc/keepalived/check.sh; systemctl start nginx",
      );
      await rm(directory, { recursive: true });
      await applyEdited(() => fleetFile);
      await restoreLab();
    }, 400_000);

    it("is imported, and keeps serving after the deployment", async () => {
      await runKeepalived();
      const file = join(directory, "fleet.yaml");
      for (const node of both) await writeFile(join(directory, node), config(node));
      const files = both.map((node) => `${node}=${join(directory, node)}`);
      await expectCommand(
        0,
        /wlbs switch web/,
        "import",
        "keepalived",
        ...files,
        "--name",
        "web",
        "-o",
        file,
      );
      const planned = async () => (await bulkhead("plan", "-f", file, "--only", "web")).stdout;
      await expect
        .poll(planned, { timeout: 60_000, interval: 1_000 })
        .toContain("on web-1 (master) and web-2 (backup)");
      await expectCommand(0, /./, "apply", "-f", file, "--only", "web", "--yes");
      await untilReported(["master", "backup"]);
      expect((await hosts()).map(({ status }) => status?.state)).toEqual(["stopped", "stopped"]);
      await expectCommand(1, /bulkhead wlbs switch web/, "wlbs", "start", "web");
      expect(await sides()).toEqual(keepalivedServes);
    });

    it("hands over and takes back in less than a second", () => switchAndBack("own MAC"));

    it("does so with a virtual MAC too", async () => {
      await runKeepalived("use_vmac");
      await switchAndBack("virtual MAC");
    });

    it("keeps its clients if the cluster does not serve", async () => {
      await runKeepalived();
      await sh(backup, "systemctl stop nginx");
      await untilReported(["master", "backup"]);
      const waitMs = await longestWaitMs("undone", () =>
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
      expect(waitMs).toBeLessThan(1_000);
    });

    it("regains the address if an agent is killed halfway", () =>
      failHalfway(() =>
        lab({ verb: "kill-process", node: backup, name: "bulkhead-agent", signal: "SIGKILL" }),
      ));

    it("regains the address if the controller is cut off halfway", async () => {
      await failHalfway(() => onBoth("ip link set mgmt0 down"));
      await onBoth("ip link set mgmt0 up");
    });

    it("stays stopped after a reboot", async () => {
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

    /** Imports and deploys the files that keepalived is running with. */
    async function importAgain(): Promise<void> {
      for (const node of both)
        await writeFile(join(directory, node), await sh(node, "cat /etc/keepalived/keepalived.conf"));
      const files = both.map((node) => `${node}=${join(directory, node)}`);
      const file = join(directory, "fleet.yaml");
      await rm(file, { force: true });
      await expectCommand(0, /./, "import", "keepalived", ...files, "--name", "web", "-o", file);
      await expectCommand(0, /./, "apply", "-f", file, "--only", "web", "--yes");
    }

    it("keeps the master, its job and its privileged check with nopreempt", async () => {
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
      await importAgain();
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
      expect(await applyEdited((yaml) => yaml.replace(/^wlbs:\n(?: .*\n|\n)*/m, ""))).toMatchObject({
        state: "done",
      });
      await onBoth("systemctl start nginx");
      const other = (node: string): string =>
        `vrrp_instance other {\ninterface eth0\nvirtual_router_id 78\npriority ${node === master ? 100 : 150}\nvirtual_ipaddress {\n${second}/24\n}\n}\n`;
      await restartInOrder((node) => config(node, "nopreempt") + other(node));
      await expect.poll(() => answerTo("client", second), { timeout: 60_000 }).toBe(backup);
      await onBoth("sed -i 's/^virtual_router_id 78/&\\nnopreempt/' /etc/keepalived/keepalived.conf");
      await importAgain();
      await untilReported(["master", "master"]);
      await expectCommand(0, /rule other back to web-2.*web now has/s, "wlbs", "switch", "web", "--yes");
      expect([await answerTo("client"), await answerTo("client", second)]).toEqual(both);
    });
  },
);
