/**
 * A controller installed from its Debian package, without a checkout. It manages two hosts, is restored from a backup on a second
 * machine, and gets a standby on a third.
 */
import { copyFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Background } from "../machines/background.ts";
import { bareSystem } from "../machines/bare-system.ts";
import {
  buildPackage,
  enrollAsPrinted,
  installController,
  pointHostName,
  restoreElsewhere,
  runOn,
  sharedFile,
} from "../machines/installed.ts";
import { checkout, command, nginxSite } from "../machines/manual.ts";
import { nextRelease } from "../machines/next-release.ts";
import { installPackages, setUpWebServer, startRequests } from "../machines/steps.ts";
import { inNode, labData, until, vip } from "../system.ts";

const suite = process.env["BULKHEAD_SUITE"] ?? "trixie";
const [first, second, standby] = ["web-3", "db-1", "db-2"];
const hosts = ["web-1", "web-2"];

const fleet = (weight: number) => `
version: 1
wlbs:
  web:
    vips: [${vip}/24]
    heartbeat: default
    hosts:
      web-1: { id: 1, interface: eth0, dedicatedIp: 10.77.0.1/24 }
      web-2: { id: 2, interface: eth0, dedicatedIp: 10.77.0.2/24 }
    rules: { http: { ports: 80, protocol: tcp, affinity: none, weights: { web-1: ${weight} } } }
`;

async function online(node: string): Promise<void> {
  await until(`${hosts.join(" and ")} to be online`, async () => {
    const nodes = JSON.parse(await runOn(node, "bulkhead nodes --json")) as {
      name: string;
      online: boolean;
    }[];
    return hosts.every((name) => nodes.some((one) => one.name === name && one.online)) || null;
  });
}

async function deploy(node: string, weight: number): Promise<void> {
  writeFileSync(sharedFile(node, "my-fleet.yaml"), fleet(weight));
  expect(await runOn(node, `${command(/ apply /)} --yes`)).toMatch(/deployment \S+: done/);
}

