/**
 * What the agent does for its own update: it checks the order, fetches the release, and starts the change. The change is a unit of its
 * own, which outlives the agent and may write to /opt.
 */
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { errorText } from "@bulkhead/core/fleet";
import { type Environment, getBytes, wayProblem } from "@bulkhead/net";
import { type CommandResult, parseEnvelope, releaseName, verifyUpdateOrder } from "@bulkhead/protocol";
import type { RunCommand } from "@bulkhead/runtime";
import type { Identity } from "../enrolment/identity.ts";
import type { NodePaths } from "../paths.ts";
import { failedUpdates } from "./failed-updates.ts";

const download = { timeoutMs: 120_000, answerBytesMax: 64 * 1024 * 1024 };

/** Who is asked. */
interface Updatee {
  /** Of this life of the agent, as its hello told it. */
  instance: string;
  /** The controller's address that it is linked with. */
  controller: string;
}

export interface UpdateOptions {
  identity: Pick<Identity, "node" | "controllerKey">;
  /** Null = it was not installed as a release, for example in a checkout. */
  release: string | null;
  /** `agent.mjs` of the release that runs. */
  program: string;
  paths: Pick<NodePaths, "newRelease" | "failedUpdate">;
  environment: Environment;
  run: RunCommand;
}

/** Never rejects. */
export type TakeUpdateOrder = (order: string, updatee: Updatee) => Promise<CommandResult>;

export function updateTaker(options: UpdateOptions): TakeUpdateOrder {
  return async (text, { instance, controller }) => {
    const { identity, release, paths, environment } = options;
    const envelope = parseEnvelope(text);
    const order = envelope.ok ? verifyUpdateOrder(envelope.value, identity.controllerKey) : envelope;
    if (!order.ok) return refused(order.problem);
    const { value } = order;
    if (value.node !== identity.node || value.instance !== instance)
      return refused("It is for another agent, or for an earlier life of this one.");
    const name = releaseName(value);
    if (release === name) return { code: "already", message: `Release ${name} runs.` };
    if (release === null) return { code: "failed", message: "This agent was not installed as a release." };
    try {
      const archive = await getBytes(new URL("/agent/agent.tgz", controller), { environment, ...download });
      if (createHash("sha256").update(archive).digest("hex") !== value.sha256)
        return refused(`What ${controller} sends is not the release that the controller has signed.`);
      writeFileSync(paths.newRelease, archive, { mode: 0o600 });
    } catch (error) {
      const why = error instanceof Error ? wayProblem(error) : errorText(error);
      return { code: "failed", message: `Release ${name} cannot be fetched from ${controller}: ${why}.` };
    }
    failedUpdates(paths.failedUpdate).remove();
    return startChange(options, [value.version, value.sha256]);
  };
}

async function startChange({ run, program }: UpdateOptions, change: string[]): Promise<CommandResult> {
  const unit = ["--quiet", "--collect", "--no-block", "--unit=bulkhead-agent-update"];
  const command = [process.execPath, program, "change-release", ...change];
  const { exitCode, stderr } = await run("systemd-run", [...unit, "--", ...command]);
  return exitCode === 0
    ? { code: "ok", message: "The agent changes to the new release." }
    : { code: "failed", message: `systemd does not start the change: ${stderr.trim() || "no answer"}` };
}

function refused(why: string): CommandResult {
  return { code: "refused", message: `The order to update is refused. ${why}` };
}
