/** `bulkhead nodes`: lists, inspects, enrolls, replaces and revokes nodes, and announces controller addresses. */

import type { FleetSnapshot, NodeSnapshot, NodeUsage } from "@bulkhead/api";
import { usageReading, usageTerms } from "@bulkhead/api/usage-text";
import { machineRoles } from "@bulkhead/core/fleet";
import type { Command } from "commander";
import { ago, machineWord, print, table } from "../output.ts";
import type { Session } from "../session.ts";
import { addNodesAdd } from "./nodes-add.ts";
import { addNodesLogs } from "./nodes-logs.ts";
import { addNodesShow, fleetForPeople } from "./nodes-show.ts";
import { addTokens } from "./nodes-tokens.ts";
import { addNodesUpdate, agentStateLabels } from "./nodes-update.ts";
import { fetchUsage } from "./nodes-usage.ts";

export function addNodes(program: Command, session: Session): void {
  const nodes = program.command("nodes").alias("machines").description("list the enrolled nodes");
  nodes.action(async () => {
    const fleet = await fleetForPeople(session);
    const list = fleet?.nodes ?? (await session.api().nodes.list.query());
    const usageOf = await fetchUsage(session);
    const json = list.map((node) => ({ ...node, usage: usageOf(node.name).usage }));
    print(session.json(), json, () =>
      fleet && list.length > 0 ? machineTable(fleet, usageOf) : nodeTable(list, usageOf),
    );
  });
  addNodesShow(nodes, session);
  addNodesLogs(nodes, session);
  addTokens(nodes, session);
  addNodesAdd(nodes, session);
  nodes
    .command("revoke")
    .description("revoke a node's access and any unused enrollment tokens for its name")
    .argument("<name>")
    .action(async (name: string) => {
      await session.api().nodes.revoke.mutate({ name });
      print(session.json(), { name, revoked: true }, () => `${name} can no longer connect.`);
    });
  addNodesUpdate(nodes, session);
  addController(nodes, session);
}

function addController(nodes: Command, session: Session): void {
  nodes
    .command("controller")
    .description(
      "announce a new controller address to all agents before a move, and show which agents have reached it",
    )
    .argument("[url...]", "new addresses in order of preference; omit to show the current status")
    .option("--clear", "stop announcing addresses; agents keep the ones they already know", false)
    .action(async (urls: string[], { clear }: { clear: boolean }) => {
      if (urls.length > 0 || clear) await session.api().nodes.setControllers.mutate({ urls });
      print(session.json(), announcementStatus(await session.api().fleet.snapshot.query()), controllerText);
    });
}

interface AnnouncementStatus {
  controllers: string[];
  nodes: { node: string; state: string; text: string }[];
}

function announcementStatus({ controllers = [], nodes }: FleetSnapshot): AnnouncementStatus {
  return {
    controllers,
    nodes: nodes.flatMap(({ name, newController }) =>
      newController ? [{ node: name, ...newController }] : [],
    ),
  };
}

function controllerText({ controllers, nodes }: AnnouncementStatus): string {
  if (controllers.length === 0)
    return "No new address has been announced. Before you move the controller, run: bulkhead nodes controller https://NEW-ADDRESS";
  const open = nodes.filter(({ state }) => state !== "reached").length;
  return [
    `Announced to agents: ${controllers.join(", ")}`,
    table(
      ["node", "new address", ""],
      nodes.map(({ node, state, text }) => [node, state, text]),
    ),
    open === 0
      ? "All nodes have reached the controller at its new address."
      : `${open} of ${nodes.length} nodes have not reached it yet.`,
  ].join("\n");
}

function unknownPolicyText(stray: NodeSnapshot["stray"]): string {
  if (stray === undefined) return "";
  const { differences } = stray;
  const details = differences && differences.length > 0 ? `: ${differences.join("; ")}` : "";
  return `drifted: running a policy unknown to this controller${details}`;
}

function nodeTable(nodes: readonly NodeSnapshot[], usageOf: (node: string) => NodeUsage): string {
  if (nodes.length === 0) return "No nodes are enrolled. Create a token with: bulkhead nodes token NAME";
  const rows = nodes.map((node) => [
    node.name,
    node.role ?? "-",
    node.cluster ?? "-",
    node.online ? "online" : "offline",
    ago(node.online ? Date.now() : node.lastSeenAt),
    `${node.generation.applied}/${node.generation.desired}`,
    `${node.agentVersion}${node.agent ? `, ${agentStateLabels[node.agent.state]}` : ""}`,
    ...usageTerms.map((term) => usageReading(term, usageOf(node.name)).text),
    notesOf(node).join("; "),
  ]);
  return table(["node", "service", "cluster", "link", "seen", "policy", "agent", ...usageTerms, ""], rows);
}

function notesOf({ lastRefusal, stray, needsReboot }: NodeSnapshot): string[] {
  const policy = lastRefusal === null ? unknownPolicyText(stray) : `refused ${lastRefusal.rule}`;
  return [policy, needsReboot ? "reboot required" : ""].filter((note) => note !== "");
}

/** The link, policy and agent appear only if they need attention. */
function machineTable(fleet: FleetSnapshot, usageOf: (node: string) => NodeUsage): string {
  const rows = fleet.nodes.map((node) => {
    const {
      name,
      online,
      agent,
      generation: { applied, desired },
    } = node;
    const notes = [
      ...(node.role === null && node.preparedAs
        ? [`prepared as ${machineRoles[node.preparedAs].title}`]
        : []),
      ...(online ? [] : [`last seen ${ago(node.lastSeenAt)}`]),
      ...(applied === desired ? [] : [`policy ${applied}/${desired}`]),
      ...(agent ? [`agent ${node.agentVersion}, ${agentStateLabels[agent.state]}`] : []),
      ...notesOf(node),
    ];
    const usage = usageTerms.map((term) => usageReading(term, usageOf(name)).text);
    return [name, machineWord(fleet, name), node.cluster ?? "-", ...usage, notes.join("; ")];
  });
  return table(["node", "state", "cluster", ...usageTerms, ""], rows);
}