describe(`an installed controller on ${suite}`, () => {
  let machines: Background;
  let file = "";

  beforeAll(async () => {
    file = await buildPackage();
    const system = await bareSystem(suite);
    const args = ["up", "--data", labData, "--pairs", "one", "--no-fleet", "--lifeline", "--system", system];
    machines = new Background(process.execPath, [join(checkout, "apps/lab/src/main.ts"), ...args]);
    await machines.waitForLine('"ready":true');
    const all = [first, second, standby, ...hosts];
    await Promise.all(all.map((node) => inNode(node, ["systemctl", "is-system-running", "--wait"])));
    await Promise.all(hosts.map((node) => installPackages(node, "front", suite)));
    await Promise.all(hosts.map(setUpWebServer));
  });
  afterAll(() => machines.stop());

  it("is running after one apt command, and shows its setup link only to root", async () => {
    await installController(first, file);
    const output = await runOn(first, command(/^bulkhead server setup-link/));
    const [, address, token = ""] = /(https:\S+)\/setup\?token=(\S+)/.exec(output) ?? [];
    expect(address).toBe(`https://${first}:7700`);
    const logs = await runOn(
      first,
      `journalctl | grep -c -e ${token}; grep -rc -e ${token} /var/log/apt | grep -v ':0$'; true`,
    );
    expect(logs.trim()).toBe("0");
    const other = await inNode("client", [
      "curl",
      "-sk",
      "-o",
      "/dev/null",
      "-w",
      "%{http_code}",
      `${address}/`,
    ]);
    expect(other.stdout).toBe("200");
    expect((await inNode("client", ["curl", "-s", `${address}/`])).code).toBe(60);
  });

  it("enrolls two hosts that pin its key from the first request, and deploys", async () => {
    for (const node of hosts) await enrollAsPrinted(first, node);
    await online(first);
    await deploy(first, 50);
    expect((await inNode("client", ["curl", "-fsS", `http://${vip}/whoami`])).stdout).toMatch(/^web-[12]$/m);
  });

  it("updates their agents over TLS without a failed connection", async () => {
    const visited = await startRequests();
    await runOn(first, nextRelease("/usr/lib/bulkhead", "99.0.0"));
    await until(
      "the controller to detect the new release",
      async () => (await runOn(first, "bulkhead nodes")).includes("outdated") || null,
    );
    expect(await runOn(first, "bulkhead nodes update")).toContain("All 2 agents are up to date.");
    expect(await visited()).toMatch(/^0 of /);
    for (const node of hosts) expect(await runOn(node, "readlink /opt/bulkhead/agent")).toContain("99.0.0");
  });

  it("manages the same fleet from another machine after a restore", async () => {
    expect(await restoreElsewhere(first, second, file)).toContain("with 2 nodes");
    for (const node of hosts) await pointHostName(node, first, second);
    await online(second);
    await deploy(second, 80);
    expect((await inNode("client", ["curl", "-fsS", `http://${vip}/whoami`])).stdout).toMatch(/^web-[12]$/m);
  });

  it("works behind nginx as documented, and still sees the client's address", async () => {
    const address = `https://${first}`;
    await runOn(second, `bulkhead nodes controller ${address}`);
    for (const node of hosts)
      await until(`${node} to learn the new URL`, () =>
        runOn(node, `grep '"${address}"' /etc/bulkhead/agent.json`),
      );
    writeFileSync(sharedFile(second, "bulkhead.conf"), nginxSite("/var/lib/bulkhead-server"));
    const edits = `s,^publicUrl:.*,publicUrl: ${address},; s,^address:.*,address: 127.0.0.1,; s,^certificate:.*,trustedProxies: 127.0.0.1,`;
    await runOn(second, `cp bulkhead.conf /etc/nginx/conf.d && sed -i '${edits}' /etc/bulkhead/server.yaml`);
    await runOn(second, "systemctl restart nginx bulkhead");
    await online(second);
    await deploy(second, 20);
    await runOn(second, "bulkhead wlbs stop web:web-1 && bulkhead wlbs start web:web-1");
    const mistyped = JSON.stringify({ email: "ada@example.org", password: "not her password" });
    await runOn(
      "client",
      `curl -sk --interface 10.77.0.207 --json '${mistyped}' https://${second}/api/auth/sign-in/email`,
    );
    await until("the client's address in the audit log", () =>
      runOn(second, "bulkhead audit list --json | grep -F 10.77.0.207"),
    );
  });

  it("gets a standby as documented", async () => {
    const postgres = "cd /etc/postgresql/*/main";
    const allowClients = `echo "host bulkhead all 10.77.0.0/24 scram-sha-256" >> pg_hba.conf`;
    await runOn(second, `${postgres} && ${allowClients} && echo "listen_addresses = '*'" >> postgresql.conf`);
    await runOn(second, "systemctl restart postgresql");
    await online(second);
    await pointHostName(standby, first, second);

    copyFileSync(file, sharedFile(standby, basename(file)));
    const apt = "DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends";
    expect(await runOn(standby, `${apt} postgresql-client ./${basename(file)}`)).toContain(
      "Bulkhead needs PostgreSQL",
    );
    await runOn(second, "tar -C /var/lib/bulkhead-server -cf secrets.tar secrets");
    copyFileSync(sharedFile(second, "secrets.tar"), sharedFile(standby, "secrets.tar"));
    await runOn(standby, "install -d -o bulkhead -g bulkhead -m 0700 /var/lib/bulkhead-server");
    await runOn(standby, "tar -C /var/lib/bulkhead-server -xf secrets.tar");
    const database = (await runOn(second, "grep ^database: /etc/bulkhead/server.yaml")).trim();
    const certificate = await runOn(second, "cat /etc/ssl/certs/ssl-cert-snakeoil.pem");
    await runOn(standby, `echo '${certificate}' > /etc/bulkhead/pg-ca.crt`);
    const remote = `${database.replace("127.0.0.1", second)}?sslrootcert=/etc/bulkhead/pg-ca.crt`;
    await runOn(standby, `echo '${remote}' >> /etc/bulkhead/server.yaml`);
    await runOn(standby, "systemctl start bulkhead");
    expect(await runOn(standby, "bulkhead controllers")).toMatch(
      new RegExp(`https://${standby}:7700 +standby`),
    );
    for (const node of hosts)
      await until(`${node} to learn the new URL`, () =>
        runOn(node, `grep ${standby}:7700 /etc/bulkhead/agent.json`),
      );
  });

  it("finishes a deployment on the standby when the active controller is killed, without a failed connection", async () => {
    const visited = await startRequests();
    // Cut web-2 off from all controllers, so that the deployment is still running at the time of the kill.
    const blocked = "chain in { type filter hook input priority 0; tcp sport { 443, 7700 } drop; }";
    await runOn("web-2", `nft 'table ip blocked { ${blocked}; }'`);
    const deployed = deploy(standby, 70);
    await until("web-1 to apply the policy", () => runOn("web-1", "bulkhead-agent wlbs params | grep -w 70"));
    await runOn(second, "systemctl kill --signal KILL bulkhead; systemctl stop bulkhead");
    expect(await runOn("web-2", "bulkhead-agent wlbs params")).not.toMatch(/\b70\b/);
    await runOn("web-2", "nft delete table ip blocked");
    await deployed;
    expect(await runOn(standby, "bulkhead controllers")).toMatch(
      new RegExp(`https://${standby}:7700 +active`),
    );
    expect(await visited()).toMatch(/^0 of /);
  });
});
