import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Execute } from "@bulkhead/runtime";
import { expect, it, onTestFinished } from "vitest";
import { driversOf } from "./drivers.ts";

const files = "hpwdt.ko i6300esb.ko.zst iTCO_wdt.ko ib700wdt.ko simatic-ipc-wdt.ko.xz softdog.ko watchdog.ko";
const listing =
  (code: number): Execute =>
  async () => ({ code, stdout: files.replaceAll(" ", "\n"), stderr: "" });

/** The parts of sysfs that these drivers create, when they are loaded in this order. */
function sysWith(drivers: string[]) {
  const sys = mkdtempSync(join(tmpdir(), "bulkhead-sys-"));
  onTestFinished(() => rmSync(sys, { recursive: true }));
  const create = (path: string) => mkdirSync(join(sys, path), { recursive: true });
  for (const [index, name] of drivers.entries()) {
    for (const path of ["class/misc/watchdog", "module/watchdog", `module/${name}`]) create(path);
    if (["ipmi_watchdog", "ib700wdt"].includes(name)) continue;
    const entry = `class/watchdog/watchdog${index}`;
    create(entry);
    if (name === "softdog") writeFileSync(join(sys, entry, "identity"), "Software Watchdog\n");
    if (name !== "iTCO_wdt") continue;
    create(`${entry}/device/driver`);
    symlinkSync(`../../../../module/${name}`, join(sys, entry, "device/driver/module"));
  }
  return sys;
}

it.each([
  ["/dev/watchdog", [], null],
  ["/dev/watchdog1", ["iTCO_wdt"], null],
  ["/dev/watchdog", ["ipmi_watchdog"], ["ipmi_watchdog"]],
  ["/dev/watchdog", ["ib700wdt"], ["ib700wdt"]],
  ["/dev/watchdog", ["simatic_ipc_wdt"], ["simatic_ipc_wdt"]],
  ["/dev/watchdog", ["i6300esb", "iTCO_wdt", "softdog"], ["i6300esb"]],
  ["/dev/watchdog", ["iTCO_wdt", "i6300esb"], ["iTCO_wdt"]],
  ["/dev/watchdog1", ["iTCO_wdt", "i6300esb"], ["iTCO_wdt", "i6300esb"]],
  ["/dev/watchdog2", ["iTCO_wdt", "built_in", "softdog"], ["iTCO_wdt", "softdog"]],
])("%s with the drivers %j needs %j", async (device, loaded, expected) => {
  expect(await driversOf(listing(0), device, sysWith(loaded))).toEqual(expected);
});

it("gives no answer if the modules cannot be listed, so that the recorded ones stay", async () => {
  expect(await driversOf(listing(1), "/dev/watchdog", sysWith(["i6300esb"]))).toBeNull();
});
