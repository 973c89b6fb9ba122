/** The disk agent and Filesystem, each on a real ext4 in namespaces of its own: both must do the same. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it, onTestFinished } from "vitest";
import { canRunOcf, shellProgram } from "./testing/ocf-agent.ts";

const stock = "/usr/lib/ocf/resource.d/heartbeat/Filesystem";
const ours = join(import.meta.dirname, "../ocf/disk");

/** `act` prints the exit code and how often the disk is mounted then. The kernel frees the loop device with descriptor 9. */
const setUp = `
mkdir disk other; ln -s /usr/lib/ocf/lib lib
truncate -s 8M image; mkfs.ext4 -q image
device=$(losetup --find --show image) || exit
exec 9< "$device"; losetup --detach "$device"
export OCF_ROOT=$PWD HA_LOGFACILITY=none OCF_RESOURCE_INSTANCE=disk
export OCF_RESKEY_device=$device OCF_RESKEY_directory=$PWD/disk OCF_RESKEY_fstype=ext4
act() { for action; do "$AGENT" "$action" 9<&-; printf '%s:%s ' $? "$(grep -c "^$device " /proc/mounts)"; done; }
`;

/** A star marks each action that was handed to Filesystem. */
async function outcome(agent: string, script: string): Promise<string> {
  const cwd = await mkdtemp(join(tmpdir(), "bulkhead-disk-"));
  onTestFinished(() => rm(cwd, { recursive: true }));
  await shellProgram(cwd, "resource.d/heartbeat/Filesystem", `printf '*'; exec ${stock} "$@"`);
  const env = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", AGENT: agent };
  const args = ["--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c", setUp + script];
  return (await promisify(execFile)("unshare", args, { cwd, env })).stdout.trim();
}

describe.skipIf(!canRunOcf || !existsSync("/dev/loop-control"))("disk", () => {
  it.each([
    ["the plain case", "act start monitor; OCF_CHECK_LEVEL=10 act monitor; act stop", "0:1 0:1 0:1 0:0"],
    ["repeated actions", "act monitor stop start start", "*7:0 *0:0 0:1 *0:1"],
    ["options", "OCF_RESKEY_options=ro,noatime act start; findmnt -no VFS-OPTIONS disk", "0:1 ro,noatime"],
    ["a missing mount point", "rmdir disk; act start stop", "*0:1 0:0"],
    ["a link as mount point", "rmdir disk; ln -s other disk; act start monitor stop", "*0:1 *0:1 *0:0"],
    ["a missing device", 'act start; OCF_RESKEY_device="$PWD/gone" act stop', "0:1 *0:0"],
    ["a refused option", "OCF_RESKEY_options=nonsense act start", "*1:0"],
    ["a bind mount", "act start; mount --bind disk other; act stop", "0:1 *0:0"],
    ["a mount below it", "act start; mkdir disk/a; mount -t tmpfs a disk/a; act stop", "0:1 *0:0"],
    ["a mount that it would hide", "mkdir disk/a; mount -t tmpfs a disk/a; act start", "*6:0"],
    ["an open file", "act start; { sleep 60 & } > disk/file; act stop", "0:1 *0:0"],
    ["a disk that somebody unmounted", "act start; umount disk; act monitor", "0:1 *7:0"],
    ["a clone", "OCF_RESKEY_CRM_meta_clone_max=2 act start", "*6:0"],
  ])("does what Filesystem does with %s", async (_, script, expected) => {
    const outcomes = await Promise.all([ours, stock].map((agent) => outcome(agent, script)));
    expect(outcomes).toEqual([expected, expected.replaceAll("*", "")]);
  });
});
