/** Two web hosts keep their uploads on a pair's NFS share, with the commands and files in docs/guides/uploads-nfs.md. */
import { createHash, randomBytes } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { shown } from "../coverage/judge.ts";
import { hosts as hostReports, waitForHealthyPair } from "../fleet.ts";
import type { Background } from "../machines/background.ts";
import { until, vip } from "../system.ts";
import { onlineOn, ownerOf, peerOf } from "./owners.ts";
import { blocksOf } from "./page-blocks.ts";
import { db1, db2, witness } from "./pair-setup.ts";
import { enroll, startEmptyController, withFleetFile } from "./steps.ts";
import { expectServing, visit } from "./visits.ts";
import { createDisk, slowMs, Vm } from "./vm.ts";

const web1 = new Vm("web-1", 1);
const web2 = new Vm("web-2", 2);
const hosts = [web1, web2];
const machines = [db1, db2, witness, ...hosts];
const uploads = "/var/lib/app/uploads";
const patience = { timeout: slowMs, interval: 2_000 };

const pageBlock = blocksOf("docs/guides/uploads-nfs.md");
const block = (text: string): string => pageBlock(text).replaceAll("10.77.0.53", "10.77.0.51");
/** The machines have no network, and their images have the packages. */
const commands = (text: string): string => block(text).replace(/^apt-get install \S+/m, "dpkg --status");

/** The timers allow for emulation. Without affinity, the test's one client reaches every host. */
const pairFile = `version: 1\n${block("type: nfsShare")}`
  .replace(/timing: .*/, "tokenMs: 20000")
  .replaceAll(/type: \w+,/g, "$& looksAliveS: 60,");
const siteFile = block("mount: { path")
  .replace(
    "    rules:",
    `    vips: [10.77.0.100/24]
    heartbeat: nlb
    hosts: { web-1: { id: 1, dedicatedIp: 10.77.0.1/24 }, web-2: { id: 2, dedicatedIp: 10.77.0.2/24 } }
    rules:`,
  )
  .replace(/( +)uses:/, "$1ports: 80\n$1protocol: tcp\n$1affinity: none\n$&")
  .replace("path: / ", "path: /, periodMs: 5000, timeoutMs: 5000 ")
  .replaceAll("Ms: 2000", "Ms: 20000");

/** nginx acknowledges a PUT after it has closed the file. */
const site = `server {
  listen 80;
  location / { return 200 $hostname; }
  location /uploads/ { root /var/lib/app; dav_methods PUT; }
}`;

async function createNode(vm: Vm): Promise<void> {
  createDisk(vm.name, 2 ** 27);
  await vm.create("pair", { disks: [vm.name], hasWatchdog: true });
  await vm.sh(commands("nfs-server"));
  await vm.write("/etc/drbd.d/uploads.res", block("resource uploads {"));
  await vm.sh(`${block("create-md")}\nsync`);
}

async function createHost(vm: Vm): Promise<void> {
  await vm.create("front");
  await vm.write("/etc/nginx/sites-enabled/default", site);
  // A request that waits for the share blocks its worker.
  await vm.sh(`sed -i 's/worker_processes auto/worker_processes 4/' /etc/nginx/nginx.conf
    mkdir -p ${uploads}; echo ${vm.name} > ${uploads}/old; chown -R www-data: ${uploads}; systemctl restart nginx`);
}

function request(host: string, name: string, body?: string): Promise<Response> {
  return fetch(`http://${host}/uploads/${name}`, {
    ...(body !== undefined && { method: "PUT", body }),
    headers: { connection: "close" },
    signal: AbortSignal.timeout(slowMs),
  });
}

async function expectProbeResult(vm: Vm, text: string): Promise<void> {
  const rules = async (): Promise<string> =>
    JSON.stringify((await hostReports()).find(({ node }) => node === vm.name)?.status?.rules);
  await expect.poll(rules, patience).toContain(`mount ${uploads} ${text}`);
}

