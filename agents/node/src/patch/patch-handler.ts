/** Handles the `patch.*` commands. Each is safe to repeat: an update is named by its ID, and a reboot by the boot that it ends. */
import { join } from "node:path";
import { errorText, shellWord } from "@bulkhead/core/fleet";
import { updateUnit } from "@bulkhead/core/patching/request";
import { releaseScript } from "@bulkhead/core/releases/request";
import { type CommandResult, type PatchReport, releaseCall, type SystemFacts } from "@bulkhead/protocol";
import {
  createSerialQueue,
  observeTask,
  occupantOf,
  ProgramError,
  type RunCommand,
  type SupervisedTask,
  startTask,
  startUnit,
} from "@bulkhead/runtime";
import { readSettings } from "../base/application-settings.ts";
import type { NodePaths } from "../base/paths.ts";
import { orNull } from "../base/system-files.ts";
import { rootScript, updateCommands } from "./update-commands.ts";
import { removeOldUpdates, UpdateFiles, type UpdateRecord, updateIdPattern } from "./update-records.ts";

export interface PatchOptions {
  paths: Pick<NodePaths, "root" | "patches" | "wantedSettings">;
  /** Path of the running release's `agent.mjs`. */
  program: string;
  facts(options?: { isFresh: boolean }): Promise<SystemFacts>;
  /** The only way in which this handler changes the machine. */
  run: RunCommand;
}

type Args = Record<string, string>;

/** Rejects if systemd does not respond, which is normal while it is being updated. */
export type PatchHandler = (verb: string, args: Args) => Promise<CommandResult>;

const unit = `${updateUnit}.service`;
const ok: CommandResult = { code: "ok", message: "" };
const refused = (message: string): CommandResult => ({ code: "refused", message });
const stillRunning = refused(
  `An earlier update is still running. Wait for it. If it is stuck, stop it with systemctl kill ${shellWord(updateUnit)}.`,
);

export function createPatchHandler(options: PatchOptions): PatchHandler {
  const handlers: Record<string, (options: PatchOptions, args: Args) => Promise<CommandResult>> = {
    "patch.check": check,
    "patch.start": start,
    "patch.release": (given, args) => (args.restart === undefined ? startRelease : startRestart)(given, args),
    "patch.status": status,
    "patch.reboot": reboot,
    "patch.crash": crash,
  };
  // One at a time, or a status could see an update that is recorded but not started yet.
  const queue = createSerialQueue();
  return (verb, args) =>
    queue.run(async () => handlers[verb]?.(options, args) ?? refused(`Unknown command ${verb}.`));
}

async function check(
  { paths, run }: PatchOptions,
  { update, script, isQueued }: Args,
): Promise<CommandResult> {
  if (isQueued !== "true" && (await occupantOf(run, unit)) !== null) return stillRunning;
  if (update === "release") {
    const found = rootScript(join(paths.root, releaseScript));
    return found.ok ? ok : refused(found.problem);
  }
  const commands = update === "none" ? null : updateCommands(paths.root, script ?? null);
  return commands && !commands.ok ? refused(commands.problem) : ok;
}

function start(options: PatchOptions, args: Args): Promise<CommandResult> {
  // The wait ends before the run gives up, or the update could start on a machine that is back in service.
  const lockWait = /^\d{1,9}$/.test(args.timeoutS ?? "") ? { lockWaitS: Number(args.timeoutS) * 0.9 } : {};
  const isCheckOnly = args.update === "none";
  return startUpdate(options, args, { script: args.script ?? null, isCheckOnly, ...lockWait, result: null });
}

async function startRelease(options: PatchOptions, { id = "", call = "" }: Args): Promise<CommandResult> {
  const release = releaseCall.safeParse(orNull((): unknown => JSON.parse(call))).data;
  if (!release) return refused("The release's arguments are invalid.");
  return await startUpdate(options, { id, update: "release" }, { script: null, release, result: null });
}

async function startRestart(options: PatchOptions, { id = "", settings }: Args): Promise<CommandResult> {
  if (settings !== undefined && settings !== (readSettings(options.paths.wantedSettings)?.id ?? ""))
    return { code: "failed", message: "The host has not accepted the policy with these settings." };
  return await startUpdate(options, { id, update: "none" }, { script: null, isRestart: true, result: null });
}

