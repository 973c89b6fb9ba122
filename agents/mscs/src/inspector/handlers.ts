/** Handles `mscs.inspect` and `mscs.agents`. Both also work on a machine that has no policy yet. */

import { errorText } from "@bulkhead/core/fleet";
import { resolveSecrets } from "@bulkhead/core/secrets";
import { describeAgent, installedAgents } from "@bulkhead/pacemaker";
import { type CommandResult, parseMscsPolicy } from "@bulkhead/protocol";
import { type Execute, execute, unsandboxed } from "@bulkhead/runtime";
import { type InspectOptions, inspectNode, inspectWitness } from "./facts/node-facts.ts";
import { readinessOf } from "./prerequisites/readiness.ts";

type Args = Record<string, string>;

export interface InspectContext {
  node: string;
  nowMs(): number;
  /** Omitted on a machine that is not a node of a pair. */
  witness?: InspectOptions["witness"];
  /** The named secrets that this node has, by ID. */
  secrets?: Record<string, string>;
  /** Defaults to running the real programs. */
  run?: Execute;
}

/**
 * `args.policy` is the `MscsPolicy` as JSON. Returns `WitnessFacts` on its witness. A node returns `NodeFacts`, or
 * only their readiness part if `args.only` is "readiness".
 */
export async function handleInspect(context: InspectContext, args: Args): Promise<CommandResult> {
  const policy = parseMscsPolicy(args["policy"] ?? "");
  if (!policy.ok) return { code: "bad-params", message: policy.problem };
  const { node, nowMs, witness = { isTls: null, why: null }, secrets = {}, run = execute } = context;
  const result = { code: "ok", message: `Inspection results for ${node}` } as const;
  if (policy.value.witness?.node === node)
    return { ...result, data: await inspectWitness({ run, nowMs }, { node, policy: policy.value }) };
  const resolved = resolveSecrets(policy.value, secrets);
  const data =
    args["only"] === "readiness"
      ? await readinessOf(resolved, run)
      : await inspectNode({ run, nowMs }, { node, policy: resolved, witness });
  return { ...result, data };
}

/** Lists the installed resource agents, or describes the parameters of `args.agent`. */
export async function handleAgents(args: Args, run: Execute = execute): Promise<CommandResult> {
  const { agent } = args;
  if (agent === undefined || agent === "")
    return { code: "ok", message: "Installed resource agents", data: await installedAgents() };
  try {
    return { code: "ok", message: agent, data: await describeAgent(unsandboxed(run), agent) };
  } catch (error) {
    return { code: "not-found", message: errorText(error) };
  }
}
