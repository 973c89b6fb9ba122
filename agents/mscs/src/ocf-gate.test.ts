/** Runs the address agent and its gate between two network namespaces, with a real client and a firewall on both. */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { appendFile, mkdir, readFile, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { canRunOcf, ocf, ocfAgents, shellProgram } from "./testing/ocf-agent.ts";

const agent = ocfAgents();
const [node, client] = [`bhgate${process.pid}`, `bhgatec${process.pid}`];
const hasNft = spawnSync("nft", ["--version"]).status === 0;
const ip = (line: string) => execFileSync("ip", line.split(" "), { encoding: "utf8" });
const nft = (space: string, input: string) => execFileSync("ip", ["netns", "exec", space, "nft", input]);
const ruleset = () => ip(`netns exec ${node} nft list ruleset`);
const patiently = { timeout: 20_000 };

/** A typical /etc/nftables.conf. Loading it removes all other tables. */
const firewall = `flush ruleset
table inet filter {
  chain input {
    type filter hook input priority 0; policy drop
    iifname lo accept
    meta l4proto ipv6-icmp accept
    ct state invalid drop
    ct state established,related accept
    tcp dport 9 accept
  }
}
`;

/** Nothing listens on the port, so a connection is refused unless it is held. */
function connectFrom(space: string, address: string, seconds = "20"): string {
  // With a socket as its input, bash would first run the user's .bashrc.
  const command = ["timeout", seconds, "bash", "--norc", "-c", `: < /dev/tcp/${address}/9`];
  const { status, stderr } = spawnSync("ip", ["netns", "exec", space, ...command], { encoding: "utf8" });
  return status === 124 ? "waits" : /refused/.test(stderr) ? "refused" : stderr;
}

async function agentsFor(address: string, meta: Record<string, string> = { CRM_meta_bulkhead_hold: "true" }) {
  const prefix = address.includes(":") ? "64" : "24";
  const own = await agent("ip-address", { ip: address, cidr_netmask: prefix, nic: "bh0", ...meta });
  const gate = await agent("gate", { address, CRM_meta_interval: "2000", ...meta });
  const { directory } = own;
  await shellProgram(directory, "bin/attrd_updater", `echo "$*" >> ${directory}/attributes`);
  const env = {
    netns: node,
    HA_RSCTMP: join(directory, "state"),
    PATH: `${directory}/bin:/usr/sbin:/usr/bin`,
  };
  return {
    directory,
    env,
    async run(name: "address" | "gate", action: string) {
      expect(await (name === "gate" ? gate : own).run(action, env)).toBe(ocf.success);
    },
    /** The latest change of the node attribute. */
    async reported() {
      const text = await readFile(join(directory, "attributes"), "utf8").catch(() => "");
      return [...text.matchAll(/bulkhead-hold-error (.*)/g)].at(-1)?.[1];
    },
  };
}

/** Accepts one connection and forgets it without a packet (TCP_REPAIR), as a node does that loses power. */
const forgetfulServer = `
import socket, sys
listener = socket.create_server((sys.argv[1], 9), family=socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET)
print(flush=True)
connection = listener.accept()[0]
connection.setsockopt(socket.IPPROTO_TCP, 19, 1)`;
const python = (space: string, ...args: string[]) =>
  spawn("ip", ["netns", "exec", space, "timeout", "30", "/usr/bin/python3", "-I", ...args]);

describe.skipIf(!canRunOcf || !hasNft)("gate", { timeout: 60_000 }, () => {
  beforeAll(() => {
    for (const space of [node, client]) ip(`netns add ${space}`);
    ip(`-n ${node} link add bh0 type veth peer name bh0 netns ${client}`);
    for (const [index, space] of [node, client].entries()) {
      ip(`netns exec ${space} sysctl -q net.ipv6.conf.bh0.accept_dad=0`);
      for (const link of ["lo", "bh0"]) ip(`-n ${space} link set ${link} up`);
      ip(`-n ${space} addr add 192.0.2.${index + 1}/24 dev bh0`);
      ip(`-n ${space} addr add 2001:db8::${index + 1}/64 dev bh0`);
      nft(space, firewall);
    }
  });
  afterAll(() => {
    for (const space of [node, client]) ip(`netns delete ${space}`);
  });

  it.each(["192.0.2.50", "2001:db8::50"])(
    "holds %s for other machines while it is closed",
    async (address) => {
      const { run, reported } = await agentsFor(address);
      await run("address", "start");
      expect([connectFrom(client, address, "0.5"), connectFrom(node, address)]).toEqual(["waits", "refused"]);
      await run("gate", "start");
      expect(connectFrom(client, address)).toBe("refused");
      await run("gate", "stop");
      expect(ruleset()).toMatch(/timeout 1m expires/);
      await run("address", "stop");
      await expect.poll(ruleset, patiently).not.toContain("mscs_hold");
      expect(await reported()).toBeUndefined();
    },
  );

  it("holds nothing if the configuration has no gate, or no longer has one", async () => {
    const { run } = await agentsFor("192.0.2.51", {});
    for (const [name, action] of [
      ["address", "start"],
      ["gate", "start"],
      ["gate", "stop"],
    ] as const) {
      await run(name, action);
      expect(connectFrom(client, "192.0.2.51")).toBe("refused");
    }
    await run("address", "stop");
  });

  it("reports a hold that a firewall reload removed, and removes one that it brought back", async () => {
    const { run, reported } = await agentsFor("192.0.2.52");
    await run("address", "start");
    const saved = ruleset();
    nft(node, firewall);
    await run("gate", "start");
    expect(await reported()).toContain("firewall reload");
    nft(node, `flush ruleset\n${saved}`);
    expect(ruleset()).toContain("mscs_hold");
    await run("gate", "monitor");
    expect(connectFrom(client, "192.0.2.52")).toBe("refused");
    await run("gate", "stop");
    expect(await reported()).toBe("--delete");
    await run("gate", "start");
    await run("address", "stop");
  });

  it("runs without a hold if nft fails or is missing, and reports why", async () => {
    const { run, reported, directory, env } = await agentsFor("192.0.2.53");
    await shellProgram(directory, "bin/nft", "echo 'Error: Operation not supported' >&2; exit 1");
    await run("address", "start");
    expect(await reported()).toBe("--update nft failed: Operation not supported");
    await run("gate", "start");
    await mkdir(join(directory, "few"));
    await symlink(join(directory, "bin/attrd_updater"), join(directory, "few/attrd_updater"));
    env.PATH = `${directory}/few:/usr/bin`;
    await run("gate", "stop");
    expect(await reported()).toBe("--update nft is not installed");
    expect(connectFrom(client, "192.0.2.53")).toBe("refused");
    await run("address", "stop");
  });

  it("changes the client list only to add a connection, because Pacemaker logs every change", async () => {
    const { run, directory } = await agentsFor("192.0.2.54", {
      nodes: "db-1 db-2",
      CRM_meta_on_node: "db-1",
    });
    await run("gate", "start");
    for (const ports of [[1, 2], [1, 2], [2, 1, 3], [1], [], [4, 1], [4, 1], [1, 4]]) {
      const lines = ports.map((port) => `echo 0 0 192.0.2.54:5432 192.0.2.2:${port}`);
      await shellProgram(directory, "bin/ss", [":", ...lines].join("\n"));
      await run("gate", "monitor");
    }
    const calls = await readFile(join(directory, "attributes"), "utf8");
    expect([...calls.matchAll(/--node db-2 .* --update (.*)/g)].map(([, list]) => list)).toEqual([
      "none",
      "5432/192.0.2.2:1 5432/192.0.2.2:2",
      "5432/192.0.2.2:4 5432/192.0.2.2:1",
    ]);
  });

  it("lists no connections at rest until there is a new socket or a line in Pacemaker's log, but removes a restored hold", async () => {
    const { run, directory, env } = await agentsFor("192.0.2.55");
    const [log, calls] = [join(directory, "log"), join(directory, "calls")];
    Object.assign(env, { PCMK_logfile: log });
    await shellProgram(directory, "bin/ss", `echo ss >${calls}`);
    const check = async () => {
      await writeFile(calls, "");
      await run("gate", "monitor");
      return (await readFile(calls, "utf8")).trim();
    };
    const rest = () => expect.poll(check, { timeout: 40_000, interval: 200 }).toBe("");
    await run("address", "start");
    const saved = ruleset();
    await run("gate", "start");
    await rest();
    nft(node, `flush ruleset\n${saved}`);
    await check();
    expect(ruleset()).not.toContain("mscs_hold");
    await rest();
    const server = python(node, "-c", forgetfulServer, "192.0.2.1");
    await once(server.stdout, "data");
    expect(await check()).toBe("ss");
    server.kill();
    await once(server, "exit");
    await rest();
    await appendFile(log, "db-2 has joined\n");
    expect(await check()).toBe("ss");
    await run("gate", "stop");
    await run("address", "stop");
  });

  it.each([
    ["192.0.2.1", "192.0.2.2"],
    ["2001:db8::1", "2001:db8::2"],
  ])("resets a client that waits for %s, through both firewalls", async (address, from) => {
    // The new owner's conntrack has never seen the connection.
    nft(node, "flush ruleset");
    const server = python(node, "-c", forgetfulServer, address);
    await once(server.stdout, "data");
    const waiting = `import socket; socket.create_connection(("${address}", 9), 25, ("${from}", 20000)).recv(1)`;
    const errors = python(client, "-c", waiting).stderr.toArray();
    await once(server, "exit");
    nft(node, firewall);
    const tickle = python(node, join(import.meta.dirname, "../ocf/.tickle"), address);
    tickle.stdin.end(`9/${from}:20000`);
    expect((await errors).join("")).toContain("ConnectionResetError");
    tickle.kill();
  });
});
