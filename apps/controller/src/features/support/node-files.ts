/** The files of a support bundle that come from nodes: each one's last report and its logs. */

import type { FleetSnapshot, Missing, SupportBundle } from "@bulkhead/api";
import { nodeUnits } from "@bulkhead/core/fields";
import { closestNames, isSameName, logLineText } from "@bulkhead/core/fleet";
import type { Masker } from "@bulkhead/core/secrets";
import { fetchLogs } from "../nodes/node-logs.ts";
import { placesOf } from "../status/members.ts";
import { jsonText } from "./fleet-files.ts";
import type { Sources } from "./sources.ts";

type Collected = Pick<SupportBundle, "files" | "omitted">;

/** These limits keep a bundle small enough to attach, and its collection within the timeout of a request. */
const nodesMax = 50;
const charactersMax = 20_000_000;
const timeMsMax = 120_000;
const nodesAtOnce = 8;
const linesPerUnit = 1_000;

/** The named nodes and the members of the named clusters and pairs, or else all nodes. Those with problems come first. */
export function chosenNodes(fleet: FleetSnapshot, names: readonly string[]): string[] | Missing {
  const choices = [...fleet.nodes.map(({ name }) => ({ name, nodes: [name] })), ...placesOf(fleet)];
  const known = choices.map(({ name }) => name);
  const unknown = names.find((name) => !known.some((each) => isSameName(each, name)));
  if (unknown !== undefined)
    return {
      missing: `Node, cluster or pair ${unknown}`,
      similar: closestNames(known, unknown),
      fix: "To list them, run: bulkhead nodes",
    };
  const chosen = choices.filter(
    ({ name }) => names.length === 0 || names.some((each) => isSameName(each, name)),
  );
  const troubled = new Set(fleet.problems.flatMap(({ nodes }) => nodes));
  return [...new Set(chosen.flatMap(({ nodes }) => nodes))].sort(
    (a, b) => Number(troubled.has(b)) - Number(troubled.has(a)),
  );
}

export async function nodeFiles(
  sources: Sources,
  nodes: readonly string[],
  masked: Masker,
): Promise<Collected> {
  const { clock } = sources;
  const endMs = clock.monotonicMs() + timeMsMax;
  let characters = 0;
  const budget: Budget = {
    isSpent: () => characters > charactersMax || clock.monotonicMs() > endMs,
    spend: ({ length }) => {
      characters += length;
    },
  };
  const parts: Collected[] = [];
  while (parts.length < Math.min(nodes.length, nodesMax) && !budget.isSpent()) {
    const batch = nodes.slice(parts.length, Math.min(parts.length + nodesAtOnce, nodesMax));
    parts.push(...(await Promise.all(batch.map((name) => filesOfNode(sources, name, { masked, budget })))));
  }
  const rest = nodes.slice(parts.length);
  const leftOut = { what: `Reports and logs of ${rest.join(", ")}`, why: limitText };
  return {
    files: parts.flatMap(({ files }) => files),
    omitted: [...parts.flatMap(({ omitted }) => omitted), ...(rest.length > 0 ? [leftOut] : [])],
  };
}

const limitText = `A bundle is limited to ${nodesMax} nodes, ${charactersMax / 1e6} MB of logs and ${timeMsMax / 1000} s. Name the nodes that you need.`;

interface Budget {
  isSpent(): boolean;
  spend(text: string): void;
}

async function filesOfNode(
  sources: Sources,
  name: string,
  { masked, budget }: { masked: Masker; budget: Budget },
): Promise<Collected> {
  const { live, fleetCache } = sources;
  const files: Collected["files"] = [];
  const { status, statusAt } = live.get(name) ?? {};
  if (status && statusAt) {
    const description = `its last report, at ${new Date(statusAt).toISOString()}`;
    files.push({ path: `nodes/${name}/report.json`, description, text: jsonText(status, masked) });
  }
  const units = nodeUnits(fleetCache.policyOf(name));
  for (const [index, unit] of units.entries()) {
    const query = { name, unit, lines: linesPerUnit, since: null, until: null };
    const logs = budget.isSpent() ? null : await fetchLogs(sources, query, masked);
    if (logs === null || !("lines" in logs)) {
      const refusal = logs && "refusals" in logs ? logs.refusals[0] : undefined;
      const why = refusal
        ? `${refusal.reason} ${refusal.cure}`
        : logs
          ? "The fleet file has changed."
          : limitText;
      const what = `Logs of ${name}${index === 0 ? "" : ` (${units.slice(index).join(", ")})`}`;
      return { files, omitted: [{ what, why }] };
    }
    if (logs.lines.length === 0) continue;
    const text = logs.lines.map((line) => `${logLineText(line, new Date(line.at).toISOString())}\n`).join("");
    budget.spend(text);
    const description = logs.hasMore ? `the last ${logs.lines.length} log lines` : "the whole log";
    files.push({ path: `nodes/${name}/${unit}.log`, description, text });
  }
  return { files, omitted: [] };
}
