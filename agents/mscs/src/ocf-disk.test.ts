/** Runs both disk agents and Filesystem on a real ext4 file system, each in its own namespaces. */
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
const guard = join(import.meta.dirname, "../ocf/filesystem");

/**
 * `act` prints the exit code and the disk's mount count. The kernel frees the loop device when descriptor 9
 * closes.
 */
const setUp = `
exec 8>&1; mkdir disk other; ln -s /usr/lib/ocf/lib lib
truncate -s 8M image; mkfs.ext4 -q image
device=$(losetup --find --show image) || exit
exec 9< "$device"; losetup --detach "$device"
export OCF_ROOT=$PWD HA_RSCTMP=$PWD/state HA_LOGFACILITY=none OCF_RESOURCE_INSTANCE=disk
export OCF_RESKEY_device=$device OCF_RESKEY_directory=$PWD/disk OCF_RESKEY_fstype=ext4
act() { for action; do "$AGENT" "$action" 9<&- 2> said; printf '%s:%s ' $? "$(grep -c "^$device " /proc/mounts)"; done; }
reason() { sed -n "s,$PWD/,,; s/ (PID [^)]*)//g; s/loop[0-9][0-9]*/loop/; s/^ocf-exit-reason://p" said | tail -n 1; }
claim() { perl -MFcntl -e 'print sysopen(F, $ARGV[0], O_RDONLY | O_EXCL) ? "free " : "held "' "$device"; }
ready() { for _ in $(seq 500); do [ ! -e "$top/ready" ] || return; sleep 0.02; done; }
hold() { perl -e "$1"'; open R, ">$ENV{top}/ready"; close R; sleep 60' "$device" 9<&- & ready; }
box() { unshare $1 sh -c "$2; : > $top/ready; exec sleep 60" 9<&- & box=$!; ready; }
export top=$PWD
`;

/** An asterisk marks each action that was delegated to Filesystem. */
async function outcome(agent: string, script: string): Promise<string> {
  const cwd = await mkdtemp(join(tmpdir(), "bulkhead-disk-"));
  onTestFinished(() => rm(cwd, { recursive: true }));
  await shellProgram(cwd, "resource.d/heartbeat/Filesystem", `printf '*' >&8; exec ${stock} "$@"`);
  const env = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", AGENT: agent };
  const args = ["--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c", setUp + script];
  return (await promisify(execFile)("unshare", args, { cwd, env })).stdout.trim();
}

