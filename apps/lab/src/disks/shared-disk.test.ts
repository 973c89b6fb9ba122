/** Loop devices belong to the whole machine, so every node and lab competes for them. */
import { execFileSync } from "node:child_process";
import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { preflight } from "../preflight.ts";
import { attachSharedDisk } from "./shared-disk.ts";

const { tiers } = await preflight();

test.skipIf(!tiers.includes("back"))(
  "a disk is released when its last user has gone, even if its device is taken again at once",
  async () => {
    const directory = mkdtempSync(join(tmpdir(), "bulkhead-disk-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const image = join(directory, "disk.img");
    writeFileSync(image, Buffer.alloc(4096));
    const disk = await attachSharedDisk(image);
    const user = openSync(disk.device, "r");
    const released = disk.release().then(() => "released");
    expect(await Promise.race([released, sleep(300, "in use")])).toBe("in use");

    closeSync(user);
    const next = execFileSync("losetup", ["--find", "--show", image], { encoding: "utf8" }).trim();
    onTestFinished(() => void execFileSync("losetup", ["--detach", next]));
    expect(await released).toBe("released");
  },
);
