/** On a sysfs tree with two NICs below a bond and a VLAN. */
import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import {
  createStateFile,
  type RunCommand,
  readLro,
  runCommand,
  silentLogger,
  systemClock,
} from "@bulkhead/runtime";
import { afterEach, beforeEach, expect, it } from "vitest";
import { Offloads } from "./offloads.ts";

let root: string;
let lro: Map<string, string>;
let nowMs = 0;

function write(path: string, text = ""): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "bulkhead-offloads-"));
  const files = ["ens1/device", "ens2/device", "ens3/device", "vlan7/lower_bond0", "bond0/upper_vlan7"];
  const bonded = ["ens1", "ens2"].flatMap((nic) => [`bond0/lower_${nic}`, `${nic}/upper_bond0`]);
  for (const file of [...files, ...bonded]) write(`sys/class/net/${file}`);
  for (const [at, name] of ["ens1", "ens2", "ens3", "bond0", "vlan7"].entries())
    write(`sys/class/net/${name}/ifindex`, `${at + 2}\n`);
  mkdirSync(join(root, "state"));
  lro = new Map(Object.entries({ ens1: "on", ens2: "off", ens3: "on" }));
});
afterEach(() => rmSync(root, { recursive: true }));

const ethtool: RunCommand = async (_, [option, nic = "", , state = ""]) => {
  if (option === "-K") lro.set(nic, state);
  return { code: 0, stdout: `large-receive-offload: ${lro.get(nic)}\n`, stderr: "" };
};

function startAgent(): Offloads {
  const clock = { ...systemClock, monotonicMs: () => nowMs };
  return new Offloads({ clock, log: silentLogger, stateDir: join(root, "state") }, { run: ethtool, root });
}

const on = (): string[] => [...lro].flatMap(([nic, state]) => (state === "on" ? nic : []));

it("turns LRO off below the interface, and a later agent restores only that", async () => {
  await startAgent().use("vlan7");
  await startAgent().use("vlan7");
  expect(on()).toEqual(["ens3"]);
  await startAgent().use(null);
  expect(on()).toEqual(["ens1", "ens3"]);
  expect(readdirSync(join(root, "state"))).toEqual([]);
});

it("follows the host to another interface, and a NIC to another name", async () => {
  const offloads = startAgent();
  await offloads.use("ens3");
  renameSync(join(root, "sys/class/net/ens3"), join(root, "sys/class/net/wan"));
  await offloads.use("bond0");
  expect(on()).toEqual(["wan"]);
});

it("turns it off again after another program", async () => {
  const offloads = startAgent();
  await offloads.use("bond0");
  lro.set("ens1", "on");
  nowMs += 30_000;
  await offloads.use("bond0");
  expect(on()).toEqual(["ens3"]);
});

it.each(["proc/sys/net/ipv4/conf/vlan7/forwarding", "sys/class/net/bond0/brport"])(
  "leaves it off if the kernel has begun to forward: %s",
  async (file) => {
    await startAgent().use("bond0");
    write(file, "1\n");
    await startAgent().use(null);
    expect(on()).toEqual(["ens3"]);
  },
);

it("restores nothing from an earlier boot", async () => {
  const file = createStateFile<object>(join(root, "state/offloads.json"), () => expect.unreachable());
  file.write({ bootId: "earlier", indexes: [3] });
  await startAgent().use(null);
  expect(on()).toEqual(["ens1", "ens3"]);
  expect(readdirSync(join(root, "state"))).toEqual([]);
});

it("asks the real kernel without ethtool", async () => {
  const withoutEthtool: RunCommand = (file, args) =>
    runCommand(file === "ethtool" ? "/nonexistent" : file, args);
  expect(await readLro(withoutEthtool, "lo")).toBe(false);
  expect(await readLro(withoutEthtool, "no-such-nic")).toBeNull();
});
