/** Boots real lab nodes without a controller or agents, and tests their faults and the lab's cleanup. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { requestLab } from "./client.ts";
import type { LabRequest } from "./control.ts";
import { type Preflight, preflight } from "./preflight.ts";
import { until } from "./until.ts";

const possible: Preflight = await preflight();
const main = fileURLToPath(new URL("./main.ts", import.meta.url));

interface Lab {
  process: ChildProcess;
  data: string;
}

async function startLab(data: string): Promise<Lab> {
  const argv = [main, "up", "--data", data, "--pairs", "one", "--no-fleet", "--lifeline"];
  const child = spawn(process.execPath, argv, { stdio: ["pipe", "pipe", "inherit"] });
  for await (const line of createInterface({ input: child.stdout })) {
    if (line.startsWith('{"ready"')) return { process: child, data };
  }
  throw new Error("The lab exited during startup.");
}

/** The processes, loop devices, mounts and cgroups that belong to a lab. */
function leftovers({ process: { pid }, data }: Lab): string[] {
  const list = (file: string, ...argv: string[]) =>
    execFileSync(file, argv, { encoding: "utf8" }).split("\n");
  const loops = possible.root ? list("losetup", "--all") : [];
  const mounts = readFileSync("/proc/self/mountinfo", "utf8").split("\n");
  const group = `bulkhead-lab-${pid}`;
  const groups = possible.root ? list("find", "/sys/fs/cgroup", "-name", group) : [];
  const all = [...list("ps", "-eo", "args"), ...loops, ...mounts, ...groups];
  return all.filter((line) => (line.includes(data) || line.endsWith(group)) && !line.startsWith("ps "));
}

/** The PID of the helper process that removes the lab's cgroup. */
function removerOf({ process: { pid } }: Lab): number {
  return Number(execFileSync("pgrep", ["-f", `control-group.sh bulkhead-lab-${pid}`], { encoding: "utf8" }));
}

async function expectNoLeftovers(lab: Lab): Promise<void> {
  const nothing = () => (leftovers(lab).length === 0 ? true : null);
  await until("the lab to leave nothing", nothing, { timeoutMs: 120_000 });
}

