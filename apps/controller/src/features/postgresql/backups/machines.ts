/** Asks the three machines of a repository for their version of pgBackRest, their room and their last backup. */
import type { BackupStatus } from "@bulkhead/core/mscs";
import { type AskSources, askDatabase } from "../../nodes/ask-database.ts";

export type MachineStatus = BackupStatus & { node: string };

/** An agent of 0.6.0 takes backups, but answers none of the requests that watch them. */
export function isWatchable({ live }: Pick<AskSources, "live">, node: string): boolean {
  return (live.get(node)?.agentLevel ?? 0) >= 2;
}

/** A machine that doesn't answer keeps its last status, because nothing says that its trouble is over. */
export async function askMachines(
  sources: AskSources,
  { stanza, nodes }: { stanza: string; nodes: readonly string[] },
  known: readonly MachineStatus[],
): Promise<MachineStatus[]> {
  const asking = nodes.map(async (node): Promise<MachineStatus[]> => {
    const answer =
      isWatchable(sources, node) &&
      (await askDatabase(sources, { node, timeoutMs: 10_000 }, { ask: "backupStatus", stanza }));
    return answer && answer.ok ? [{ ...answer.value, node }] : known.filter((one) => one.node === node);
  });
  return (await Promise.all(asking)).flat();
}
