/** `bulkhead nodes show`: one node's system, interfaces, problems and recent incidents. */

import type { FleetSnapshot, NodeDetails, NodeUsage } from "@bulkhead/api";
import { type MachineState, machineState, rebootCondition } from "@bulkhead/api/conditions";
import { type UsageTerm, usageReading, whyNoUsage } from "@bulkhead/api/usage-text";
import { preparedText, shellWord } from "@bulkhead/core/fleet";
import { duration } from "@bulkhead/core/format";
import { type Incident, incidentsOfNode, titleOf } from "@bulkhead/core/incidents";
import type { Command } from "commander";
import { ago, printReport, table, timeText } from "../output.ts";
import type { Session } from "../session.ts";
import { isTerminal } from "../terminal.ts";
import { agentStateLabels } from "./nodes-update.ts";
import { fetchUsage } from "./nodes-usage.ts";
import { problemsText } from "./problems.ts";

const roleTitles = { wlbs: "WLBS host", mscs: "MSCS node", witness: "witness" };

export function addNodesShow(nodes: Command, session: Session): void {
  nodes
    .command("show")
    .description("show a node's system, interfaces, problems and recent incidents")
    .argument("<node>")
    .action((name: string) => showNode(session, name));
}

/** The snapshot from which a machine's state follows; null for a script. */
export async function fleetForPeople(session: Session): Promise<FleetSnapshot | null> {
  if (session.json() || !isTerminal()) return null;
  return await session.api().fleet.snapshot.query();
}

export async function showNode(session: Session, name: string): Promise<void> {
  const api = session.api();
  const [node, recent, fleet] = await Promise.all([
    api.nodes.get.query({ name }),
    api.incidents.list.query({ limit: 200 }),
    fleetForPeople(session),
  ]);
  const incidents = incidentsOfNode(recent, node.name).slice(0, 5);
  const usage = (await fetchUsage(session, node.name))(node.name);
  printReport(session.json(), { ...node, usage: usage.usage, incidents }, () =>
    nodeText(node, { usage, incidents, fleet }),
  );
}

interface Surroundings {
  usage: NodeUsage;
  incidents: readonly Incident[];
  fleet: FleetSnapshot | null;
}

function nodeText(node: NodeDetails, { usage, incidents, fleet }: Surroundings): string {
  const addresses = node.interfaces.map(({ name, addresses: own }) => [
    name,
    own
      .map((each) => `${each.address}/${each.prefixLength}${each.isVirtual ? " (virtual)" : ""}`)
      .join(", ") || "-",
  ]);
  const history = incidents.map((each) => [timeText(each.beganAt), each.id, titleOf(each)]);
  return [
    factLines(node, usage, fleet && machineState(fleet, node.name)).join("\n"),
    table(["interface", "addresses"], addresses),
    problemsText(node.problems, Date.now(), fleet?.services) || "No problems found.",
    ...(history.length > 0 ? [table(["started", "incident", "summary"], history)] : []),
    `For commands and other events, run: bulkhead audit list --object ${shellWord(node.name)}`,
  ].join("\n\n");
}

function usageFacts(usage: NodeUsage): Record<string, string> {
  const why = whyNoUsage(usage);
  if (why !== null) return { usage: `not reported. ${why}` };
  const line = (term: UsageTerm): string => {
    const { text, details } = usageReading(term, usage);
    return `${text}. ${details.join(", ")}`;
  };
  return { CPU: line("CPU"), memory: line("Memory"), disk: line("Disk"), updates: line("Updates") };
}

function factLines(node: NodeDetails, usage: NodeUsage, state: MachineState | null): string[] {
  const { role, cluster, online, bootedAt, agent, logsRefusal, preparedAs } = node;
  const reboot = rebootCondition(node.reboot);
  const uptime =
    bootedAt !== null && online && `${duration(Date.now() - bootedAt)}, since ${timeText(bootedAt)}`;
  return Object.entries({
    node: node.name,
    ...(state && { state: [state.word.toLowerCase(), state.why].filter(Boolean).join(". ") }),
    role: role ? `${roleTitles[role]} in ${cluster}` : "none",
    ...(role === null && preparedAs && { prepared: preparedText(preparedAs) }),
    link: online ? "online" : `offline, last seen ${ago(node.lastSeenAt)}; the facts below are from then`,
    "host name": node.hostname,
    system: node.system,
    kernel: node.kernel,
    uptime,
    ...usageFacts(usage),
    reboot: `${reboot.word.toLowerCase()}${reboot.why === null ? "" : `. ${reboot.why}`}`,
    agent: `${node.agentVersion}${agent ? `, ${agentStateLabels[agent.state]}` : ""}`,
    policy: `${node.generation.applied}/${node.generation.desired}`,
    "machine ID": node.machineId,
    logs: logsRefusal ? `unavailable. ${logsRefusal.reason} ${logsRefusal.cure}` : node.units.join(", "),
  }).map(([term, value]) => `${term.padEnd(12)}${value || "unknown"}`);
}