async function startUpdate(options: PatchOptions, args: Args, record: UpdateRecord): Promise<CommandResult> {
  const { id = "" } = args;
  if (!updateIdPattern.test(id)) return refused("The update's ID is invalid.");
  const task = taskOf(options, id);
  if ((await task.read()) !== null) return { code: "already", message: "" };
  const checked = await check(options, args);
  if (checked.code !== "ok") return checked;
  const { paths, program } = options;
  try {
    removeOldUpdates(paths.patches);
    await startTask(task, {
      record,
      prepare: async () => ({
        // A shutdown waits for the package manager, and needrestart cannot restart the unit under it.
        properties: ["KillMode=process", "RefuseManualStop=yes"],
        command: [process.execPath, program, "run-update", id],
      }),
      afterFailure: (current, error) =>
        error instanceof ProgramError && error.code !== null
          ? { ...current, result: { failure: `systemd could not start it: ${error.message}` } }
          : null,
    });
  } catch (error) {
    return refused(
      `The update cannot be recorded (${errorText(error)}). Check the disk of ${paths.patches}.`,
    );
  }
  return ok;
}

/** An interrupted update is never started again. */
function taskOf({ paths, run }: PatchOptions, id: string): SupervisedTask<UpdateRecord> {
  const file = new UpdateFiles(paths.patches, id).record;
  return {
    run,
    unit,
    description: `Bulkhead patch run ${id}`,
    async read() {
      const entry = file.read();
      // A corrupt record still proves that the update was requested.
      if (entry.kind === "torn") return { script: null, result: null };
      return entry.kind === "good" ? entry.value : null;
    },
    write: async (record) => file.write(record),
  };
}

async function status(options: PatchOptions, { id = "" }: Args): Promise<CommandResult> {
  if (!updateIdPattern.test(id)) return refused("The update's ID is invalid.");
  const { occupant, record } = await observeTask(taskOf(options, id));
  const isRunning = occupant === "this";
  const result = record?.result;
  const unfinished = record === null ? "absent" : "interrupted";
  const state = isRunning ? "running" : result ? (result.failure === null ? "done" : "failed") : unfinished;
  const { bootId, reboot } = await options.facts({
    isFresh: !isRunning && !record?.release && !record?.isRestart,
  });
  const isUnsure = state === "done" && !result?.isChecked && reboot.state === "none";
  const data: PatchReport = {
    bootId,
    state,
    failure: result?.failure ?? null,
    isUnchanged: result?.isUnchanged ?? false,
    warnings: result?.warnings ?? [],
    reboot: isUnsure ? { state: "unknown", reason: "The running processes could not be checked." } : reboot,
    output: new UpdateFiles(options.paths.patches, id).output(),
  };
  return { ...ok, data };
}

async function reboot({ facts, run }: PatchOptions, { bootId }: Args): Promise<CommandResult> {
  if ((await facts()).bootId !== bootId) return { code: "already", message: "" };
  if ((await occupantOf(run, unit)) !== null) return stillRunning;
  const { code, stderr } = await run("systemctl", ["reboot"]);
  // The shutdown can end systemctl itself, and a second request fails while the first one is in progress.
  if (code === 0 || code === null) return ok;
  if ((await run("systemctl", ["is-system-running"])).stdout.trim() === "stopping") return ok;
  return refused(`systemd refused the reboot: ${stderr.trim().slice(0, 500)}`);
}

/** Stops no unit, so the host hands no clients over. The agent's sandbox does not allow the system call. */
async function crash({ facts, run }: PatchOptions, { bootId }: Args): Promise<CommandResult> {
  if ((await facts()).bootId !== bootId) return { code: "already", message: "" };
  if ((await occupantOf(run, unit)) !== null) return stillRunning;
  const command = ["systemctl", "reboot", "--force", "--force"];
  const { code, stderr } = await startUnit(run, { command });
  return code === 0 || code === null
    ? ok
    : refused(`systemd refused the reset: ${stderr.trim().slice(0, 500)}`);
}
