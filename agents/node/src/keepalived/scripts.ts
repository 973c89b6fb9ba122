/** Reviews this host's probe and hook scripts before a switch, for lines that work only under keepalived. */
import { readFileSync, statSync } from "node:fs";
import type { WlbsPolicy } from "@bulkhead/core/wlbs";
import { orNull } from "../base/system-files.ts";

const scriptBytesMax = 256_000;
const warningsMax = 16;

export async function scriptWarnings(policy: WlbsPolicy): Promise<string[]> {
  const { reviewScript } = await import("@bulkhead/core/keepalived/parser");
  const vips = policy.vips.map(({ address }) => address);
  const warnings = policy.rules.flatMap((rule) => {
    // Not `probesOf`: the agent core must not load a service module's code.
    const probes = [rule.probe ?? [], rule.moreProbes ?? []].flat();
    const scripts = probes.flatMap(({ check }) => (check.kind === "script" ? check : []));
    return [...scripts, ...(rule.hooks ?? [])].flatMap(({ command, args }) => {
      const { warnings, unread } = reviewScript([command, ...(args ?? [])], { read, vips });
      const unknown = unread.map(
        (path) =>
          `The agent cannot read ${path}. Check that it exists, and that it neither stops keepalived nor looks for it.`,
      );
      return [...warnings, ...unknown].map((warning) => `rule ${rule.name}: ${warning}`.slice(0, 500));
    });
  });
  return [...new Set(warnings)].slice(0, warningsMax);
}

/** Anything but a small regular file counts as empty: it is not a script, and reading it could block. */
function read(path: string): string | null {
  return orNull(() => {
    const stats = statSync(path);
    return stats.isFile() && stats.size <= scriptBytesMax ? readFileSync(path, "utf8") : "";
  });
}
