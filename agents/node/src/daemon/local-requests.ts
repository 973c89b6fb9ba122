/**
 * Requests on the local socket, used only by `bulkhead-agent`: `status`, `query`, `names`, `apply` with a signed bundle, and
 * `command` with any service command, for use while the controller is down. Each returns a `CommandResult`.
 */
import { escapeControls, refusalLine } from "@bulkhead/core/fleet";
import { type CommandResult, type CommandVerb, parseEnvelope } from "@bulkhead/protocol";
import * as z from "zod";
import { localRequest } from "../base/local-protocol.ts";
import type { Agent } from "./agent.ts";

export async function answerLocal(agent: Agent, request: unknown): Promise<CommandResult> {
  const outcome = localRequest.safeParse(request);
  if (!outcome.success) return { code: "bad-params", message: "This agent does not support that command." };
  const asked = outcome.data;
  if (asked.verb === "status") return statusResult(agent);
  if (asked.verb === "names") return { code: "ok", message: "", data: agent.names() };
  if (asked.verb === "apply") return applyResult(agent, asked.bundle);
  if (asked.verb === "query") return queryResult(agent);
  if (asked.verb === "command") return agent.command(asked.command as CommandVerb, asked.args);
  return agent.command(`wlbs.${asked.verb}`, {});
}

/** `query` lists the hosts on a front host and the groups on a pair node, and shows the status otherwise. */
async function queryResult(agent: Agent): Promise<CommandResult> {
  const { service } = agent.facts();
  if (service === "wlbs") return agent.command("wlbs.query", {});
  if (service !== "mscs") return statusResult(agent);
  const result = await agent.command("mscs.groups", {});
  const lines = groupLines(result.data);
  return lines === null ? result : { ...result, message: lines };
}

const instanceRow = z.object({
  node: z.string(),
  state: z.string(),
  role: z.string().optional(),
  canBePromoted: z.boolean().optional(),
  needs: z.string().optional(),
});
const groupRows = z.array(
  z.object({
    name: z.string(),
    state: z.string(),
    owner: z.string().nullable(),
    resources: z
      .array(z.object({ name: z.string(), instances: z.array(instanceRow).default([]) }))
      .default([]),
  }),
);

function instanceLine(
  resource: string,
  { node, state, role, canBePromoted, needs }: z.infer<typeof instanceRow>,
): string {
  const facts = [state, role !== "copy" && role, canBePromoted === false && "cannot be promoted"];
  return `  ${resource} on ${node}: ${facts.filter(Boolean).join(", ")}${needs === undefined ? "" : `. ${needs}`}`;
}

/** One line per group with name, state and owner, and one per instance of its clones. Returns null if the data is not a list of groups. */
function groupLines(data: unknown): string | null {
  const groups = groupRows.safeParse(data);
  if (!groups.success || groups.data.length === 0) return null;
  const width = Math.max(...groups.data.map(({ name }) => name.length));
  return groups.data
    .flatMap(({ name, state, owner, resources }) => [
      `${name.padEnd(width)}  ${state}${owner === null ? "" : ` on ${owner}`}`,
      ...resources.flatMap((resource) => resource.instances.map((item) => instanceLine(resource.name, item))),
    ])
    .map((line) => escapeControls(line))
    .join("\n");
}

function statusResult(agent: Agent): CommandResult {
  const facts = agent.facts();
  const lines = [
    `node        ${facts.node}`,
    `service     ${facts.service}${facts.cluster === null ? "" : ` (${facts.cluster})`}`,
    `bundle      ${facts.appliedGeneration === 0 ? "none yet" : facts.appliedGeneration}`,
    `controller  ${facts.controllers.join(", ")}: ${facts.linked ? "linked" : `not linked (${facts.linkProblem})`}`,
    ...facts.warnings.map(({ text }) => `warning     ${text}`),
  ];
  return { code: "ok", message: lines.map((line) => escapeControls(line)).join("\n"), data: facts };
}

async function applyResult(agent: Agent, text: string): Promise<CommandResult> {
  const envelope = parseEnvelope(text);
  if (!envelope.ok) return { code: "bad-params", message: envelope.problem };
  const { generation, accepted, refusal } = await agent.offer(envelope.value, "file");
  if (accepted) return { code: "ok", message: `Applied bundle ${generation}.` };
  return refusal === null
    ? { code: "failed", message: `Bundle ${generation} was not applied.` }
    : { code: "refused", message: refusalLine(refusal), refusal };
}
