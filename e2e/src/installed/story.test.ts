/**
 * A controller from its Debian package on a booted machine without a checkout: two hosts, a backup, the same fleet on another machine, and
 * a standby on a third.
 */
import { copyFileSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Background } from "../machines/background.ts";
import { bareSystem } from "../machines/bare-system.ts";
import { nextRelease } from "../machines/next-release.ts";
import { checkout, command, nginxSite } from "../machines/readme.ts";
import { typed, visits, webServer, well } from "../machines/steps.ts";
import { type Ended, inNode, lab, labData, program, until, vip } from "../system.ts";

const suite = process.env["BULKHEAD_SUITE"] ?? "trixie";
const [first, second, standby] = ["web-3", "db-1", "db-2"];
const hosts = ["web-1", "web-2"];
const passphrase = "/root/passphrase";

const fleet = (weight: number) => `
version: 1
wlbs:
  web:
    vips: [${vip}/24]
    hosts:
      web-1: { id: 1, interface: eth0, dedicatedIp: 10.77.0.1/24 }
      web-2: { id: 2, interface: eth0, dedicatedIp: 10.77.0.2/24 }
    rules: { http: { ports: 80, protocol: tcp, affinity: none, weights: { web-1: ${weight} } } }
`;

/** The corner of a machine that this one can write into; there it is /run/lab. */
const handOver = (node: string, name: string) => join(labData, "lab/nodes", node, "share", name);

/** As root at the machine's terminal. Installing a database takes its time. */
async function at(node: string, line: string): Promise<string> {
  const argv = ["sh", "-c", `cd /run/lab && ${line}`];
  return await well(lab({ verb: "exec", node, argv, timeoutMs: 600_000 }) as unknown as Promise<Ended>);
}

async function install(node: string, file: string): Promise<void> {
  copyFileSync(join(labData, "packages", file), handOver(node, file));
  await at(node, `DEBIAN_FRONTEND=noninteractive ${command(/^apt-get install .*\.\//)} --yes`);
}

async function letNameLead(node: string, name: string, to: string): Promise<void> {
  const address = (await at(to, "hostname -I | tr ' ' '\\n' | grep 10.77.0.")).trim();
  await at(node, `sed -i 's/^.* ${name}$/${address} ${name}/' /etc/hosts`);
}

async function online(node: string): Promise<void> {
  await until(`${hosts.join(" and ")} to be online`, async () => {
    const nodes = JSON.parse(await at(node, "bulkhead nodes --json")) as { name: string; online: boolean }[];
    return hosts.every((name) => nodes.some((one) => one.name === name && one.online)) || null;
  });
}

async function deploy(node: string, weight: number): Promise<void> {
  writeFileSync(handOver(node, "my-fleet.yaml"), fleet(weight));
  expect(await at(node, `${command(/ apply /)} --yes`)).toMatch(/deployment \S+: done/);
}

