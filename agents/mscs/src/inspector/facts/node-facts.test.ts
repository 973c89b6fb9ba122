/** Collecting validation facts, from this machine and from recorded tool output. */

import { createServer } from "node:net";
import { samplePair } from "@bulkhead/core/mscs/testing/sample";
import { secretReference } from "@bulkhead/core/secrets";
import { readNodeFacts, readWitnessFacts } from "@bulkhead/protocol";
import { type Execute, execute } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { handleAgents, handleInspect } from "../handlers.ts";
import { findMac, interfaceFacts, peerFacts } from "./network.ts";
import { diskFacts, fencingFacts, isInFstab } from "./storage.ts";

const silent = { isTls: null, why: null };
const nowMs = () => 1_700_000_000_000;

it("returns facts that the controller can parse, even if tools are missing", async () => {
  const policy = JSON.stringify(samplePair());
  const answer = await handleInspect({ node: "db-1", nowMs, witness: silent }, { policy });
  const facts = readNodeFacts(answer.data);
  expect(facts).toMatchObject({ ok: true, value: { node: "db-1", system: { clockMs: nowMs() } } });
  if (!facts.ok) return;
  expect(facts.value.disks).toEqual([expect.objectContaining({ device: "/dev/sdb1" })]);
  expect(facts.value.agents.map(({ agent }) => agent)).toContain("stonith:fence_ipmilan");
  expect(facts.value.fencing).toHaveLength(2);
});

it("inspects a witness", async () => {
  const answer = await handleInspect({ node: "witness-1", nowMs }, { policy: JSON.stringify(samplePair()) });
  expect(readWitnessFacts(answer.data)).toMatchObject({ ok: true });
});

it("rejects an invalid policy", async () => {
  expect(await handleInspect({ node: "db-1", nowMs, witness: silent }, { policy: "{}" })).toMatchObject({
    code: "bad-params",
  });
  expect(await handleAgents({ agent: "; rm" })).toMatchObject({ code: "not-found" });
});

const prints =
  (stdout: string, code = 0): Execute =>
  () =>
    Promise.resolve({ code, stdout, stderr: "" });

it("reads interfaces and detects dynamic addresses", async () => {
  const row = {
    ifname: "eth0",
    mtu: 1500,
    flags: ["BROADCAST", "UP", "LOWER_UP"],
    addr_info: [{ local: "10.77.0.11", prefixlen: 24, dynamic: true }],
  };
  const lo = { ...row, ifname: "lo", flags: ["LOOPBACK", "UP", "LOWER_UP"] };
  expect(await interfaceFacts(prints(JSON.stringify([lo, row])))).toEqual([
    {
      name: "eth0",
      mtu: 1500,
      isUp: true,
      addresses: [{ address: "10.77.0.11", prefixLength: 24, isDynamic: true }],
    },
  ]);
});

it("treats a refused connection as a response from the peer", async () => {
  const [first, second] = samplePair().nodes;
  const policy = samplePair({ nodes: [first, { ...second, address: "127.0.0.1" }] });
  const [peer] = await peerFacts(prints(""), { policy, node: "db-1", interfaces: [] });
  expect(peer).toMatchObject({ network: "service", address: "127.0.0.1", isReachable: true });
});

it.each([
  ["connected", true],
  ["disconnected", false],
])("judges a peer behind a firewall by its Corosync link: %s", async (state, isReachable) => {
  const [first, second] = samplePair().nodes;
  const policy = samplePair({ nodes: [first, { ...second, address: "127.0.0.1" }] });
  const links = prints(
    `nodeid: 2 reachable\n   LINK: 0 udp (10.77.0.11->127.0.0.1) enabled ${state} mtu: 1397\n`,
  );
  const [peer] = await peerFacts(links, { policy, node: "db-1", interfaces: [] }, () =>
    Promise.resolve(null),
  );
  expect(peer).toMatchObject({ address: "127.0.0.1", isReachable });
});

