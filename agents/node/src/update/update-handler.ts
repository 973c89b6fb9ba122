/**
 * Handles an update command: verifies it, downloads the release and starts the switch. The switch runs as a
 * separate systemd unit, which outlives the agent and may write to /opt.
 */
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { errorText } from "@bulkhead/core/fleet";
import { describeConnectionError, type Environment, getBytes } from "@bulkhead/net";
import { type CommandResult, parseEnvelope, releaseName, verifyUpdateCommand } from "@bulkhead/protocol";
import { type RunCommand, startUnit } from "@bulkhead/runtime";
import type { Identity } from "../base/identity.ts";
import type { NodePaths } from "../base/paths.ts";
import { failedUpdates } from "./failed-updates.ts";

const download = { timeoutMs: 120_000, answerBytesMax: 64 * 1024 * 1024 };

/** The agent process that received the command. */
interface UpdateTarget {
  /** The ID of this agent process, as sent in its hello message. */
  instance: string;
  /** The address of the connected controller. */
  controller: string;
}

export interface UpdateOptions {
  identity: Pick<Identity, "node" | "controllerKey">;
  /** Null if the agent was not installed from a release, for example in a checkout. */
  release: string | null;
  /** Path of the running release's `agent.mjs`. */
  program: string;
  paths: Pick<NodePaths, "newRelease" | "failedUpdate">;
  environment: Environment;
  run: RunCommand;
}

/** Never rejects. */
export type UpdateHandler = (order: string, target: UpdateTarget) => Promise<CommandResult>;

export function createUpdateHandler(options: UpdateOptions): UpdateHandler {
  return async (text, { instance, controller }) => {
    const { identity, release, paths, environment } = options;
    const envelope = parseEnvelope(text);
    const order = envelope.ok ? verifyUpdateCommand(envelope.value, identity.controllerKey) : envelope;
    if (!order.ok) return refused(order.problem);
    const { value } = order;
    if (value.node !== identity.node || value.instance !== instance)
      return refused("It is meant for another agent, or was issued before this agent restarted.");
    const name = releaseName(value);
    if (release === name) return { code: "already", message: `Release ${name} is already running.` };
    if (release === null) return { code: "failed", message: "This agent was not installed from a release." };
    try {
      const archive = await getBytes(new URL("/agent/agent.tgz", controller), { environment, ...download });
      if (createHash("sha256").update(archive).digest("hex") !== value.sha256)
        return refused(
          `The download from ${controller} does not match the release that the controller signed.`,
        );
      writeFileSync(paths.newRelease, archive, { mode: 0o600 });
    } catch (error) {
      const why = error instanceof Error ? describeConnectionError(error) : errorText(error);
      return { code: "failed", message: `Cannot download release ${name} from ${controller}: ${why}.` };
    }
    failedUpdates(paths.failedUpdate).remove();
    return startChange(options, [value.version, value.sha256]);
  };
}

async function startChange({ run, program }: UpdateOptions, change: string[]): Promise<CommandResult> {
  const command = [process.execPath, program, "change-release", ...change];
  const { code, stderr } = await startUnit(run, {
    name: "bulkhead-agent-update",
    returns: "queued",
    command,
  });
  return code === 0
    ? { code: "ok", message: "The agent is switching to the new release." }
    : { code: "failed", message: `systemd could not start the update: ${stderr.trim() || "no response"}` };
}

function refused(why: string): CommandResult {
  return { code: "refused", message: `Update command rejected. ${why}` };
}
