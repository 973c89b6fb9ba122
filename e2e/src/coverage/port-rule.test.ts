/** A port rule at the settings of the first site. The faults hit web-1, which forwards for all hosts. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { deploy, hosts, waitUntilOffline } from "../fleet.ts";
import { patience, sh } from "../replicated/pair.ts";
import { data, inNode, lab, vip } from "../system.ts";
import { inject, losePackets, repairLink, type Subject, testCells } from "./cells.ts";
import { expectNoAlarm, follow, isServed, waitUntilHealthy } from "./judge.ts";

const withProbe = (probe: string) => (yaml: string) =>
  yaml.replace(/(affinity: none, ).*(uses:)/, `$1${probe}$2`);

const subject: Subject = {
  kind: "portRule",
  service: "web/http",
  program: "nginx",
  disk: "/srv/www",
  request: `curl -fsS --fail-early -m 0.9 -H 'connection: close' 'http://${vip}/whoami?[1-30]'`,
  kill: "systemctl stop nginx",
  restart: "systemctl restart nginx",
  addProbe: () => deploy(withProbe("probe: { http: { path: /healthz } }, ")),
};

const run = (script: string) =>
  execFileSync("sh", ["-ec", script, join(data, "www.img")], { encoding: "utf8" }).trim();

beforeAll(async () => {
  // The lab's hosts have no disk of their own. This one is released when it is unmounted.
  const loop = run('truncate -s 64M "$0"; mkfs.ext4 -q "$0"; losetup --find --show "$0"');
  const device = "/dev/disk/by-id/bulkhead-lab-www";
  await sh(
    "web-1",
    `mkdir -p /dev/disk/by-id /srv/www; mknod ${device} b ${run(`stat -c '0x%t 0x%T' ${loop}`)}; mount ${device} /srv/www`,
  ).finally(() => run(`losetup --detach ${loop}`));
  await deploy((yaml) =>
    withProbe("")(yaml)
      .replace("mode: multicast", "mode: direct\n    heartbeatTransport: unicast")
      .replace(/heartbeat: default/, "heartbeat: virtual"),
  );
  await sh("client", "ip neigh flush dev eth0");
});
afterAll(() => run('rm "$0"'));

testCells(subject, () => {
  it("no alarm from 1 % loss", () =>
    expectNoAlarm(() => sh("web-1", `${losePackets(1)}; sleep 40; ${repairLink}`)));

  it("accepts no connections, with a probe that only connects: recovered", async () => {
    await deploy(withProbe("probe: { tcp: {} }, "));
    await inject(subject, "hung", "recovered");
  });
});

const deafAtBoot = `printf '%s\\n' [Unit] DefaultDependencies=no Before=sysinit.target [Service] Type=oneshot 'ExecStart=/bin/sh /etc/deaf' [Install] WantedBy=sysinit.target >/etc/systemd/system/deaf.service
echo "rm /etc/deaf; nft 'table netdev cable { chain in { type filter hook ingress device eth0 priority -500; policy drop; }; }'" >/etc/deaf; systemctl enable deaf; sync`;

it("a host that receives nothing after its boot leaves the address to the others", async () => {
  await sh("web-1", deafAtBoot);
  await lab({ verb: "kill", node: "web-1" });
  await waitUntilOffline("web-1");
  await lab({ verb: "heal", node: "web-1" });
  await expect
    .poll(async () => (await hosts())[0]?.status?.cause, patience)
    .toContain("has received nothing");
  const end = performance.now() + 12_000;
  while (performance.now() < end) expect(await isServed(subject)).toBe(true);
  await sh("web-1", repairLink);
  await waitUntilHealthy(subject);
});

it("a host that boots alone serves", async () => {
  for (const node of ["web-1", "web-2", "web-3"]) await lab({ verb: "kill", node });
  await lab({ verb: "heal", node: "web-2" });
  await follow(subject, (wasServed) => wasServed);
  for (const node of ["web-1", "web-3"]) await lab({ verb: "heal", node });
  await waitUntilHealthy(subject);
});

it("of two hosts, the one with the lossy link hands over", async () => {
  await inNode("web-3", ["bulkhead-agent", "wlbs", "stop"]);
  await expect.poll(async () => (await hosts())[2]?.status?.state, patience).toBe("stopped");
  await inject(subject, "lossy link", "recovered");
});
