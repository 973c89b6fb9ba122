/** Reads the SELinux labels of directories, and the recent denials. */
import { join } from "node:path";
import type { ReportValue } from "@bulkhead/core/doctor";
import type { RunCommand } from "@bulkhead/runtime";
import { textOf } from "../base/system-files.ts";

const denial =
  /audit\((\d+)\..*?(avc: +denied .* scontext=\w+:\w+:(\w+).* tcontext=\w+:\w+:(\w+).* permissive=0)/g;
const denialsMax = 64;
const dayMs = 86_400_000;

export async function selinuxFacts(
  run: RunCommand,
  root: string,
  directories: readonly string[],
): Promise<ReportValue<"selinux">> {
  if (textOf(join(root, "sys/fs/selinux/enforce")).trim() !== "1") return null;
  const labels = directories.map(async (path) => {
    // The standby doesn't have a shared disk's directory.
    const type = (await run("stat", ["-L", "-c", "%C", "--", path])).stdout.trim().split(":")[2];
    return type === undefined ? [] : [{ path, type }];
  });
  // Without auditd, the kernel logs the denials.
  const logs = await run("sh", [
    "-c",
    '{ cat "$0"; journalctl -k -o cat --since -1d; } | grep -a "avc: *denied" | tail -n 2000',
    join(root, "var/log/audit/audit.log"),
  ]);
  const denials = new Map(
    [...logs.stdout.matchAll(denial)]
      .filter(([, seconds]) => Date.now() - Number(seconds) * 1000 < dayMs)
      .map(([, , line = "", domain = "", type = ""]) => [
        `${domain} ${type}`,
        { domain, type, text: line.slice(0, 500) },
      ]),
  );
  return { labels: (await Promise.all(labels)).flat(), denials: [...denials.values()].slice(-denialsMax) };
}
