import { mkdirSync, mkdtempSync, rmSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type RunCommand, thisBoot } from "@bulkhead/runtime";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { pendingReboot } from "./pending-reboot.ts";
import { systemFactsReader } from "./system-facts.ts";

const hourMs = 3_600_000;
const none = { state: "none", reason: null };
const rocky = 'ID="rocky"\nID_LIKE="rhel centos fedora"\n';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "bulkhead-facts-"));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

function write(files: Record<string, string>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
}

const rpm = (stdout: string) => vi.fn<RunCommand>(async () => ({ code: 3, stdout, stderr: "" }));
const check = (bootedAt = Date.now() - hourMs, run = rpm("")) => pendingReboot({ root, bootedAt, run });

describe("a pending reboot", () => {
  it.each(["ID=debian", "ID=ubuntu\nID_LIKE=debian"])("follows /run/reboot-required on %j", async (os) => {
    write({ "etc/os-release": os });
    expect(await check()).toEqual(none);
    write({ "run/reboot-required": "" });
    expect(await check()).toEqual({ state: "required", reason: expect.stringContaining("reboot-required") });
    write({ "run/reboot-required.pkgs": "libc6\ndbus\nlibc6\na\nb\nc\nd\ne\n" });
    expect((await check()).reason).toBe("Updated after the last boot: libc6, dbus, a, b, c and 2 more.");
  });

  it("follows /run/reboot-needed on SUSE", async () => {
    write({ "usr/lib/os-release": 'ID="sles"' });
    expect(await check()).toEqual(none);
    write({ "run/reboot-needed": "" });
    expect((await check()).state).toBe("required");
  });

  it("counts a kernel that was installed after the boot, whatever its build time", async () => {
    write({ "etc/os-release": "ID=debian", "boot/vmlinuz-0-rescue-1": "", "boot/config-6.1.0-9": "" });
    symlinkSync("missing", join(root, "boot/vmlinuz"));
    expect(await check()).toEqual(none);
    write({ "boot/vmlinuz-6.1.0-9-amd64": "", "boot/vmlinuz-6.1.0-10-amd64": "" });
    utimesSync(join(root, "boot/vmlinuz-6.1.0-10-amd64"), 1, 1);
    expect((await check()).reason).toBe("Kernel 6.1.0-10-amd64 was installed after the last boot.");
    expect(await check(Date.now() + hourMs)).toEqual(none);
  });

  it("compares the install times of core packages with the boot on RHEL", async () => {
    write({ "etc/os-release": rocky, "etc/dnf/plugins/needs-restarting.d/own.conf": "openssl-libs\n" });
    const run = rpm("100 kernel\npackage kernel-rt is not installed\n300 glibc\n300 glibc\n100 systemd\n");
    expect(await check(200_000, run)).toEqual({
      state: "required",
      reason: "Updated after the last boot: glibc.",
    });
    expect(run.mock.calls[0]?.[1]).toEqual(expect.arrayContaining(["kernel", "glibc", "openssl-libs"]));
    expect(await check(400_000, run)).toEqual(none);
  });

  it.each([rocky, "ID=arch", ""])("is unknown on %j if nothing can be asked", async (os) => {
    write({ "etc/os-release": os });
    expect((await check()).state).toBe("unknown");
  });
});

describe("the system facts", () => {
  it("keep their boot time until the clock is set", async () => {
    write({ "etc/os-release": 'PRETTY_NAME="Debian GNU/Linux 12 (bookworm)"\nID=debian\n' });
    // A clock that follows the uptime exactly, however long the test takes.
    let bootedAt = 1_700_000_000_000;
    const clock = { nowMs: () => bootedAt + thisBoot().ageMs, monotonicMs: () => 0 };
    const read = systemFactsReader({ root, clock, run: rpm("") });
    const first = await read();
    expect(first).toMatchObject({ name: "Debian GNU/Linux 12 (bookworm)", bootId: thisBoot().bootId });
    bootedAt += 20;
    expect(await read()).toEqual(first);
    bootedAt += hourMs;
    expect(Math.round(((await read()).bootedAt - first.bootedAt) / hourMs)).toBe(1);
  });

  it("query rpm once a minute, or when asked to", async () => {
    write({ "etc/os-release": rocky });
    let atMs = 0;
    const run = rpm("1 glibc\n");
    const read = systemFactsReader({ root, clock: { nowMs: Date.now, monotonicMs: () => atMs }, run });
    for (atMs = 0; atMs <= 60_000; atMs += 5_000) await read();
    expect(run).toHaveBeenCalledTimes(2);
    await read({ isFresh: true });
    expect(run).toHaveBeenCalledTimes(3);
  });
});
