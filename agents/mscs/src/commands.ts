/** Handles the commands sent to a node of a pair. Result codes are the same as for WLBS commands. */

import { randomUUID } from "node:crypto";
import { awaitWrites, readBackup } from "@bulkhead/agent-postgresql/pair";
import { errorText, refusalLine } from "@bulkhead/core/fleet";
import type { PairOperation } from "@bulkhead/core/mscs";
import { resolveSecrets } from "@bulkhead/core/secrets";
import { strandedGroups } from "@bulkhead/core/services/stranded-groups";
import { type CommandResult, type CommandVerb, parsePairCommand } from "@bulkhead/protocol";
import { execute, unsandboxed } from "@bulkhead/runtime";
import { handleFence } from "./drill/fence-test.ts";
import { handleRejoin } from "./drill/rejoin.ts";
import { fenceWiringOf } from "./drill/wiring.ts";
import { driftAdoption } from "./foreign/drift-adoption.ts";
import { handleAgents, handleInspect, type InspectContext } from "./inspector/handlers.ts";
import { testDevice } from "./inspector/test-device.ts";
import type { Member } from "./member.ts";
import type { Submission } from "./operations/command-runner.ts";
import { holdDemotion } from "./operations/demotion-hold.ts";
import { handleDrift, handleWhatIf } from "./what-if.ts";

type Args = Record<string, string>;

/** Returns a result for every verb and never rejects. */
export async function handleMemberCommand(
  member: Member,
  verb: CommandVerb | "mscs.warnings",
  args: Args,
): Promise<CommandResult> {
  try {
    switch (verb) {
      case "mscs.groups":
        return {
          code: "ok",
          message: "Groups in the pair",
          data: (await member.tracker.refresh()).groups,
        };
      case "mscs.order":
        return await handlePairCommand(member, args);
      case "mscs.handover": {
        const stops = await member.commandRunner.handovers.get(args["id"] ?? "")?.hear(args);
        return { code: "ok", message: "", data: stops ?? null };
      }
      case "mscs.holdDemotion":
        return await holdDemotion(member.active.policy, args);
      case "mscs.awaitWrites":
        return await awaitWrites(member.active.policy, args);
      case "mscs.backup":
        return await readBackup(member.active.policy, args);
      case "mscs.warnings":
        return handleWarnings(member, args);
      case "mscs.whatIf":
        return await handleWhatIf(member.tools.runner, args, member.active.secrets.named);
      case "mscs.drift":
        return await handleDrift(member.tools.runner, member.active.policy);
      case "mscs.adoption":
        return {
          code: "ok",
          message: "Preview of importing the manual changes",
          data: driftAdoption(member.active.policy, await member.tools.runner.cib()),
        };
      case "mscs.inspect":
        return await handleInspect(inspectContext(member), args);
      case "mscs.agents":
        return await handleAgents(args);
      case "mscs.testDevice":
        return await testDevice(execute, args);
      case "mscs.fence":
        return await handleFence(member, args);
      case "mscs.rejoin":
        return await handleRejoin(execute);
      case "mscs.wiring": {
        const policy = resolveSecrets(member.active.policy, member.active.secrets.named ?? {});
        return {
          code: "ok",
          message: "",
          data: await fenceWiringOf(unsandboxed(execute), policy, member.node),
        };
      }
      default:
        return { code: "bad-params", message: `${verb} is not supported on a node of an MSCS pair` };
    }
  } catch (error) {
    return { code: "failed", message: errorText(error) };
  }
}

/** Only for the local command line. */
function handleWarnings({ active, tracker }: Member, args: Args): CommandResult {
  const command = parsePairCommand(args["order"] ?? "");
  if (!command.ok) return { code: "bad-params", message: command.problem };
  const stranded = strandedGroups(active.policy, tracker.status().view, command.value);
  return { code: "ok", message: "", data: stranded.map(({ warning }) => warning) };
}

function inspectContext({ node, tools, tracker, active }: Member): InspectContext {
  const { isTls, why } = tracker.status().view.witness;
  return {
    node,
    nowMs: () => tools.clock.nowMs(),
    witness: { isTls, why },
    secrets: active.secrets.named ?? {},
  };
}

/**
 * `args` has `order` (JSON), `id` and `by`. Returns as soon as the operation has started or was refused. If
 * `wait` is "true", returns when it has finished.
 */
async function handlePairCommand(member: Member, args: Args): Promise<CommandResult> {
  const command = parsePairCommand(args["order"] ?? "");
  if (!command.ok) return { code: "bad-params", message: command.problem };
  const { commandRunner } = member;
  const id = args["id"] || randomUUID();
  const handover = args["handover"] === "true" ? commandRunner.openHandover(id) : undefined;
  const submitting = commandRunner.submit({
    id,
    by: args["by"] || "local",
    command: command.value,
    handover,
  });
  const forget = (): void => {
    handover?.end();
    commandRunner.handovers.delete(id);
  };
  submitting.then(({ finished }) => finished).then(forget, forget);
  const submission = await submitting;
  if (args["wait"] === "true") return finalResult(submission, await submission.finished);
  const { operation } = submission;
  if (submission.refusal !== null) return finalResult(submission, operation);
  return {
    code: "ok",
    message: `Started ${operation.order.verb} of ${operation.order.object.name}`,
    data: operation,
  };
}

function finalResult({ refusal }: Submission, operation: PairOperation | null): CommandResult {
  if (operation === null)
    return {
      code: "failed",
      message: "The agent stopped during the operation. Check the state of the group",
    };
  const result = { message: operation.message, data: operation };
  switch (operation.state) {
    case "done":
      return { code: wasNoOp(operation) ? "already" : "ok", ...result };
    case "refused":
      return refusal === null
        ? { code: "refused", ...result }
        : { code: "refused", ...result, message: refusalLine(refusal), refusal };
    case "timeout":
      return { code: "timeout", ...result };
    default:
      return { code: "failed", ...result };
  }
}

/** True if the target was already in the requested state. */
function wasNoOp(operation: PairOperation): boolean {
  return operation.steps.length === 0;
}
