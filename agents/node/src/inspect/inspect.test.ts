import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { RunCommand } from "@bulkhead/runtime";
import { expect, it, onTestFinished } from "vitest";
import { watchedMounts } from "../machine/disks.ts";
import { automaticUpdates } from "./automatic-updates.ts";
import { bootUnitReader } from "./boot-units.ts";
import { conntrackTable } from "./conntrack.ts";
import { loggedPauses } from "./pauses.ts";

const printing =
  (output: (args: readonly string[]) => string): RunCommand =>
  async (_, args) => ({ code: 0, stdout: output(args), stderr: "" });

function rootWith(files: Record<string, string>): string {
  const root = mkdtempSync(join(tmpdir(), "bulkhead-inspect-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return root;
}

it.each<[Record<string, string[]>, boolean]>([
  [{ a: ["disabled", "b"], b: ["enabled"] }, true],
  [{ a: ["masked", "b"], b: ["enabled"] }, false],
  [{ a: ["disabled", "b"], b: ["static", "a"] }, false],
  [{ a: ["generated", "multi-user.target"] }, true],
  [{ a: ["enabled-runtime", "multi-user.target"] }, false],
])("with the states and parents %j, a starts at boot: %s", async (units, startsAtBoot) => {
  const run = printing((args) => units[args.at(-1) ?? ""]?.[args[0] === "show" ? 1 : 0] ?? "");
  expect(await bootUnitReader(run)("a")).toMatchObject({ startsAtBoot });
});

it("a program that fails is not taken for a clean result", async () => {
  const run: RunCommand = async () => ({ code: 1, stdout: "", stderr: "Access denied" });
  await expect(bootUnitReader(run)("a")).rejects.toThrow("Access denied");
  await expect(loggedPauses(run)).rejects.toThrow("Access denied");
  await expect(automaticUpdates(run, "/", [])).rejects.toThrow("Access denied");
});

it.each([
  ["dnf-automatic.timer", "apply_updates = no", null],
  ["dnf-automatic-install.timer", "apply_updates = no", { reboots: false, packages: ["corosync", "sbd"] }],
  [
    "dnf5-automatic.timer",
    "apply_updates = True\nreboot = when-needed\n[base]\nexcludepkgs=coro*, x",
    { reboots: true, packages: ["sbd"] },
  ],
])("reads %s with %j", async (timer, settings, expected) => {
  const run = printing((args) =>
    args
      .slice(2)
      .map((unit) => `ActiveState=${unit === timer ? "" : "in"}active`)
      .join("\n\n"),
  );
  const found = await automaticUpdates(run, rootWith({ "etc/dnf/automatic.conf": settings }), [
    "corosync",
    "sbd",
  ]);
  expect(found).toEqual(expected && { tool: "dnf-automatic", timer, ...expected });
});

it("adds up the evicted connections of all CPUs", () => {
  const proc = rootWith({
    "sys/net/netfilter/nf_conntrack_count": "7\n",
    "sys/net/netfilter/nf_conntrack_max": "64\n",
    "net/stat/nf_conntrack": "entries  drop early_drop\n07  ff 0a\n07  ff 10\n",
  });
  expect(conntrackTable(proc)).toEqual({ entries: 7, max: 64, evicted: 26 });
});

it("watches each writable local disk once, and no network file system", () => {
  const mountinfo = String.raw`1 0 8:1 / / ro - ext4 /dev/sda1 rw
2 1 8:1 /etc /etc rw - ext4 /dev/sda1 rw
3 1 8:2 / /boot ro - ext4 /dev/sda2 rw
4 1 0:4 / /var/log ro - nfs4 nas:/log rw
5 1 0:5 / /run ro - tmpfs run rw
6 1 0:6 / /home ro - tmpfs none rw
7 1 8:3 / /srv/pg\040wal ro master:3 - xfs /dev/sdb rw
8 1 8:4 / /image ro - ext4 /dev/sdc ro
9 1 8:5 / /swap ro - ext4 /dev/sdd rw`;
  expect(watchedMounts(mountinfo, ["/swap"])).toEqual(["/", "/run", "/srv/pg wal"]);
});
