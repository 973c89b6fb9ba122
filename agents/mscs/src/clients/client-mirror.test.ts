/** Two nodes and a client in network namespaces, with real packets and the real gate. */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import type { MscsPolicy } from "@bulkhead/core/mscs";
import { execute, silentLogger } from "@bulkhead/runtime";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { canRunOcf, ocfAgents, shellProgram } from "../testing/ocf-agent.ts";
import { createClientMirror } from "./client-mirror.ts";

const agent = ocfAgents();
const [owner, standby, client] = ["a", "b", "c"].map((name) => `bhmirror${name}${process.pid}`) as [
  string,
  string,
  string,
];
const hasNft = spawnSync("nft", ["--version"]).status === 0;
const ip = (line: string) => execFileSync("ip", line.split(" "), { encoding: "utf8" });
const ruleset = (space: string) => ip(`netns exec ${space} nft list ruleset`);
const python = (space: string, ...args: string[]) =>
  spawn("ip", ["netns", "exec", space, "timeout", "30", "/usr/bin/python3", "-I", "-c", ...args]);

const policyWith = (...addresses: string[]) =>
  ({
    engine: "made",
    nodes: [owner, standby].map((node, index) => ({
      node,
      address: `192.0.2.${index + 1}`,
      secondAddress: null,
    })),
    groups: [{ resources: addresses.map((address) => ({ type: "ipAddress", address })) }],
  }) as unknown as MscsPolicy;

let now = 0;
const mirrorOn = (node: string) =>
  createClientMirror({
    node,
    log: silentLogger,
    clock: { monotonicMs: () => now } as never,
    run: (program, args, options) => execute("ip", ["netns", "exec", node, program, ...args], options),
  });

/** Closes the first connection, and never answers the second. */
const server = `
import socket, sys, time
listener = socket.create_server((sys.argv[1], 9), family=socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET)
print(flush=True)
listener.accept()[0].close()
kept = listener.accept()
time.sleep(30)`;
const waitingClient = `
import socket, sys
socket.create_connection((sys.argv[1], 9), 25, ("", 20001)).recv(1)
kept = socket.create_connection((sys.argv[1], 9), 25, ("", 20002))
print(flush=True)
kept.recv(1)`;

describe.skipIf(!canRunOcf || !hasNft)("the list of the peer's clients", { timeout: 60_000 }, () => {
  beforeEach(() => {
    for (const space of [owner, standby, client]) {
      ip(`netns add ${space}`);
      ip(`netns exec ${space} sysctl -q net.ipv6.conf.default.accept_dad=0`);
    }
    ip(`-n ${client} link add bh0 type bridge`);
    for (const [index, space] of [owner, standby, client].entries()) {
      if (space !== client) {
        ip(`-n ${client} link add port${index} type veth peer name bh0 netns ${space}`);
        ip(`-n ${client} link set port${index} master bh0 up`);
      }
      for (const link of ["lo", "bh0"]) ip(`-n ${space} link set ${link} up`);
      ip(`-n ${space} addr add 192.0.2.${index + 1}/24 dev bh0`);
      ip(`-n ${space} addr add 2001:db8::${index + 1}/64 dev bh0`);
    }
    return () => {
      for (const space of [owner, standby, client]) ip(`netns delete ${space}`);
    };
  });
  const running: ReturnType<typeof python>[] = [];
  afterEach(() => {
    for (const child of running.splice(0)) child.kill();
  });

  /** As heartbeats would. */
  const learnPeer = () =>
    once(python(owner, "import socket; socket.socket().connect_ex(('192.0.2.2', 9))"), "exit");

  it.each(["192.0.2.50", "2001:db8::50"])("lets the gate reset a new connection to %s", async (address) => {
    await learnPeer();
    for (const node of [owner, standby]) await mirrorOn(node).maintain(policyWith(address));
    ip(`-n ${owner} addr add ${address} dev bh0`);
    const serving = python(owner, server, address);
    running.push(serving);
    await once(serving.stdout, "data");
    const waiting = python(client, waitingClient, address);
    const errors = waiting.stderr.toArray();
    await once(waiting.stdout, "data");
    ip(`-n ${client} link set port0 down`);

    // An agent that restarts keeps the list.
    await mirrorOn(standby).maintain(policyWith(address));
    expect(ruleset(standby).match(/2000\d/g)).toEqual(["20002"]);
    ip(`-n ${standby} addr add ${address} dev bh0`);
    ip(`-n ${client} neighbor flush all`);
    const gate = await agent("gate", { address });
    await shellProgram(gate.directory, "bin/attrd_updater", "exit 105");
    await gate.run("start", { netns: standby });
    expect((await errors).join("")).toContain("ConnectionResetError");
    expect(ruleset(standby)).not.toContain("20002");
  });

  it("returns after a firewall's reload, follows the policy, and leaves nothing behind", async () => {
    await learnPeer();
    const [mirror, policy] = [mirrorOn(owner), policyWith("192.0.2.50", "2001:db8::50")];
    await mirror.maintain(policy);
    const installed = ruleset(owner);
    expect(installed).toContain("of_2001_db8__50");
    // A saved ruleset must load again, or it would take the node's firewall with it.
    execFileSync("ip", ["netns", "exec", standby, "nft", "-f", "-"], { input: installed });
    ip(`netns exec ${owner} nft flush ruleset`);
    now += 15_000;
    await mirror.maintain(policy);
    expect(ruleset(owner)).toBe(installed);
    await mirror.maintain(policyWith("192.0.2.51"));
    expect(new Set(ruleset(owner).match(/of_\S+/g))).toEqual(new Set(["of_192.0.2.51"]));
    await mirror.remove();
    expect(ruleset(owner)).toBe("");
    expect(ip(`-n ${owner} -6 route`) + ip(`-n ${owner} neighbor`)).not.toContain("100::");
  });
});
