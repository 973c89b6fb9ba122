/** Fetches a node's logs from its agent. Nothing is stored on the controller. */

import type { LogQuery, Missing, NodeLogs } from "@bulkhead/api";
import { nodeUnits, serverLogs } from "@bulkhead/core/fields";
import { createRefusal, fullUnitName, type Refusal, type RefusalText } from "@bulkhead/core/fleet";
import { type Masker, secretMasker } from "@bulkhead/core/secrets";
import { type JournalQuery, parseJournalPage } from "@bulkhead/protocol";
import type { FleetCache } from "../../base/fleet-cache.ts";
import type { LiveFleet } from "../../base/reports/live-fleet.ts";
import type { ClusterSecrets } from "../secrets/cluster-secrets.ts";
import type { NamedSecrets } from "../secrets/named-secrets.ts";
import type { AgentHub } from "./links/hub.ts";
import { logLines } from "./log-lines.ts";

export interface LogSources {
  fleetCache: FleetCache;
  live: LiveFleet;
  hub: Pick<AgentHub, "command" | "isOnline">;
  namedSecrets: Pick<NamedSecrets, "valuesOn">;
  clusterSecrets: Pick<ClusterSecrets, "values">;
}

/** Longer than the agent's own limit. */
const timeoutMs = 15_000;

/** Why the node cannot be asked for its logs now; null if it can. */
export function logsRefusal({ hub }: LogSources, name: string): Refusal | null {
  if (hub.isOnline(name)) return null;
  return unavailable(name, {
    reason: `${name} is not connected to the controller.`,
    fix: 'Check its power and network. On the machine, run "journalctl -u bulkhead-agent".',
  });
}

/** By default, it masks the secrets that this node was given. */
export async function fetchLogs(
  sources: LogSources,
  { name, unit, ...range }: LogQuery,
  masker?: Masker,
): Promise<NodeLogs | { refusals: Refusal[] } | Missing> {
  const { fleetCache, hub, namedSecrets, clusterSecrets } = sources;
  const known = nodeUnits(fleetCache.policyOf(name));
  // A server's log is a file, which cannot be merged with the journal.
  const files = serverLogs(fleetCache.policyOf(name)).map((log) => log.name);
  const file = files.find((each) => each === unit);
  const units = file ? [file] : known.filter((each) => unit === null || each === fullUnitName(unit));
  if (units.length === 0)
    return {
      missing: `Unit ${unit} of ${name}`,
      fix: `Logs are available only for Bulkhead's units and those in the fleet file: ${[...known, ...files].join(", ")}.`,
    };
  const refusal = logsRefusal(sources, name);
  if (refusal) return { refusals: [refusal] };
  const args = { query: JSON.stringify({ units, ...range } satisfies JournalQuery) };
  const { code, message, data } = await hub.command({ node: name, verb: "node.logs", args, timeoutMs });
  const masked = masker ?? secretMasker([...namedSecrets.valuesOn(name), ...clusterSecrets.values]);
  const page = parseJournalPage(data);
  if (code === "ok" && page.ok) {
    const { entries, hasMore } = page.value;
    return { units, lines: logLines(entries.slice(-range.lines), masked), hasMore };
  }
  const failure = code === "ok" && !page.ok ? page.problem : masked(message.slice(0, 1_000), "bulkhead");
  const reason = code === "timeout" ? `${name} did not answer within ${timeoutMs / 1000} s.` : failure;
  return { refusals: [unavailable(name, { reason, fix: "Try again, or run journalctl on the machine." })] };
}

function unavailable(name: string, text: Pick<RefusalText, "reason" | "fix">): Refusal {
  return createRefusal("B-node-logs", [["node", name]], {
    message: `Cannot read the logs of ${name}`,
    ...text,
  });
}
