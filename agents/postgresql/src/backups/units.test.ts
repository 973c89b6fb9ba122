import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { defaultPaths } from "../server/machine.ts";
import type { BackupContext } from "./context.ts";
import { installUnits, serverFiles, skippedRuns } from "./units.ts";

it("restarts the server for a new version, also if systemd's first reload fails", async () => {
  const directory = mkdtempSync(join(tmpdir(), "bulkhead-units-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const systemd = { isFailing: false, verbs: [] as (string | undefined)[] };
  const run: BackupContext["run"] = (_, [verb]) => {
    systemd.verbs.push(verb);
    return Promise.resolve({ code: systemd.isFailing ? 1 : 0, stdout: "", stderr: "" });
  };
  const host = { run, stateDir: directory, paths: { ...defaultPaths, units: directory } } as BackupContext;
  const install = (version: string) =>
    installUnits(host, serverFiles(host.paths, { version, major: 15, full: [] }));
  await install("2.45");
  systemd.isFailing = true;
  await expect(install("2.55.1")).rejects.toThrow("daemon-reload");
  Object.assign(systemd, { isFailing: false, verbs: [] });
  await install("2.55.1");
  await install("2.55.1");
  expect(systemd.verbs).toEqual([
    "daemon-reload",
    "is-enabled",
    "restart",
    "is-enabled",
    "reload-or-restart",
  ]);
});

it.each([
  ["Europe/Berlin", "02:30", { isSunday: true, time: "2027-03-28 03:30" }],
  ["Africa/Cairo", "00:15", { isSunday: false, time: "2027-04-30 01:15" }],
  ["Europe/Berlin", "03:00", undefined],
  ["UTC", "02:30", undefined],
])("in %s, makes up for the day without %s", (zone, dailyAt, expected) => {
  vi.stubEnv("TZ", zone);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(skippedRuns(dailyAt, 2027)[0]).toEqual(expected);
});
