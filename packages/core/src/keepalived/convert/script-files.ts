/** Reviews an imported command, with the copies of its scripts that came with the host's configuration. */
import { hasWildcard } from "../parser/paths.ts";
import { reviewScript, type ScriptReview } from "../parser/script-review.ts";
import { findAll } from "../parser/statements.ts";
import { vipEntriesOf, vipOf } from "../parser/virtual-ips.ts";
import type { Command } from "./commands.ts";
import type { HostConfig } from "./host-configs.ts";

export function reviewCommand({ command, args = [] }: Command, config: HostConfig): ScriptReview {
  const entries = findAll(config.root, "vrrp_instance").flatMap(vipEntriesOf);
  const vips = entries.flatMap((entry) => vipOf(entry)?.address ?? []);
  return reviewScript([command, ...args], { read: (path) => copyOf(path, config), vips });
}

/** Looks only in the configuration's folder, because any other path would be a file of the importing machine. */
function copyOf(path: string, { file }: HostConfig): string | null {
  if (hasWildcard(path) || path.includes("/../")) return null;
  const name = /\/etc\/keepalived\/(.+)/.exec(path)?.[1] ?? path.slice(path.lastIndexOf("/") + 1);
  try {
    return file.include(`/etc/keepalived/${name}`)[0]?.text ?? null;
  } catch {
    // A file that is too large or unreadable must not stop the import.
    return null;
  }
}
