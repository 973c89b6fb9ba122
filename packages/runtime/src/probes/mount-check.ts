/**
 * Checks a mounted file system by creating, syncing and removing an empty file, because a cache can answer a read. A child outside the
 * agent's sandbox does that: the sandbox has its own, mostly read-only mounts, and a hung mount would block one of the agent's threads.
 */
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { hostname } from "node:os";
import { resolve } from "node:path";
import type { ProbeCheck, ProbeOutcome } from "@bulkhead/core/probes";
import { findAccount } from "../accounts.ts";
import type { HookLauncher } from "../hook-launcher.ts";
import { mountDirectory } from "../mount-usage.ts";

const codes = { passed: 0, unreadable: 10, missing: 11, unwritable: 12, killed: 137 };
/** For a busy machine to start the unit and report its result. A delay there says nothing about the mount. */
const launchMs = 30_000;

/**
 * A process that waits for a FUSE server can survive SIGKILL. It then keeps the lock, so later attempts never reach the mount, even
 * those of a restarted agent. Each mount ID has its own lock, so a new mount at the same path is checked again.
 */
const attempt = `
path=$1 name=$2 account=$3 locks=$4
mount_id() { findmnt --nocanonicalize --noheadings --raw --output ID --mountpoint "$1"; }
as_account() {
  case $account in
    "" | 0:0) "$@" ;;
    *) setpriv --reuid "\${account%:*}" --regid "\${account#*:}" "$groups" "$@" ;;
  esac
}
groups=--clear-groups
[ -z "$account" ] || groups=--init-groups
id=$(mount_id "$path")
exec 9>"$locks/$name-\${id##*[!0-9]}"
flock 9 || exit
# The slash triggers an automount.
owner=$(as_account stat --format %u:%g "$path/") || exit ${codes.unreadable}
[ -n "$id" ] || mount_id "$(as_account realpath "$path")" >/dev/null || exit ${codes.missing}
account=\${account:-$owner}
# Without truncation, so that a reader never finds the file empty.
usage=$(as_account stat --file-system --format '%S %b %f %a' "$path/") && printf '%s\\n%s\\n' "$path" "$usage" 1<>"$locks/$name.usage"
as_account sh -c 'rm -f "$0" && dd if=/dev/null of="$0" conv=excl,fsync status=none && rm "$0"' "$path/.$name" || exit ${codes.unwritable}
`;

/** The attempt writes to an unlinked file, because a stuck process would keep a pipe open. Exit code 0 keeps failures out of the journal. */
const supervisor = `
seconds=$1 locks=$2 attempt=$3
shift 3
for program in timeout findmnt flock setpriv; do
  command -v $program >/dev/null || { echo "$program is not installed"; exit 1; }
done
[ -d "$locks" ] || mkdir -p -m 700 "$locks" || exit
exec 3>"$locks/output-$$" 4<"$locks/output-$$"
rm "$locks/output-$$"
{ timeout --signal KILL "$seconds" sh -c "$attempt" sh "$@" "$locks" >&3 2>&3; } 2>/dev/null
code=$?
cat <&4 && echo "result $code"
`;

interface MountContext {
  timeoutMs: number;
  lockDirectory?: string;
}

/** Never rejects. */
export async function checkMount(
  launcher: HookLauncher,
  { path, user }: Extract<ProbeCheck, { kind: "mount" }>,
  { timeoutMs, lockDirectory = mountDirectory }: MountContext,
): Promise<ProbeOutcome> {
  const account = user === undefined ? null : await findAccount(user, null);
  if (account && "problem" in account) return { ok: false, text: account.problem, isUnasked: true };
  const ids = account ? `${account.uid}:${account.gid}` : "";
  const args = [String(timeoutMs / 1000), lockDirectory, attempt, resolve(path), fileNameFor(path), ids];
  let output = "";
  const failure = await launcher.run(
    {
      command: "/bin/sh",
      args: ["-c", supervisor, "sh", ...args],
      user: "root",
      group: null,
      timeoutMs: timeoutMs + launchMs,
      environment: {},
      isProbe: true,
    },
    {
      signal: new AbortController().signal,
      onOutput(piece: string): void {
        output += piece;
      },
    },
  );
  const lines = output.trim().split("\n");
  const code = /^result (\d+)$/.exec(lines.at(-1) ?? "")?.[1];
  if (code !== undefined) return outcomeOf(Number(code), lines.at(-2) ?? "", { path, timeoutMs });
  return { ok: false, text: lines.at(-1)?.slice(0, 200) || (failure?.text ?? "no result"), isUnasked: true };
}

function outcomeOf(
  code: number,
  lastLine: string,
  { path, timeoutMs }: { path: string; timeoutMs: number },
): ProbeOutcome {
  // The system's description of the error, without the program and the file's name.
  const error = lastLine.replace(/.*: /, "").slice(0, 100);
  const failed = (text: string): ProbeOutcome => ({ ok: false, text: `mount ${path} ${text}` });
  switch (code) {
    case codes.passed:
      return { ok: true, text: `mount ${path} is writable` };
    case codes.missing:
      return failed("is missing: nothing is mounted there");
    case codes.unreadable:
      return failed(`is not accessible: ${error}`);
    case codes.unwritable:
      return failed(`is not writable: ${error}`);
    case codes.killed:
      return { ...failed(`did not respond within ${timeoutMs} ms`), isTimeout: true };
    default:
      return { ok: false, text: lastLine.slice(0, 200) || `exit code ${code}`, isUnasked: true };
  }
}

/** Differs between the hosts that share the mount. It is stable, so an attempt removes the file that an interrupted attempt has left. */
function fileNameFor(path: string): string {
  const machine = existsSync("/etc/machine-id") ? readFileSync("/etc/machine-id", "utf8") : "";
  const digest = createHash("sha256").update([machine, hostname(), path].join("\n")).digest("hex");
  return `bulkhead-probe-${digest.slice(0, 12)}`;
}