describe("uploads on an NFS share", () => {
  let controller: Background;

  beforeAll(async () => {
    controller = await startEmptyController();
    await Promise.all([createNode(db1), createNode(db2), witness.create("witness")]);
    await db1.sh(block("mkfs.ext4"));
    await Promise.all(hosts.map(createHost));
    await Promise.all(machines.map(enroll));
  });
  afterAll(async () => {
    await Promise.all(machines.map((vm) => vm.switchPower("off")));
    await controller.stop();
  });

  it("serves the existing files and each new one from every host", async () => {
    await withFleetFile(pairFile, "apply", "--yes");
    await waitForHealthyPair(slowMs);
    const mount = [commands("chattr"), block("/etc/fstab"), block("mount-uploads")].join("\n");
    for (const vm of hosts) await vm.sh(`cd /\n${mount}\nsync`);
    await web1.sh(block("cp -a"));
    await withFleetFile(pairFile + siteFile, "apply", "--yes");
    await expectServing(web1, web2);
    expect(await (await request(web2.address, "old")).text()).toBe("web-1\n");
    expect((await request(web2.address, "new")).status).toBe(404);
    expect((await request(web1.address, "new", "content")).status).toBe(201);
    expect(await (await request(web2.address, "new")).text()).toBe("content");
  });

  it("gives no clients to a host without the mount, and stores nothing on that host", async () => {
    await web2.sh(`umount --lazy ${uploads}`);
    await expectProbeResult(web2, "is missing");
    await expectServing(web1);
    await expect(web2.sh(`touch ${uploads}/lost`)).rejects.toThrow("Operation not permitted");
    await web2.sh("systemctl start var-lib-app-uploads.mount");
    await expectServing(web1, web2);
  });

  it("gives no clients to a host whose mount hangs, whose agent can still restart", async () => {
    await (await ownerOf("uploads")).sh(`nft 'add table inet cut
      add chain inet cut input { type filter hook input priority 0; }
      add rule inet cut input ip saddr ${web2.address} tcp dport 2049 drop'`);
    await expectProbeResult(web2, "did not respond");
    await expectServing(web1);
    expect(await visit(web2.address)).toBe(web2.name);
    await web2.sh("systemctl restart bulkhead-agent");
    const started = "journalctl _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID bulkhead-agent)";
    await expect.poll(() => web2.sh(started), patience).toContain("did not respond");
    await expectServing(web1);
    expect(Number(await web2.sh("ps -eo stat,comm | grep -cE '^D.* (stat|rm|dd)$' || true"))).toBeLessThan(2);
  });

  it("boots a host that cannot reach the share, and mounts the share when it is back", async () => {
    await web2.switchPower("off");
    await web2.switchPower("on");
    await expectProbeResult(web2, "is missing");
    await expectServing(web1);
    expect(await web2.sh("systemctl show -P Before var-lib-app-uploads.mount")).toContain("bulkhead-drain");
    await (await ownerOf("uploads")).sh("nft delete table inet cut");
    await expectServing(web1, web2);
  });

  it("loses no acknowledged file when the share's node loses power", async () => {
    await waitForHealthyPair(slowMs);
    const acknowledged: string[] = [];
    const failures: string[] = [];
    const stop = new AbortController();
    async function keepUploading(client: number): Promise<void> {
      for (let count = 0; !stop.signal.aborted; count += 1) {
        const [name, body] = [`file-${client}-${count}`, randomBytes(20_000).toString("hex")];
        const result = await request(vip, name, body).then(({ status }) => String(status), String);
        if (result === "201") acknowledged.push(`${createHash("md5").update(body).digest("hex")}  ${name}`);
        else failures.push(`${name}: ${result}`);
        await pause(200);
      }
    }
    async function moreUploads(): Promise<void> {
      const goal = acknowledged.length + 20;
      await until("more uploads", async () => (acknowledged.length >= goal ? true : null), slowMs);
    }
    const owner = await ownerOf("uploads");
    const clients = [1, 2].map(keepUploading);
    try {
      await moreUploads();
      await owner.switchPower("off");
      const offAt = performance.now();
      await onlineOn(peerOf(owner), "uploads");
      const onlineAt = performance.now();
      await moreUploads();
      const [online, resumed] = [onlineAt, performance.now()].map((at) => Math.round((at - offAt) / 1000));
      console.log(`Share online after ${online} s, 20 more uploads after ${resumed} s`);
    } finally {
      stop.abort();
    }
    await Promise.all(clients);
    const stored = await peerOf(owner).sh("cd /srv/uploads/files; md5sum file-*");
    console.log(`${acknowledged.length} uploads acknowledged, ${failures.length} failed`);
    expect(stored.split("\n")).toEqual(expect.arrayContaining(acknowledged));
    expect(failures).toEqual([]);
    await expect.poll(() => shown({ service: "web/site" }), patience).toMatchObject({ state: "up" });
    await expectServing(web1, web2);
  });
});
