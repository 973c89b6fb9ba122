/** Asks what a repository of Bulkhead's own backups can restore. */
import { type MscsGroup, newerStanza, stanzaOf, type TimeRange } from "@bulkhead/core/mscs";
import { type AskSources, askDatabase } from "../../nodes/ask-database.ts";
import { isWatchable } from "./machines.ts";

interface Subject {
  pair: string;
  nodes: readonly string[];
  group: MscsGroup;
}

const timeoutMs = 70_000;

/** Either node can read the repository, also while the database is down. Null if it is unknown. */
export async function askRanges(
  sources: AskSources,
  { nodes, group }: Subject,
  isCurrent: boolean,
): Promise<TimeRange[] | null> {
  const node = nodes.find((one) => sources.hub.isOnline(one) && isWatchable(sources, one));
  const resource = group.resources.find(({ type }) => type === "replicatedPostgresql")?.name;
  if (node === undefined || resource === undefined) return null;
  const answer = await askDatabase(
    sources,
    { node, timeoutMs },
    { ask: "restorable", group: group.name, resource, isCurrent },
  );
  return answer.ok ? answer.value.ranges : null;
}

/** Null also if the admin has chosen the stanza. */
export async function askNewerStanza(sources: AskSources, { pair, group }: Subject): Promise<string | null> {
  const { machine, stanza: chosen } = group.backup ?? {};
  if (!machine || chosen || !isWatchable(sources, machine)) return null;
  const stanza = stanzaOf(pair, group);
  const answer = await askDatabase(sources, { node: machine, timeoutMs }, { ask: "stanzas", stanza });
  return answer.ok ? newerStanza(stanza, answer.value.stanzas) : null;
}