describe(`an installed controller on ${suite}`, () => {
  let machines: Background;
  let file = "";

  beforeAll(async () => {
    const packages = join(labData, "packages");
    mkdirSync(packages, { recursive: true });
    await well(program(process.execPath, [join(checkout, "scripts/package.ts"), "--out", packages]));
    file = readdirSync(packages).find((name) => name.endsWith(".deb")) ?? "";
    const system = await bareSystem(suite);
    const words = ["up", "--data", labData, "--no-fleet", "--lifeline", "--system", system];
    machines = new Background(process.execPath, [join(checkout, "apps/lab/src/main.ts"), ...words]);
    await machines.says('"ready":true');
    const all = [first, second, standby, ...hosts];
    await Promise.all(all.map((node) => inNode(node, ["systemctl", "is-system-running", "--wait"])));
    await Promise.all(hosts.map((node) => at(node, `${command(/^apt-get install .*nftables/)} --yes`)));
    await Promise.all(hosts.map(webServer));
  });
  afterAll(() => machines.stop());

  it("answers after one command of apt, and shows its first link to root alone", async () => {
    await install(first, file);
    const said = await at(first, command(/^bulkhead server setup-link/));
    const [, address, token = ""] = /(https:\S+)\/setup\?token=(\S+)/.exec(said) ?? [];
    expect(address).toBe(`https://${first}:7700`);
    const logs = await at(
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

  it("enrols two hosts that trust it from the first request on, and deploys", async () => {
    for (const node of hosts) {
      const said = await at(first, command(/nodes token/, { node }));
      const [install = ""] = /curl .*$/m.exec(said) ?? [];
      expect(install).toContain("--pinnedpubkey sha256//");
      await well(typed(node, install, /^ *(bh1\.\S+)$/m.exec(said)?.[1] ?? ""));
    }
    await online(first);
    await deploy(first, 50);
    expect((await inNode("client", ["curl", "-fsS", `http://${vip}/whoami`])).stdout).toMatch(/^web-[12]$/m);
  });

  it("updates their agents over its TLS, and no connection fails", async () => {
    const visited = await visits();
    await at(first, nextRelease("/usr/lib/bulkhead", "99.0.0"));
    await until(
      "the controller to have it",
      async () => (await at(first, "bulkhead nodes")).includes("outdated") || null,
    );
    expect(await at(first, "bulkhead nodes update")).toContain("All 2 agents are up to date.");
    expect(await visited()).toMatch(/^0 of /);
    for (const node of hosts) expect(await at(node, "readlink /opt/bulkhead/agent")).toContain("99.0.0");
  });

  it("goes on with the same fleet on another machine, from a backup", async () => {
    const secret = `echo "correct horse battery" > ${passphrase}`;
    await at(first, `${secret}; bulkhead server backup fleet.backup --passphrase-file ${passphrase}`);
    copyFileSync(handOver(first, "fleet.backup"), handOver(second, "fleet.backup"));
    await lab({ verb: "kill", node: first });

    await install(second, file);
    await at(second, "systemctl stop bulkhead");
    const restored = await at(
      second,
      `${secret}; bulkhead server restore fleet.backup --passphrase-file ${passphrase}`,
    );
    expect(restored).toContain("with 2 nodes");
    expect(restored).toContain(`Write publicUrl: https://${first}:7700 into the settings.`);
    await at(second, `sed -i 's,^publicUrl:.*,publicUrl: https://${first}:7700,' /etc/bulkhead/server.yaml`);
    await at(second, "systemctl start bulkhead");
    for (const node of hosts) await letNameLead(node, first, second);
    await online(second);
    await deploy(second, 80);
    expect((await inNode("client", ["curl", "-fsS", `http://${vip}/whoami`])).stdout).toMatch(/^web-[12]$/m);
  });

  it("moves behind nginx as the manual sets it up, and still sees who calls", async () => {
    const address = `https://${first}`;
    await at(second, `bulkhead nodes controller ${address}`);
    for (const node of hosts)
      await until(`${node} to know it`, () => at(node, `grep '"${address}"' /etc/bulkhead/agent.json`));
    writeFileSync(handOver(second, "bulkhead.conf"), nginxSite("/var/lib/bulkhead-server"));
    const edits = `s,^publicUrl:.*,publicUrl: ${address},; s,^address:.*,address: 127.0.0.1,; s,^certificate:.*,trustedProxies: 127.0.0.1,`;
    await at(second, `cp bulkhead.conf /etc/nginx/conf.d && sed -i '${edits}' /etc/bulkhead/server.yaml`);
    await at(second, "systemctl restart nginx bulkhead");
    await online(second);
    await deploy(second, 20);
    await at(second, "bulkhead wlbs stop web:web-1 && bulkhead wlbs start web:web-1");
    const mistyped = JSON.stringify({ email: "ada@example.org", password: "not her password" });
    await at(
      "client",
      `curl -sk --interface 10.77.0.207 --json '${mistyped}' https://${second}/api/auth/sign-in/email`,
    );
    await until("the client's address in the audit log", () =>
      at(second, "bulkhead audit list --json | grep -F 10.77.0.207"),
    );
  });

  it("gets a standby as the manual sets it up", async () => {
    const postgres = "cd /etc/postgresql/*/main";
    const letIn = `echo "host bulkhead all 10.77.0.0/24 scram-sha-256" >> pg_hba.conf`;
    await at(second, `${postgres} && ${letIn} && echo "listen_addresses = '*'" >> postgresql.conf`);
    await at(second, "systemctl restart postgresql");
    await online(second);
    await letNameLead(standby, first, second);

    copyFileSync(join(labData, "packages", file), handOver(standby, file));
    const apt = "DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends";
    expect(await at(standby, `${apt} postgresql-client ./${file}`)).toContain("Bulkhead needs a PostgreSQL");
    await at(second, "tar -C /var/lib/bulkhead-server -cf secrets.tar secrets");
    copyFileSync(handOver(second, "secrets.tar"), handOver(standby, "secrets.tar"));
    await at(standby, "install -d -o bulkhead -g bulkhead -m 0700 /var/lib/bulkhead-server");
    await at(standby, "tar -C /var/lib/bulkhead-server -xf secrets.tar");
    const database = (await at(second, "grep ^database: /etc/bulkhead/server.yaml")).trim();
    await at(standby, `echo '${database.replace("127.0.0.1", second)}' >> /etc/bulkhead/server.yaml`);
    await at(standby, "systemctl start bulkhead");
    expect(await at(standby, "bulkhead controllers")).toMatch(new RegExp(`https://${standby}:7700 +standby`));
    for (const node of hosts)
      await until(`${node} to know it`, () => at(node, `grep ${standby}:7700 /etc/bulkhead/agent.json`));
  });

  it("ends a deployment on the standby when the active one is killed, and no connection fails", async () => {
    const visited = await visits();
    // The second host hears no controller, so the deployment is still running at the kill.
    const deaf = "chain in { type filter hook input priority 0; tcp sport { 443, 7700 } drop; }";
    await at("web-2", `nft 'table ip deaf { ${deaf}; }'`);
    const deployed = deploy(standby, 70);
    await until("the first host to have it", () => at("web-1", "bulkhead-agent wlbs params | grep -w 70"));
    await at(second, "systemctl kill --signal KILL bulkhead; systemctl stop bulkhead");
    expect(await at("web-2", "bulkhead-agent wlbs params")).not.toMatch(/\b70\b/);
    await at("web-2", "nft delete table ip deaf");
    await deployed;
    expect(await at(standby, "bulkhead controllers")).toMatch(new RegExp(`https://${standby}:7700 +active`));
    expect(await visited()).toMatch(/^0 of /);
  });
});
