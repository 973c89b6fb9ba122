/** Carries out the actions that core decides on. Drains and pauses go through the normal commands, with their checks and audit events. */
import { stripVTControlCharacters } from "node:util";
import type { Actor, Missing, Services } from "@bulkhead/api";
import { escapeControls, type ProgramOutput, paragraph, type Refusal, verbatim } from "@bulkhead/core/fleet";
import type { PairCommand } from "@bulkhead/core/mscs";
import type { Action, Machine, PatchSettings, Reply } from "@bulkhead/core/patching";
import { secretMasker } from "@bulkhead/core/secrets";
import { type CommandCode, type CommandVerb, type PatchReport, readPatchReport } from "@bulkhead/protocol";
import type { AgentHub } from "../nodes/links/hub.ts";
import { say } from "./messages.ts";

export interface NodeCommandOptions {
  hub: Pick<AgentHub, "command">;
  commands: Pick<Services, "wlbs" | "mscs">;
  /** The secret values that a node knows. */
  secretsOn(node: string): string[];
}

export interface ActionTarget {
  machine: Machine;
  settings: PatchSettings;
  actor: Actor;
  /** Names the update or the fence test on the node. */
  jobId: string;
  bootId: string | null;
  /** The group that moves to the machine. */
  group: string | undefined;
  /** The machine may be fenced while it serves. */
  isHard?: boolean;
}

/** `warnings` go into the result of the step. */
export type Outcome = Pick<Reply, "outcome" | "message"> & { warnings?: string[] };

/** An agent asks systemd a few times before it answers. */
const timeoutMs = 20_000;
const acceptedCodes: readonly string[] = ["ok", "already", "stopped", "drain-stop"] satisfies CommandCode[];

export async function sendAction(
  options: NodeCommandOptions,
  action: Action,
  target: ActionTarget,
): Promise<Outcome> {
  const { machine, settings, actor, jobId, bootId, group = "" } = target;
  const node = machine.name;
  const [cluster = ""] = machine.clusters;
  switch (action) {
    case "patch.check":
      return await checkNode(options, node, settings);
    case "patch.start":
      return await sendCommand(options, node, { verb: action, args: { id: jobId, ...updateArgs(settings) } });
    case "patch.reboot":
      return await sendCommand(options, node, { verb: action, args: { bootId: bootId ?? "" } });
    case "drill.crash":
      return await sendCommand(options, node, { verb: "patch.crash", args: { bootId: bootId ?? "" } });
    case "drill.rejoin":
      return await sendCommand(options, node, { verb: "mscs.rejoin", args: {} });
    case "drill.fence":
      return await sendCommand(options, machine.peers[0] ?? "", {
        verb: "mscs.fence",
        args: { id: jobId, target: node, isServing: String(target.isHard) },
      });
    case "mscs.pause":
    case "mscs.resume":
    case "mscs.move": {
      const order = pairCommand(action, { node, group });
      // Unconfirmed, so that a drain is refused if the groups have nowhere to go.
      const answer = await options.commands.mscs.command(actor, {
        cluster,
        order,
        confirm: false,
        isForJob: true,
      });
      if (!("state" in answer)) return notSent(answer);
      const { state, warnings = [] } = answer;
      const message = verbatim(answer.message);
      if (state === "running" || state === "done") return { outcome: "accepted", message, warnings };
      return { outcome: state === "refused" ? state : "failed", message };
    }
    default: {
      const verb = hostVerbs[action];
      const deadlineS = verb === "drainstop" ? settings.drainTimeoutS : null;
      // The job's safety check has decided that the host may leave.
      const request = { cluster, host: node, verb, target: null, deadlineS, confirm: true };
      const answer = await options.commands.wlbs.command(actor, request);
      if (!Array.isArray(answer)) return notSent(answer);
      const { code = "failed", message = "" } = answer[0] ?? {};
      return outcomeOf(code, message);
    }
  }
}

function pairCommand(
  action: Action & `mscs.${string}`,
  { node, group }: { node: string; group: string },
): PairCommand {
  if (action === "mscs.move")
    return { verb: "move", mode: null, object: { kind: "group", name: group }, to: node, deadlineS: null };
  const [verb, mode] =
    action === "mscs.pause" ? (["pause", "drain"] as const) : (["resume", "none"] as const);
  return { verb, mode, object: { kind: "node", name: node }, to: null, deadlineS: null };
}

const hostVerbs = {
  "wlbs.drainstop": "drainstop",
  "wlbs.start": "start",
  "wlbs.suspend": "suspend",
  "wlbs.resume": "resume",
} as const;

function outcomeOf(code: string, message: string): Outcome {
  return { outcome: acceptedCodes.includes(code) ? "accepted" : "failed", message: verbatim(message) };
}

function notSent(answer: Missing | { refusals: Refusal[] }): Outcome {
  if ("missing" in answer) return { outcome: "failed", message: say("not-found", answer.missing) };
  return { outcome: "failed", message: paragraph(...answer.refusals.map((each) => say("refused", each))) };
}

/** Asks whether the node could run the update now. */
export function checkNode(
  options: NodeCommandOptions,
  node: string,
  settings: PatchSettings,
): Promise<Outcome> {
  return sendCommand(options, node, { verb: "patch.check", args: updateArgs(settings) });
}

function updateArgs({ update, script, updateTimeoutS }: PatchSettings): Record<string, string> {
  return { update, timeoutS: String(updateTimeoutS), ...(script === null ? {} : { script }) };
}

export async function sendCommand(
  { hub }: NodeCommandOptions,
  node: string,
  command: { verb: CommandVerb; args: Record<string, string> },
): Promise<Outcome> {
  const result = await hub.command({ node, ...command, timeoutMs });
  const message = oneLine(result.message);
  if (result.code === "refused") return { outcome: "refused", message: say("node-refused", node, message) };
  return outcomeOf(result.code, message);
}

/** Null if the node gives no valid answer. */
export async function readReport(
  { hub, secretsOn }: NodeCommandOptions,
  node: string,
  id: string,
): Promise<(PatchReport & { output: string }) | null> {
  const { code, data } = await hub.command({ node, verb: "patch.status", args: { id }, timeoutMs });
  const report = code === "ok" ? readPatchReport(data) : null;
  if (!report?.ok) return null;
  const { failure, output, reboot, warnings = [] } = report.value;
  const masker = secretMasker(secretsOn(node));
  const masked = plainOutput(output)
    .split("\n")
    .map((line) => masker(line))
    .join("\n");
  return {
    ...report.value,
    failure: failure && oneLine(failure),
    warnings: warnings.map(oneLine),
    reboot: { ...reboot, reason: reboot.reason ? oneLine(reboot.reason) : null },
    output: masked,
  };
}

export function oneLine(text: ProgramOutput): string {
  return escapeControls(wellFormed(String(text).slice(0, 1_000)));
}

/** Drops colors, keeps the last state of a progress line, and escapes every other control character. */
export function plainOutput(output: ProgramOutput): string {
  const lines = stripVTControlCharacters(wellFormed(String(output)))
    .split("\n")
    .map((line) => line.split("\r").findLast((part) => part !== "") ?? "");
  return escapeControls(lines.join("\n"), "\n\t");
}

/** PostgreSQL cannot store a lone surrogate. */
function wellFormed(text: string): string {
  return Buffer.from(text).toString();
}
