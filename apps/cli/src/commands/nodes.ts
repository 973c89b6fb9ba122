/** `bulkhead nodes`: lists, inspects, enrolls, replaces and revokes nodes, and announces controller addresses. */

import type { FleetSnapshot, NewToken, NodeSnapshot, NodeUsage } from "@bulkhead/api";
import { usageReading, usageTerms } from "@bulkhead/api/usage-text";
import { plural } from "@bulkhead/core/format";
import type { Command } from "commander";
import { Failure } from "../failure.ts";
import { countParser } from "../option-values.ts";
import { ago, print, table } from "../output.ts";
import type { Session } from "../session.ts";
import { addNodesLogs } from "./nodes-logs.ts";
import { addNodesShow } from "./nodes-show.ts";
import { addNodesUpdate, agentStateLabels } from "./nodes-update.ts";
import { fetchUsage } from "./nodes-usage.ts";

export function addNodes(program: Command, session: Session): void {
  const nodes = program.command("nodes").description("list the enrolled nodes");
  nodes.action(async () => {
    const list = await session.api().nodes.list.query();
    const usageOf = await fetchUsage(session);
    const json = list.map((node) => ({ ...node, usage: usageOf(node.name).usage }));
    print(session.json(), json, () => nodeTable(list, usageOf));
  });
  addNodesShow(nodes, session);
  addNodesLogs(nodes, session);
  addTokens(nodes, session);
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

interface TokenOptions {
  machines?: number;
  ttlMinutes: number;
}

const parseMinutes = countParser(Infinity, "a number of minutes, such as 60");
const parseMachines = countParser(Infinity, "a number of machines, such as 5");

function addTokens(nodes: Command, session: Session): void {
  nodes
    .command("token")
    .description("create an enrollment token for one node or several machines, and print the install command")
    .argument("[name]", "name of the new node, or of a node whose machine no longer exists")
    .option(
      "--machines <n>",
      "instead of a name: enroll this many new nodes under their host names",
      parseMachines,
    )
    .option("--ttl-minutes <n>", "minutes until the token expires", parseMinutes, 60)
    .action(async (name: string | undefined, { machines, ttlMinutes }: TokenOptions) => {
      if ((name === undefined) === (machines === undefined))
        throw new Failure("Give either the node's name or --machines N.", { exitCode: 2 });
      const created = await session.api().nodes.createToken.mutate({ name, machines, ttlMinutes });
      print(session.json(), created, () => tokenText(created, machines));
    });
  nodes
    .command("replace")
    .description("create a token for a replacement machine, which takes over a node's name and policy")
    .argument("<name>")
    .option("--ttl-minutes <n>", "minutes until the token expires", parseMinutes, 60)
    .option("--yes", "replace the node even if the old machine is still running", false)
    .action(async (name: string, { ttlMinutes, yes }: { ttlMinutes: number; yes: boolean }) => {
      const created = await session.api().nodes.replace.mutate({ name, ttlMinutes, confirm: yes });
      print(session.json(), created, tokenText);
    });
}

/** `machines` is set for a token that is shared. */
function tokenText({ id, token, installCommand, expiresAt, note }: NewToken, machines?: number): string {
  const use = machines ? `enrolls ${plural(machines, "machine")}` : "can be used once";
  const naming = `Each node is named after its machine's short host name. For another name, use "sudo BULKHEAD_NAME=NAME sh".`;
  return [
    ...(note === null ? [] : [note]),
    `Run this command on ${machines ? "each" : "the"} machine as root:`,
    `  ${installCommand}`,
    `Paste this token when prompted. It ${use} and expires at ${new Date(expiresAt).toISOString()}:`,
    `  ${token}`,
    ...(machines ? [`${naming}\nTo revoke the token, run: bulkhead credentials revoke ${id}`] : []),
  ].join("\n\n");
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
    [
      node.lastRefusal !== null ? `refused ${node.lastRefusal.rule}` : unknownPolicyText(node.stray),
      node.needsReboot ? "reboot required" : "",
    ]
      .filter((note) => note !== "")
      .join("; "),
  ]);
  return table(["node", "service", "cluster", "link", "seen", "policy", "agent", ...usageTerms, ""], rows);
}