describe.skipIf(!canRunOcf || !existsSync("/dev/loop-control"))("disk", () => {
  it.each([
    ["the plain case", "act start monitor; OCF_CHECK_LEVEL=10 act monitor; act stop", "0:1 0:1 0:1 0:0"],
    ["repeated actions", "act monitor stop start start", "7:0 0:0 0:1 *0:1"],
    ["options", "OCF_RESKEY_options=ro,noatime act start; findmnt -no VFS-OPTIONS -M disk", "0:1 ro,noatime"],
    ["a missing mount point", "rmdir disk; act start stop", "*0:1 0:0"],
    ["a link as mount point", "rmdir disk; ln -s other disk; act start monitor stop", "*0:1 0:1 0:0"],
    ["a missing device", 'act start; OCF_RESKEY_device="$PWD/gone" act stop', "0:1 0:0"],
    ["a refused option", "OCF_RESKEY_options=nonsense act start", "*1:0"],
    ["a bind mount", "act start; mount --bind disk other; act stop", "0:1 0:0"],
    ["a mount below it", "act start; mkdir disk/a; mount -t tmpfs a disk/a; act stop", "0:1 0:0"],
    ["a mount that it would hide", "mkdir disk/a; mount -t tmpfs a disk/a; act start", "*6:0"],
    ["an open file", "act start; { sleep 60 & } > disk/file; act stop", "0:1 0:0"],
    ["a disk that was unmounted manually", "act start; umount disk; act monitor", "0:1 7:0"],
    ["a clone", "OCF_RESKEY_CRM_meta_clone_max=2 act start", "*6:0"],
  ])("behaves like Filesystem with %s", async (_, script, expected) => {
    const outcomes = await Promise.all([ours, stock].map((agent) => outcome(agent, script)));
    expect(outcomes).toEqual([expected, expected.replaceAll("*", "")]);
  });

  const killed = "disk was in use: killed perl";
  it.each([
    ["a shell that ignores SIGTERM", `hold '$SIG{TERM} = "IGNORE"; chdir "disk"'`, killed],
    ["an open file after a lazy unmount", `hold 'open F, ">disk/f"'; umount -l disk`, killed],
    [
      "a program on the disk",
      "cp /bin/sleep disk; disk/sleep 60 & sleep 0.2",
      "disk was in use: killed sleep",
    ],
    [
      "a socket",
      `hold 'use Socket; socket S, AF_UNIX, SOCK_STREAM, 0; bind S, pack_sockaddr_un "disk/s"'`,
      killed,
    ],
    ["a raw writer", `hold 'open F, "+<", $ARGV[0]'`, killed],
    ["a frozen file system", "fsfreeze --freeze disk", ""],
    [
      "a loop device",
      "truncate -s 2M disk/i; mkfs.ext2 -q disk/i; mount disk/i other",
      "disk was in use: detached /dev/loop",
    ],
    ["a loop device on the device", 'losetup --find "$device"', "disk was in use: detached /dev/loop"],
    [
      "an overlay",
      `mkdir disk/u disk/w low; mount -t overlay o -o lowerdir=low,upperdir=$top/disk/u,workdir=$top/disk/w other; hold 'chdir "other"'`,
      killed,
    ],
    ["a mount that a user namespace has locked", "box -Urm :", "disk was in use: killed sleep"],
    [
      "a namespace without a process",
      `box -m :; perl -e 'open F, "/proc/'$box'/ns/mnt"; kill 9, '$box'; sleep 60' 9<&- & wait $box`,
      "disk was in use: unmounted it in a mount namespace without processes",
    ],
  ])("releases a device that is held by %s", async (_, holder, reason) => {
    expect(await outcome(guard, `act start; ${holder}; act stop; claim; reason`)).toBe(
      `*0:1 0:0 free ${reason}`.trim(),
    );
  });

  it("takes the disk from a container, whose writes then fail", async () => {
    const script = `act start; box -m "mount --bind disk other; umount disk"; umount disk; claim; act monitor stop monitor; claim
      nsenter -t $box -m touch $top/other/late 2>&1 | grep -o Read-only`;
    expect(await outcome(ours, script)).toBe("0:1 held 1:0 0:0 7:0 free Read-only");
  });

  it("fails to stop rather than kill a cluster daemon", async () => {
    const script = `act start; hold '$0 = "corosync"; chdir "disk"'; OCF_RESKEY_CRM_meta_timeout=4000 act stop; claim; reason`;
    expect(await outcome(ours, script)).toMatch(
      /^0:1 1:\d held Cannot release disk: still in use by (sh, )?corosync$/,
    );
  });

  /** EXT4_IOC_SHUTDOWN without a log flush. */
  const shutDown = `perl -e 'open F, "disk"; ioctl F, 0x8004587d, $flags = pack "L", 2 or die'`;
  it.each([
    ["was aborted", "act start; mount -o remount,abort disk", "1:1"],
    ["was shut down", `act start; ${shutDown}`, "1:1"],
    ["is full", "act start; cat /dev/zero > disk/all", "0:1"],
    ["is read-only on purpose", "export OCF_RESKEY_options=noatime,ro; act start", "0:1"],
  ])("checks a file system that %s", async (_, script, expected) => {
    expect(await outcome(guard, `${script}; act monitor stop; claim`)).toBe(`*0:1 ${expected} 0:0 free`);
  });
});
