/** Detects whether the node is a physical machine, a virtual machine or a container. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { NodePlatform } from "@bulkhead/core/fleet";
import type { RunCommand } from "@bulkhead/runtime";

type Virtualization = Pick<NodePlatform, "kind" | "technology">;

/** Enough to outlast a timeout during a busy boot, without spawning forever where the program is missing. */
const attemptsMax = 3;

/** The reader returns null if the platform is unknown. It spawns nothing once it knows. */
export function platformReader(root: string, run: RunCommand): () => Promise<NodePlatform | null> {
  const has = (path: string): boolean => existsSync(join(root, path));
  let known: Virtualization | null = null;
  let attempts = 0;
  return async () => {
    if (known === null && attempts < attemptsMax) {
      attempts += 1;
      known = (await detect(run)) ?? known;
    }
    return (
      known && {
        ...known,
        // The agent's sandbox hides /dev/watchdog.
        hasWatchdog: known.kind !== "container" && has("sys/class/misc/watchdog"),
        hasSbd: ["usr/sbin/sbd", "sbin/sbd", "usr/local/sbin/sbd"].some(has),
      }
    );
  };
}

async function detect(run: RunCommand): Promise<Virtualization | null> {
  for (const [kind, flag] of [
    ["container", "--container"],
    ["virtual", "--vm"],
  ] as const) {
    const technology = (await run("systemd-detect-virt", [flag])).stdout.trim();
    if (!/^[\w-]{1,32}$/.test(technology)) return null;
    if (technology !== "none") return { kind, technology };
  }
  return { kind: "metal", technology: null };
}
