/** The "disk full" fault: allocates a file system's free space, and releases it. */
import type { RunResult } from "../run.ts";

/** Runs a command in a node. */
type Exec = (argv: string[], input?: string, timeoutMs?: number) => Promise<RunResult>;

const fileName = ".bulkhead-lab-fill";

/**
 * Allocates space without writing it, so that a full lab disk does not fill the host's disk. Also takes the blocks that ext4
 * reserves for root, or services running as root would not notice. Stops when no block is left.
 */
const fillScript = `
file="$1/${fileName}"
[ -d "$1" ] || { echo "Directory $1 does not exist." >&2; exit 1; }
at=0 step=$((1024 * 1024 * 1024))
while [ "$step" -ge 4096 ]; do
  if fallocate --offset "$at" --length "$step" "$file" 2>/dev/null; then at=$((at + step)); else step=$((step / 2)); fi
done
stat -c %s "$file"
`;

/** Fills the node's file system that contains `path`. Resolves with the number of bytes allocated. */
export async function fillDisk(exec: Exec, path: string): Promise<number> {
  const { code, stdout, stderr } = await exec(["sh", "-c", fillScript, "fill", path]);
  if (code !== 0) throw new Error(stderr.trim() || `Cannot fill ${path}.`);
  return Number(stdout.trim());
}

/** Releases the allocated space on every file system that the node has mounted. */
export async function emptyDisks(exec: Exec): Promise<void> {
  // Without the sync, a power loss in the next seconds would bring the file back.
  const script = `for at in / /srv/* /tmp /run /var /var/lib/postgresql; do
    if rm "$at/${fileName}" 2>/dev/null; then sync -f "$at"; fi
  done`;
  await exec(["sh", "-c", script]);
}