describe.skipIf(!possible.possible)(
  `a lab of namespaces${possible.why ? ` (skipped: ${possible.why})` : ""}`,
  () => {
    const data = mkdtempSync(join(tmpdir(), "bulkhead-lab-"));
    let lab: Lab | null = null;

    beforeAll(async () => {
      lab = await startLab(data);
    }, 240_000);
    afterAll(async () => {
      lab?.process.stdin?.end();
      if (lab !== null) await expectNoLeftovers(lab);
      rmSync(data, { recursive: true, force: true });
    }, 240_000);

    const ask = async (request: LabRequest) => {
      const answer = await requestLab(data, request);
      if (!answer.ok) throw new Error(answer.error);
      return answer as Record<string, unknown>;
    };
    const inNode = async (node: string, ...argv: string[]) => {
      const { code, stdout } = await ask({ verb: "exec", node, argv });
      return { code: Number(code), stdout: String(stdout).trim() };
    };
    const reaches = async (address: string) => {
      const probe = ["curl", "-s", "-m", "1", `http://${address}/whoami`];
      return (await inNode("client", ...probe)).stdout;
    };

    it("gives each node its own host name, machine ID and web server", async () => {
      await until("web-1 to serve", async () => ((await reaches("10.77.0.1")) === "web-1" ? true : null), {
        timeoutMs: 10_000,
      });
      const ids = await Promise.all(
        ["web-1", "web-2", "web-3"].map((node) => inNode(node, "cat", "/etc/machine-id")),
      );
      expect(new Set(ids.map(({ stdout }) => stdout)).size).toBe(3);
      expect((await inNode("web-2", "hostname")).stdout).toBe("web-2");
    });

    it.skipIf(!possible.systemd)("boots each node with systemd, without failed units", async () => {
      for (const node of ["web-1", "client"]) {
        expect((await inNode(node, "cat", "/proc/1/comm")).stdout).toBe("systemd");
        expect((await inNode(node, "systemctl", "is-system-running", "--wait")).stdout).toBe("running");
      }
    });

    it.skipIf(!possible.systemd)("unmounts a disk for sandboxed services too", async () => {
      const seen =
        "nsenter -t $(systemctl show -P MainPID systemd-logind) -m grep -c /srv/gone /proc/self/mountinfo";
      const change = "mkdir -p /srv/gone; mount -t tmpfs gone /srv/gone; systemctl restart systemd-logind";
      const { stdout } = await inNode("web-1", "sh", "-c", `${change}; ${seen}; umount /srv/gone; ${seen}`);
      expect(stdout).toBe("1\n0");
    });

    it.skipIf(!possible.systemd)("lets a node reboot, even while a command is running on it", async () => {
      const boot = async () => (await inNode("web-1", "cat", "/proc/sys/kernel/random/boot_id")).stdout;
      const before = await boot();
      const ended = inNode("web-1", "sleep", "50").then(({ code }) => code);
      await inNode("web-1", "systemctl", "reboot");
      const another = () =>
        boot().then(
          (now) => (now === "" || now === before ? null : true),
          () => null,
        );
      await until("web-1 to be back", another, { timeoutMs: 30_000 });
      expect(await ended).not.toBe(0);
      await until("web-1 to serve", async () => ((await reaches("10.77.0.1")) === "web-1" ? true : null), {
        timeoutMs: 30_000,
      });
    });

    it("keeps the controller's data out of the nodes", async () => {
      expect((await inNode("web-1", "ls", data)).stdout).toBe("");
    });

    it("supports systemctl, and restarts a killed service", async () => {
      expect((await inNode("web-3", "systemctl", "is-enabled", "shop")).stdout).toBe("enabled");
      expect((await inNode("web-3", "systemctl", "is-enabled", "corosync")).stdout).not.toBe("enabled");
      await inNode("web-3", "systemctl", "stop", "nginx");
      expect((await inNode("web-3", "systemctl", "is-active", "nginx")).stdout).toBe("inactive");
      expect(await reaches("10.77.0.3")).toBe("");
      await inNode("web-3", "systemctl", "start", "nginx");
      await inNode("web-3", "sh", "-c", "kill -9 $(cat /run/nginx.pid); pkill -9 nginx");
      await until(
        "nginx to be restarted",
        async () => ((await reaches("10.77.0.3")) === "web-3" ? true : null),
        { timeoutMs: 10_000 },
      );
    });

    it.each(["freeze", "cut", "kill"] as const)("%s makes a host unreachable until heal", async (verb) => {
      await ask({ verb, node: "web-2" });
      expect(await reaches("10.77.0.2")).toBe("");
      await ask({ verb: "heal", node: "web-2" });
      await until(
        `web-2 after ${verb}`,
        async () => ((await reaches("10.77.0.2")) === "web-2" ? true : null),
        { timeoutMs: 10_000 },
      );
    });

    it("keeps a node's disk across a power cut", async () => {
      await inNode("web-2", "sh", "-c", "mkdir -p /var/lib/kept && echo yes > /var/lib/kept/it");
      await ask({ verb: "kill", node: "web-2" });
      await ask({ verb: "heal", node: "web-2" });
      expect((await inNode("web-2", "cat", "/var/lib/kept/it")).stdout).toBe("yes");
    });

    it("gives the controller's address a MAC that no node's power cut takes away", async () => {
      await inNode("client", "curl", "-s", "-m", "5", "http://10.77.9.1:7700/healthz");
      expect((await inNode("client", "ip", "neighbor", "show", "10.77.9.1")).stdout).toContain(
        "02:bb:0a:4d:09:01",
      );
    });

    it.skipIf(!possible.root)("supports renaming a directory of the base system", async () => {
      // Not `mv`, which falls back to copying if the rename fails.
      const rename = `require("fs").renameSync("/etc/nginx", "/etc/nginx.kept"); require("fs").renameSync("/etc/nginx.kept", "/etc/nginx")`;
      expect((await inNode("web-2", "/run/lab/node", "-e", rename)).code).toBe(0);
    });

    it.skipIf(!possible.tiers.includes("back"))("enables one of the distribution's units", async () => {
      const isEnabled = async () =>
        (await inNode("witness-1", "systemctl", "is-enabled", "corosync-qnetd")).stdout;
      expect(await isEnabled()).toBe("disabled");
      await inNode("witness-1", "systemctl", "enable", "corosync-qnetd");
      expect(await isEnabled()).toBe("enabled");
      await inNode("witness-1", "systemctl", "disable", "corosync-qnetd");
      expect(await isEnabled()).toBe("disabled");
    });

    it("kills a command that times out, and can still power off the node", async () => {
      const timedOut = await ask({ verb: "exec", node: "web-2", argv: ["sleep", "1000"], timeoutMs: 1000 });
      expect(timedOut["stderr"]).toContain("The command timed out after 1 s.");
      expect(timedOut["code"]).not.toBe(0);
      // An orphaned process must not keep the namespace from exiting.
      await inNode("web-2", "sh", "-c", "setsid sleep 1000 > /dev/null 2>&1 &");
      await ask({ verb: "kill", node: "web-2" });
      await ask({ verb: "heal", node: "web-2" });
    });

    it("rejects an unknown node", async () => {
      await expect(ask({ verb: "kill", node: "web-9" })).rejects.toThrow("Unknown node 'web-9'");
    });

    it.skipIf(!possible.tiers.includes("back"))("unplugs only the specified cable", async () => {
      // Nothing listens on this port: a reachable machine refuses the connection (7), and an unreachable one times out (28).
      const isReachable = async (address: string) =>
        (await inNode("db-1", "curl", "-s", "-m", "1", `http://${address}:9`)).code === 7;
      await ask({ verb: "cut", node: "db-2", link: "hb0" });
      expect(await isReachable("10.78.0.12")).toBe(false);
      expect(await isReachable("10.77.0.12")).toBe(true);
      await ask({ verb: "cut", node: "db-2", link: "all" });
      expect(await isReachable("10.77.0.12")).toBe(false);
      await ask({ verb: "heal", node: "db-2" });
      expect([await isReachable("10.78.0.12"), await isReachable("10.77.0.12")]).toEqual([true, true]);
      await expect(ask({ verb: "cut", node: "web-1", link: "hb0" })).rejects.toThrow(
        "web-1 has no interface hb0",
      );
    });

    it("kills processes by name, and reports when there are none", async () => {
      await inNode("web-3", "systemctl", "is-active", "nginx");
      const { processes } = await ask({ verb: "kill-process", node: "web-3", name: "nginx" });
      expect(processes).toBeGreaterThan(1);
      await until(
        "nginx to be restarted",
        async () => ((await reaches("10.77.0.3")) === "web-3" ? true : null),
        { timeoutMs: 10_000 },
      );
      await expect(ask({ verb: "kill-process", node: "web-3", name: "nobody" })).rejects.toThrow(
        "No process named 'nobody' is running on web-3",
      );
    });

    it("refuses to fill a file system that takes its space from the host", async () => {
      // A small one, so that a broken guard does no harm.
      const mount = "mkdir -p /srv/small && mount -t tmpfs -o size=1m small /srv/small";
      expect((await inNode("web-3", "sh", "-c", mount)).code).toBe(0);
      await expect(ask({ verb: "fill", node: "web-3", path: "/srv/small" })).rejects.toThrow(
        /not on a lab disk.*Lab disks on this node: none/,
      );
      expect((await inNode("web-3", "ls", "-A", "/srv/small")).stdout).toBe("");
    });

    it.skipIf(!possible.tiers.includes("back"))(
      "fills a disk to the last block, and empties it",
      async () => {
        const device = "/dev/disk/by-id/bulkhead-lab-sql";
        expect((await inNode("db-1", "mount", "-t", "ext4", device, "/srv/sql")).code).toBe(0);
        const before = await inNode("db-1", "stat", "-f", "-c", "%f", "/srv/sql");
        await ask({ verb: "fill", node: "db-1", path: "/srv/sql/lost+found" });
        expect((await inNode("db-1", "sh", "-c", "echo more > /srv/sql/more")).code).not.toBe(0);
        await ask({ verb: "heal", node: "db-1" });
        expect((await inNode("db-1", "stat", "-f", "-c", "%f", "/srv/sql")).stdout).toBe(before.stdout);
        expect((await inNode("db-1", "umount", "/srv/sql")).code).toBe(0);
      },
    );

    it.skipIf(!possible.tiers.includes("back"))("loses only unflushed data in a power cut", async () => {
      const mount = "mount -t ext4 -o commit=300 /dev/disk/by-id/bulkhead-lab-sql /srv/sql";
      const write = "cd /srv/sql && echo 1 > kept && sync kept && echo 1 > lost";
      expect((await inNode("db-1", "sh", "-c", `${mount} && ${write}`)).code).toBe(0);
      await ask({ verb: "kill", node: "db-1" });
      const found = await inNode("db-2", "sh", "-c", `${mount} && cd /srv/sql && ls kept lost; rm -f kept`);
      expect(found.stdout).toBe("kept");
      expect((await inNode("db-2", "umount", "/srv/sql")).code).toBe(0);
      await ask({ verb: "heal", node: "db-1" });
    });

    it.skipIf(!possible.tiers.includes("back"))(
      "lets only one node of the pair mount the shared disk",
      async () => {
        const mount = "mount -t ext4 /dev/disk/by-id/bulkhead-lab-sql /srv/sql";
        expect((await inNode("db-1", "sh", "-c", mount)).code).toBe(0);
        const fence = (action: string) => `printf 'action=${action}\\nplug=db-1\\n' | fence_bulkhead_lab`;
        expect((await inNode("db-2", "sh", "-c", fence("status"))).code).toBe(0);
        expect((await inNode("db-2", "sh", "-c", fence("off"))).code).toBe(0);
        expect((await inNode("db-2", "sh", "-c", fence("status"))).code).toBe(2);
        expect((await inNode("db-2", "sh", "-c", fence("monitor"))).code).toBe(0);
        expect((await inNode("db-2", "sh", "-c", mount)).code).toBe(0);
        expect((await inNode("db-2", "sh", "-c", fence("on"))).code).toBe(0);
        // Multiple mount protection checks twice, several seconds apart, before the mount fails.
        expect((await inNode("db-1", "sh", "-c", mount)).code).not.toBe(0);
      },
      240_000,
    );

    it.skipIf(!possible.systemd)("restarts the cgroup removal helper if it is killed", async () => {
      if (lab === null) throw new Error("The lab is not running.");
      const first = removerOf(lab);
      process.kill(first, "SIGKILL");
      const another = () => (lab !== null && removerOf(lab) !== first ? true : null);
      await until("a new helper process", another, { timeoutMs: 5000 });
    });

    it("leaves nothing behind when its supervisor is killed", async () => {
      if (lab === null) throw new Error("The lab is not running.");
      lab.process.kill("SIGKILL");
      await expectNoLeftovers(lab);
    }, 240_000);

    it("starts again with the same disks", { timeout: 240_000 }, async () => {
      lab = await startLab(data);
      expect((await inNode("web-2", "cat", "/var/lib/kept/it")).stdout).toBe("yes");
    });
  },
);
