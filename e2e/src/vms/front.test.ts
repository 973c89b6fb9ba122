/** A front cluster on Debian's kernel, with e1000 NICs in a bond. The test process is the client. */
import { get } from "node:http";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Background } from "../machines/background.ts";
import { until, vip } from "../system.ts";
import { enroll, reboot, startEmptyController, withFleetFile } from "./steps.ts";
import { expectServing, results, visit } from "./visits.ts";
import { slowMs, Vm } from "./vm.ts";

const web1 = new Vm("web-1", 1);
const web2 = new Vm("web-2", 2);
const hosts = [web1, web2];

const fleetFile = `
version: 1
wlbs:
  web:
    vips: [${vip}/24]
    heartbeat: nlb
    hosts:
      web-1: { id: 1, dedicatedIp: ${web1.address}/24 }
      web-2: { id: 2, dedicatedIp: ${web2.address}/24 }
    rules:
      http: { ports: 80, protocol: tcp, affinity: none, probe: { http: { path: /, periodMs: 5000, timeoutMs: 5000 } } }
`;

const downloadBytes = 400_000;

/** `/download` takes 40 s. */
async function configureNginx(vm: Vm, listen: string): Promise<void> {
  const download = "location /download { root /var/www; limit_rate 10000; add_header X-Host $hostname; }";
  await vm.write(
    "/etc/nginx/sites-enabled/default",
    `server { listen ${listen}; location / { return 200 $hostname; } ${download} }`,
  );
  await vm.sh(`truncate -s ${downloadBytes} /var/www/download; systemctl restart nginx; sync`);
}

async function moveToBond(vm: Vm): Promise<void> {
  const directory = "/etc/systemd/network";
  await vm.write(
    `${directory}/bond.netdev`,
    "[NetDev]\nName=bond0\nKind=bond\n[Bond]\nMode=active-backup\nMIIMonitorSec=0.1\n",
  );
  await vm.write(`${directory}/ports.network`, "[Match]\nName=ens3 ens4\n[Network]\nBond=bond0\n");
  await vm.write(`${directory}/service.network`, vm.networkOn("bond0"));
  await vm.sh("networkctl reload; sync");
  await until(
    "the bond to have the address",
    () => vm.sh(`ip address show bond0 | grep -F ${vm.address}/`),
    slowMs,
  );
}

/** Resolves once the download has started. `bytes` resolves with the size received. */
function download(): Promise<{ host: unknown; bytes: Promise<number> }> {
  return new Promise((resolve, reject) => {
    get({ host: vip, path: "/download", agent: false, signal: AbortSignal.timeout(120_000) }, (response) => {
      let count = 0;
      response.on("data", (chunk: Buffer) => {
        count += chunk.length;
      });
      response.on("error", () => undefined);
      const bytes = new Promise<number>((ended) => response.on("close", () => ended(count)));
      resolve({ host: response.headers["x-host"], bytes });
    }).on("error", reject);
  });
}

describe("a front cluster on virtual machines", () => {
  let controller: Background;

  beforeAll(async () => {
    controller = await startEmptyController();
    await Promise.all(hosts.map((vm) => vm.create("front")));
    await Promise.all([moveToBond(web1), ...hosts.map((vm) => configureNginx(vm, "80"))]);
  });
  afterAll(async () => {
    await Promise.all(hosts.map((vm) => vm.switchPower("off")));
    await controller.stop();
  });

  it("serves from a bond and from a plain NIC", async () => {
    await Promise.all(hosts.map(enroll));
    await withFleetFile(fleetFile, "apply", "--yes");
    await expectServing(web1, web2);
  });

  it("follows the dedicated IP to a new bond", async () => {
    await moveToBond(web2);
    await until("the virtual IP to be on the bond", () => web2.sh(`ip address show bond0 | grep -F ${vip}/`));
    await until("web-2 to respond", async () => ((await visit()) === "web-2" ? true : null));
    await expectServing(web1, web2);
  });

  it("keeps serving when the bond's active NIC fails", async () => {
    await web1.sh('ip link set "$(cat /sys/class/net/bond0/bonding/active_slave)" down');
    await expectServing(web1, web2);
  });

  it("keeps serving while the network manager restarts", async () => {
    const [seen] = await Promise.all([results(), web2.sh("systemctl restart systemd-networkd")]);
    expect(seen).toEqual(["web-1", "web-2"]);
    await expectServing(web1, web2);
  });

  it("finishes open downloads before a reboot, and starts a server that binds the virtual IP after it", async () => {
    await configureNginx(web2, `${vip}:80`);
    await until("web-2 to respond", async () => ((await visit()) === "web-2" ? true : null));
    await expectServing(web1, web2);
    const downloads = await Promise.all(Array.from({ length: 20 }, download));
    expect(downloads.map(({ host }) => host)).toContain("web-2");
    await reboot(web2);
    expect(new Set(await Promise.all(downloads.map(({ bytes }) => bytes)))).toEqual(new Set([downloadBytes]));
    await expectServing(web1, web2);
  });

  it("serves from one host when the other loses power, and lets it rejoin", async () => {
    await web1.switchPower("off");
    await expectServing(web2);
    await web1.switchPower("on");
    await web1.booted();
    await expectServing(web1, web2);
  });
});
