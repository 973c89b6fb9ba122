/** The "disk full" fault: allocates a file system's free space, and releases it. */
import type { RunResult } from "../run.ts";

/** Runs a command in a node. */
type Exec = (argv: string[], input?: string, timeoutMs?: number) => Promise<RunResult>;

const fileName = ".bulkhead-lab-fill";

/** Prints a mount point of each lab disk. All other file systems of a node take their space from the host. */
const listMounts = `for disk in /dev/disk/by-id/bulkhead-lab-*; do findmnt -nfo TARGET --source "$disk"; done`;

/**
 * Allocates space without writing it, so that a full lab disk does not fill the host's disk. Also takes the blocks that ext4
 * reserves for root, or services running as root would not notice. Stops when no block is left.
 */
const fillScript = `
[ -d "$1" ] || { echo "Directory $1 does not exist." >&2; exit 1; }
mounts=$(${listMounts})
file=
while read -r at; do
  [ -z "$at" ] || [ "$(stat -Lc %d "$at")" != "$(stat -Lc %d "$1")" ] || file="$at/${fileName}"
done <<END
$mounts
END
if [ -z "$file" ]; then
  echo "$1 is not on a lab disk, so filling it would use up this machine's own disk or memory." \\
    "Lab disks on this node: $(echo \${mounts:-none})." >&2
  exit 1
fi
at=0 step=$((1024 * 1024 * 1024))
while [ "$step" -ge 4096 ]; do
  if fallocate --offset "$at" --length "$step" "$file" 2>/dev/null; then at=$((at + step)); else step=$((step / 2)); fi
done
stat -c %s "$file"
`;

/** Fills the lab disk that contains `path`. Resolves with the number of bytes allocated. */
export async function fillDisk(exec: Exec, path: string): Promise<number> {
  const { code, stdout, stderr } = await exec(["sh", "-c", fillScript, "fill", path]);
  if (code !== 0) throw new Error(stderr.trim() || `Cannot fill ${path}.`);
  return Number(stdout.trim());
}

/** Releases the allocated space on every lab disk that the node has mounted. */
export async function emptyDisks(exec: Exec): Promise<void> {
  // Without the sync, a power loss in the next seconds would bring the file back.
  const script = `${listMounts} | while read -r at; do
    if rm "$at/${fileName}" 2>/dev/null; then sync -f "$at"; fi
  done`;
  await exec(["sh", "-c", script]);
}
