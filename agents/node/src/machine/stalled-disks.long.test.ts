/** Stalls real file systems, whose loop devices lie on a frozen one. */
import { execFile, execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { systemClock } from "@bulkhead/runtime";
import { expect, it, onTestFinished } from "vitest";
import { stalledDiskReader } from "./stalled-disks.ts";

it.skipIf(process.getuid?.() !== 0).each(["ext4", "btrfs"])(
  "a stalled disk with %s is reported until it continues",
  async (type) => {
    const directory = mkdtempSync("/var/tmp/bh-stall-");
    const sh = (script: string) => execFileSync("sh", ["-ec", script], { cwd: directory, stdio: "pipe" });
    onTestFinished(() => {
      sh("fsfreeze --unfreeze below || true; umount above || true; umount --lazy below");
      rmSync(directory, { recursive: true });
    });
    sh(`mkdir below above; truncate -s 400M disk; mkfs.ext4 -q disk; mount -o loop disk below
      truncate -s 200M below/disk; mkfs.${type} -q below/disk; mount -o loop below/disk above; sync -f above`);
    const path = `${directory}/above`;
    const read = stalledDiskReader(systemClock, () => [path]);
    expect(read()).toEqual([]);

    sh("fsfreeze --freeze below");
    const written = new Promise((resolve) =>
      execFile("dd", ["if=/dev/zero", `of=${path}/file`, "count=8", "conv=fsync"], resolve),
    );
    await expect.poll(read, { interval: 1_000, timeout: 30_000 }).toEqual([path]);

    sh("fsfreeze --unfreeze below");
    await written;
    await expect.poll(read, { interval: 1_000, timeout: 10_000 }).toEqual([]);
  },
  60_000,
);
