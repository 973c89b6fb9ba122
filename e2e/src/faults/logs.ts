/** Saves the Pacemaker and Corosync logs of a failed or slow round, for troubleshooting. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inNode } from "../system.ts";

const logs = ["/var/log/pacemaker/pacemaker.log", "/var/log/corosync/corosync.log"];
/** How much to keep from the end of each log. This covers several minutes. */
const keptBytes = 2_000_000;

/** Writes files named NODE-LOG to `directory`. They are empty for an unreachable node. */
export async function saveLogs(
  directory: string,
  nodes: readonly string[],
  moreLogs: readonly string[] = [],
): Promise<void> {
  mkdirSync(directory, { recursive: true });
  for (const node of nodes) {
    for (const log of [...logs, ...moreLogs]) {
      const { stdout } = await inNode(node, ["tail", "-c", `${keptBytes}`, log]).catch(() => ({
        stdout: "",
      }));
      writeFileSync(join(directory, `${node}-${log.split("/").at(-1)}`), stdout);
    }
    const journal = await inNode(node, [
      "journalctl",
      "--merge",
      "--lines=3000",
      "--output=short-precise",
    ]).catch(() => null);
    writeFileSync(join(directory, `${node}-journal.log`), journal?.stdout ?? "");
  }
}
