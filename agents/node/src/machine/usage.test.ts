import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { parseUsageReport } from "@bulkhead/protocol";
import type { RunCommand } from "@bulkhead/runtime";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { updateCounter } from "./pending-updates.ts";
import { watchUsage } from "./usage.ts";

let root: string;
let atMs: number;
const clock = { nowMs: () => atMs, monotonicMs: () => atMs, after: () => () => {} };

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "bulkhead-usage-"));
  atMs = 0;
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

function write(files: Record<string, string>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
    utimesSync(join(root, path), atMs / 1000, atMs / 1000);
  }
}

const printing = (stdout: string) => vi.fn<RunCommand>(async () => ({ code: 0, stdout, stderr: "" }));

describe("CPU, memory and disks", () => {
  const stat = (ticks: string) => ({ "proc/stat": `cpu  ${ticks}\ncpu0 0\ncpu1 0\nctxt 1\n` });
  const meminfo = { "proc/meminfo": "MemTotal:  4000 kB\nMemFree:  100 kB\nMemAvailable:  3000 kB\n" };
  const disk = { totalBytes: 100, freeBytes: 30, totalInodes: 0, freeInodes: 0 };
  const readDisks = () => ["/", "/run"].map((path) => ({ ...disk, path }));
  const watch = () => watchUsage({ root, clock, run: printing(""), readDisks });

  it("counts neither I/O wait nor cache, and averages over at least 5 s", () => {
    write({ ...stat("0 0 0 0 0 0 0 0 0 0"), ...meminfo, "sys/fs/cgroup/cpu.stat": "usage_usec 1\n" });
    const read = watch();
    expect(parseUsageReport(read()).ok).toBe(true);
    atMs = 10_000;
    write(stat("300 0 100 1000 500 0 0 100 200 0"));
    expect(read()).toMatchObject({
      cpu: { percent: 25, cores: 2 },
      memory: { usedBytes: 1_024_000, totalBytes: 4_096_000 },
      disks: [{ path: "/", usedBytes: 70, totalBytes: 100 }],
    });
    atMs += 10;
    expect(read().cpu.percent).toBe(25);
    atMs += 10_000;
    expect(read().cpu.percent).toBe(0);
  });

  it.each([
    ["50000 100000", "2000\n", { percent: 80, cores: 0.5 }, 2_000],
    ["max 100000", "max\n", { percent: 20, cores: 2 }, 4_096_000],
  ])("measures a container against its own limits: %s", (...[cpuMax, memoryMax, cpu, totalBytes]) => {
    write({
      ...stat("0 0 0 0"),
      ...meminfo,
      "sys/fs/cgroup/cgroup.type": "domain\n",
      "sys/fs/cgroup/cpu.stat": "usage_usec 0\n",
      "sys/fs/cgroup/cpu.max": `${cpuMax}\n`,
      "sys/fs/cgroup/memory.current": "900\n",
      "sys/fs/cgroup/memory.max": memoryMax,
      "sys/fs/cgroup/memory.stat": "inactive_file 300\nactive_file 100\n",
    });
    const read = watch();
    atMs = 10_000;
    write({ "sys/fs/cgroup/cpu.stat": "usage_usec 4000000\n" });
    expect(read()).toMatchObject({ cpu, memory: { usedBytes: 500, totalBytes } });
  });
});

describe("pending updates", () => {
  const aptList = "var/lib/apt/lists/deb.debian.org_InRelease";
  const apt = `Inst linux-image-6.1.0-40-amd64 (6.1.153-1 Debian-Security:12/stable-security [amd64])
Inst libssl3 [3.0.15-1] (3.0.17-1 Debian:12.12/stable, Debian-Security:12/stable-security [amd64])
Inst debian-security-support [1:12] (1:13 Debian:12.12/stable [all])
Conf libssl3 (3.0.17-1 Debian-Security:12/stable-security [amd64])`;
  const zypper = "S | Repository | Name\n--+--\nv | Update | curl | 8.0 | 8.1\nv  | Update | vim | 9.0 | 9.1";

  it.each([
    ["debian", aptList, apt, 1],
    [
      "rocky",
      "var/cache/dnf/baseos-1/repodata/repomd.xml",
      "update a.noarch\n\nupdate a.noarch\nupdate b.i686",
      null,
    ],
    ["sles", "var/cache/zypp/raw/update/repodata/repomd.xml", zypper, null],
  ])("counts them on %s, but not without package lists", async (...[id, list, output, security]) => {
    write({ "etc/os-release": `ID=${id}` });
    const read = updateCounter({ root, clock, run: printing(output) });
    expect(read(true)).toEqual({ state: "unknown", reason: expect.stringContaining("No package lists") });
    write({ [list]: "" });
    atMs = 60_000;
    expect(read(true)).toEqual({ state: "counting" });
    await setImmediate();
    expect(read(true)).toEqual({ state: "counted", count: 2, security, listsAgeMs: 60_000 });
  });

  it("starts no process during the agent's start, or until lists or packages change", async () => {
    write({ "etc/os-release": "ID=debian", [aptList]: "", "var/lib/dpkg/status": "" });
    const run = printing(apt);
    const read = updateCounter({ root, clock, run });
    const stateAfter = async (ms: number) => {
      atMs += ms;
      const [{ state }] = [read(true), read(true)];
      await setImmediate();
      return [state, run.mock.calls.length];
    };
    expect(await stateAfter(29_000)).toEqual(["counting", 0]);
    expect(await stateAfter(1_000)).toEqual(["counting", 1]);
    expect(await stateAfter(86_400_000)).toEqual(["counted", 1]);
    write({ "var/lib/dpkg/status": "patched" });
    expect(await stateAfter(1_000)).toEqual(["counting", 2]);
    write({ [aptList]: "newer" });
    expect(await stateAfter(1_000)).toEqual(["counting", 2]);
    expect(await stateAfter(30_000)).toEqual(["counting", 3]);
  });

  it("reports a failure instead of zero, and retries only on request", async () => {
    write({ "etc/os-release": "ID=debian", [aptList]: "" });
    const run = printing("");
    run.mockResolvedValueOnce({ code: 100, stdout: "", stderr: "W: x\nE: Unmet dependencies.\n" });
    const read = updateCounter({ root, clock, run });
    atMs = 60_000;
    read(false);
    await setImmediate();
    atMs += 3_600_000;
    expect(read(false)).toEqual({ state: "unknown", reason: "apt-get failed: E: Unmet dependencies." });
    expect(run).toHaveBeenCalledTimes(1);
    read(true);
    await setImmediate();
    expect(read(true)).toMatchObject({ state: "counted", count: 0 });
  });
});
