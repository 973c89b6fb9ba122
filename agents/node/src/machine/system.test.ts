import { linkSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { RunCommand } from "@bulkhead/runtime";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { ServiceDetector } from "./service-detector.ts";
import { createSystemReader, localAddresses, networkInterfaceNames } from "./system.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "bulkhead-system-"));
  for (const network of ["ours", "theirs"]) writeFileSync(join(folder, network), "");
  addProcess("1", "systemd", "ours");
  addProcess("self", "bulkhead-agent", "ours");
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function addProcess(pid: string, name: string, network: string | null): void {
  mkdirSync(join(folder, pid, "net"), { recursive: true });
  writeFileSync(join(folder, pid, "comm"), `${name}\n`);
  if (network !== null) linkSync(join(folder, network), join(folder, pid, "net/dev"));
}

/** Fakes command output by the first two words. Any other program is treated as not installed. */
function machine(answers: Record<string, string>): RunCommand {
  return async (file, [verb]) => {
    const stdout = answers[`${file} ${verb}`];
    return { code: stdout === undefined ? null : 0, stdout: stdout ?? "", stderr: "" };
  };
}

const seenServices = (run: RunCommand, procPath: string) => new ServiceDetector(run, { procPath }).read();

describe("daemon detection", () => {
  it("queries systemd for a bundle, when a unit's symlink appears, and on every twelfth check", async () => {
    const [routine, link] = [{ isRoutine: true }, join(folder, "corosync.service")];
    const enabledLater = async () => {
      const answers = { "systemctl is-enabled": "disabled\n" };
      const services = new ServiceDetector(machine(answers), { procPath: folder, links: [link] });
      expect(await services.read(routine)).toEqual([]);
      answers["systemctl is-enabled"] = "enabled\n";
      return services;
    };
    expect(await (await enabledLater()).read()).toEqual(["mscs"]);
    const unlinked = await enabledLater();
    for (let look = 1; look <= 13; look += 1)
      expect(await unlinked.read(routine)).toEqual(look < 12 ? [] : ["mscs"]);
    const linked = await enabledLater();
    writeFileSync(link, "");
    expect(await linked.read(routine)).toEqual(["mscs"]);
  });

  it("queries nft on every check, or every twelfth on a front host that has its tables", async () => {
    const answers = { "nft list": "" };
    const services = new ServiceDetector(machine(answers), { procPath: folder, links: [] });
    const read = (isFrontHost: boolean, isRoutine = true) => services.read({ isRoutine, isFrontHost });
    const removedLater = async () => {
      answers["nft list"] = "table netdev bulkhead {\n}\n";
      expect(await read(true)).toEqual(["wlbs"]);
      answers["nft list"] = "";
    };
    expect(await read(true)).toEqual([]);
    await removedLater();
    for (let look = 1; look <= 12; look += 1) expect(await read(true)).toEqual(look < 12 ? ["wlbs"] : []);
    await removedLater();
    expect(await read(false)).toEqual([]);
    await removedLater();
    expect(await read(true, false)).toEqual([]);
  });

  it.each([
    ["nothing is installed", {}, []],
    [
      "units are installed but disabled",
      { "systemctl is-active": "inactive\ninactive\n", "systemctl is-enabled": "disabled\nnot-found\n" },
      [],
    ],
    ["one unit is running", { "systemctl is-active": "inactive\nactive\n" }, ["mscs"]],
    [
      "one unit is enabled but not running",
      { "systemctl is-active": "inactive\ninactive\n", "systemctl is-enabled": "enabled\ndisabled\n" },
      ["mscs"],
    ],
    [
      "our tables are loaded",
      { "nft list": "table inet filter {\n}\ntable netdev bulkhead {\n}\n" },
      ["wlbs"],
    ],
    ["other tables are loaded", { "nft list": "table inet bulkhead-not {\n}\n" }, []],
    [
      "both",
      { "nft list": "table arp bulkhead {\n}\n", "systemctl is-active": "activating\n" },
      ["wlbs", "mscs"],
    ],
  ])("%s", async (_, answers, services) => {
    expect(await seenServices(machine(answers as Record<string, string>), folder)).toEqual(services);
  });

  it.each([
    { what: "started manually", name: "corosync", network: "ours", services: ["mscs"] },
    { what: "that we cannot inspect", name: "pacemakerd", network: null, services: ["mscs"] },
    { what: "in another network namespace", name: "corosync", network: "theirs", services: [] },
    { what: "of another program", name: "corosync-qnetd", network: "ours", services: [] },
  ])("a process $what", async ({ name, network, services }) => {
    addProcess("77", name, network);
    expect(await seenServices(machine({}), folder)).toEqual(services);
  });

  it.each([
    ["2 (kthreadd) S 0 0", []],
    ["2 (sh) S 1 1", ["mscs"]],
  ])("skips the children of process 2 only if it is the kernel's: %s", async (stat, services) => {
    addProcess("77", "corosync", "ours");
    mkdirSync(join(folder, "2/task/2"), { recursive: true });
    writeFileSync(join(folder, "2/stat"), stat);
    writeFileSync(join(folder, "2/task/2/children"), "3 77 ");
    expect(await seenServices(machine({}), folder)).toEqual(services);
  });
});

it("rejects a machine without an ID and explains how to create one", () => {
  const path = join(folder, "machine-id");
  const system = createSystemReader({
    machineIdPath: path,
    agentVersion: "1",
    facts: vi.fn(),
    run: machine({}),
  });
  expect(() => system.machineId()).toThrow(/systemd-machine-id-setup/);
  writeFileSync(path, "uninitialized\n");
  expect(() => system.machineId()).toThrow(/systemd-machine-id-setup/);
  writeFileSync(path, "0123456789abcdef0123456789abcdef\n");
  expect(system.machineId()).toBe("0123456789abcdef0123456789abcdef");
});

it("omits loopback addresses and uses a stable order", () => {
  const addresses = localAddresses();
  expect(addresses.filter(({ address }) => address.startsWith("127.") || address === "::1")).toEqual([]);
  expect(localAddresses()).toEqual(addresses);
});

it("lists all NICs except loopback, including those without an address", () => {
  const head = "Inter-|   Receive\n face |bytes\n";
  writeFileSync(join(folder, "theirs"), `${head}    lo: 1 2\n  hb0: 0 0\nenp0s3: 5 6\n`);
  addProcess("net-of", "x", "theirs");
  expect(networkInterfaceNames(join(folder, "net-of"))).toEqual(["enp0s3", "hb0"]);
});