it("finds an address's MAC in the ARP table", () => {
  const table = `IP address       HW type     Flags       HW address            Mask     Device
10.77.0.50       0x1         0x2         02:00:00:00:00:07     *        eth0
10.77.0.51       0x1         0x0         00:00:00:00:00:00     *        eth0`;
  expect(findMac(table, "10.77.0.50", "eth0")).toBe("02:00:00:00:00:07");
  expect(findMac(table, "10.77.0.50", "eth1")).toBeNull();
  expect(findMac(table, "10.77.0.51", "eth0")).toBeNull();
});

it("detects a missing disk, and one that is mounted at boot", async () => {
  const disk = { size: 1e9, wwn: null, serial: "S1", uuid: "u", fstype: "ext4", mountpoints: ["/srv"] };
  const run: Execute = (command, args) =>
    prints(
      [command, ...args].includes("lsblk") ? JSON.stringify({ blockdevices: [disk] }) : "TYPE=xfs\nUUID=u\n",
    )(command, []);
  expect(await diskFacts(run, samplePair())).toMatchObject([{ isPresent: true, id: "S1", fs: "xfs" }]);
  expect(await diskFacts(prints("", 32), samplePair())).toMatchObject([
    { isPresent: false, sizeBytes: null },
  ]);
  expect(isInFstab("UUID=u /srv ext4 defaults 0 2", ["/dev/sdb1", "UUID=u"])).toBe(true);
  expect(isInFstab("/dev/sdb1 /srv ext4 noauto,ro 0 2\n# x", ["/dev/sdb1"])).toBe(false);
});

it.each([
  ["lsblk", null],
  ["lsblk", 1],
  ["blkid", null],
  ["blkid", 8],
])("reports a disk as neither missing nor empty when %s exits with %s", async (failing, code) => {
  const stdout = JSON.stringify({ blockdevices: [{ size: 1e9, fstype: null, mountpoints: [] }] });
  const run: Execute = (command) =>
    Promise.resolve(command === failing ? { code, stdout: "", stderr: "" } : { code: 0, stdout, stderr: "" });
  expect(await diskFacts(run, samplePair())).toEqual([]);
});

it.each([
  { code: 0, works: true },
  { code: 2, works: true },
  { code: 1, works: false },
])("maps fence agent exit code $code to works: $works", async ({ code, works }) => {
  const asked: string[] = [];
  const run: Execute = (command, _args, options) => {
    asked.push(`${command} ${options?.stdin}`);
    return Promise.resolve({ code, stdout: "", stderr: "Status: ?" });
  };
  expect(await fencingFacts(run, samplePair())).toMatchObject([
    { target: "db-1", works },
    { target: "db-2" },
  ]);
  expect(asked[0]).toBe("/usr/sbin/fence_ipmilan nodename=db-1\nip=192.0.2.1\nport=db-1\naction=status\n");
});

it("logs in to a fence device only with a secret that the node has", async () => {
  const asked: string[] = [];
  const run: Execute = (_command, _args, options) => {
    if (options?.stdin) asked.push(options.stdin);
    return Promise.resolve({ code: 1, stdout: "", stderr: "" });
  };
  const [deployed, planned] = ["ipmi@1", "ipmi@2"].map((id) => ({ password: secretReference(id) }));
  const fencing = { agent: "fence_test", parameters: {}, nodes: { "db-1": deployed, "db-2": planned } };
  const policy = JSON.stringify({ ...samplePair(), fencing, groups: [], witness: null });
  const context = { node: "db-1", nowMs, witness: silent, run, secrets: { "ipmi@1": "invented" } };
  const { data } = await handleInspect(context, { policy });
  expect(data).toMatchObject({ fencing: [{ works: false }, { works: null }] });
  expect(asked.filter((input) => input.includes("password"))).toEqual([
    expect.stringContaining("password=invented\n"),
  ]);
});

it("detects a port that is in use", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await new Promise((resolve) => server.once("listening", resolve));
  const { portFact } = await import("./network.ts");
  const { port } = server.address() as { port: number };
  expect((await portFact(execute, { protocol: "tcp", port })).heldBy).not.toBeNull();
  server.close();
});
