/** Handles the `patch.*` commands. Each is safe to repeat: an update is named by its ID, and a reboot by the boot that it ends. */
import { join } from "node:path";
import { errorText, shellWord } from "@bulkhead/core/fleet";
import { updateUnit } from "@bulkhead/core/patching/request";
import { releaseScript } from "@bulkhead/core/releases/request";
import { type CommandResult, type PatchReport, releaseCall, type SystemFacts } from "@bulkhead/protocol";
import { createSerialQueue, type RunCommand } from "@bulkhead/runtime";
import type { NodePaths } from "../base/paths.ts";
import { orNull } from "../base/system-files.ts";
import { rootScript, updateCommands } from "./update-commands.ts";
import { removeOldUpdates, UpdateFiles, type UpdateRecord, updateIdPattern } from "./update-records.ts";

export interface PatchOptions {
  paths: Pick<NodePaths, "root" | "patches">;
  /** Path of the running release's `agent.mjs`. */
  program: string;
  facts(options?: { isFresh: boolean }): Promise<SystemFacts>;
  /** The only way in which this handler changes the machine. */
  run: RunCommand;
}

type Args = Record<string, string>;

/** Rejects if systemd does not respond, which is normal while it is being updated. */
export type PatchHandler = (verb: string, args: Args) => Promise<CommandResult>;

const ok: CommandResult = { code: "ok", message: "" };
const refused = (message: string): CommandResult => ({ code: "refused", message });
const stillRunning = refused(
  `An earlier update is still running. Wait for it. If it is stuck, stop it with systemctl kill ${shellWord(updateUnit)}.`,
);

export function createPatchHandler(options: PatchOptions): PatchHandler {
  const handlers: Record<string, (options: PatchOptions, args: Args) => Promise<CommandResult>> = {
    "patch.check": check,
    "patch.start": start,
    "patch.release": startRelease,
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
  if (isQueued !== "true" && (await runningUnit(run)) !== null) return stillRunning;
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
  return startUnit(options, args, { script: args.script ?? null, isCheckOnly, ...lockWait, result: null });
}

async function startRelease(options: PatchOptions, { id = "", call = "" }: Args): Promise<CommandResult> {
  const release = releaseCall.safeParse(orNull((): unknown => JSON.parse(call))).data;
  if (!release) return refused("The release's arguments are invalid.");
  return await startUnit(options, { id, update: "release" }, { script: null, release, result: null });
}

async function startUnit(options: PatchOptions, args: Args, record: UpdateRecord): Promise<CommandResult> {
  const { paths, program, run } = options;
  const { id = "" } = args;
  if (!updateIdPattern.test(id)) return refused("The update's ID is invalid.");
  const files = new UpdateFiles(paths.patches, id);
  if (files.record.read().kind !== "absent") return { code: "already", message: "" };
  const checked = await check(options, args);
  if (checked.code !== "ok") return checked;
  try {
    removeOldUpdates(paths.patches);
    // Recorded first: after a crash at this point the update counts as interrupted, but it never runs twice.
    files.record.write(record);
  } catch (error) {
    return refused(
      `The update cannot be recorded (${errorText(error)}). Check the disk of ${paths.patches}.`,
    );
  }
  const unit = [
    "--quiet",
    "--collect",
    `--unit=${updateUnit}`,
    `--description=${descriptionOf(id)}`,
    // A shutdown waits for the package manager, and needrestart cannot restart the unit under it.
    "--property=KillMode=process",
    "--property=RefuseManualStop=yes",
  ];
  const { code, stderr } = await run("systemd-run", [
    ...unit,
    "--",
    process.execPath,
    program,
    "run-update",
    id,
  ]);
  // Without an exit code, the unit may have started anyway.
  if (code === 0 || code === null) return ok;
  const failure = `systemd could not start it: ${stderr.trim().slice(0, 500)}`;
  files.record.write({ ...record, result: { failure } });
  return ok;
}

async function status({ paths, facts, run }: PatchOptions, { id = "" }: Args): Promise<CommandResult> {
  if (!updateIdPattern.test(id)) return refused("The update's ID is invalid.");
  // In this order, because the unit records its result before it exits.
  const isRunning = (await runningUnit(run)) === descriptionOf(id);
  const files = new UpdateFiles(paths.patches, id);
  const entry = files.record.read();
  const result = entry.kind === "good" ? entry.value.result : null;
  const unfinished = entry.kind === "absent" ? "absent" : "interrupted";
  const state = isRunning ? "running" : result ? (result.failure === null ? "done" : "failed") : unfinished;
  const { bootId, reboot } = await facts({
    isFresh: !isRunning && !(entry.kind === "good" && entry.value.release),
  });
  const isUnsure = state === "done" && !result?.isChecked && reboot.state === "none";
  const data: PatchReport = {
    bootId,
    state,
    failure: result?.failure ?? null,
    isUnchanged: result?.isUnchanged ?? false,
    warnings: result?.warnings ?? [],
    checksProcesses: true,
    reboot: isUnsure ? { state: "unknown", reason: "The running processes could not be checked." } : reboot,
    output: files.output(),
  };
  return { ...ok, data };
}

async function reboot({ facts, run }: PatchOptions, { bootId }: Args): Promise<CommandResult> {
  if ((await facts()).bootId !== bootId) return { code: "already", message: "" };
  if ((await runningUnit(run)) !== null) return stillRunning;
  const { code, stderr } = await run("systemctl", ["reboot"]);
  // The shutdown can end systemctl itself, and a second request fails while the first one is in progress.
  if (code === 0 || code === null) return ok;
  if ((await run("systemctl", ["is-system-running"])).stdout.trim() === "stopping") return ok;
  return refused(`systemd refused the reboot: ${stderr.trim().slice(0, 500)}`);
}

/** Stops no unit, so the host hands no clients over. The agent's sandbox does not allow the system call. */
async function crash({ facts, run }: PatchOptions, { bootId }: Args): Promise<CommandResult> {
  if ((await facts()).bootId !== bootId) return { code: "already", message: "" };
  if ((await runningUnit(run)) !== null) return stillRunning;
  const command = ["systemctl", "reboot", "--force", "--force"];
  const { code, stderr } = await run("systemd-run", ["--quiet", "--collect", "--", ...command]);
  return code === 0 || code === null
    ? ok
    : refused(`systemd refused the reset: ${stderr.trim().slice(0, 500)}`);
}

function descriptionOf(id: string): string {
  return `Bulkhead patch run ${id}`;
}

/** The description of the update's unit, or null if it is not running. */
async function runningUnit(run: RunCommand): Promise<string | null> {
  const query = ["show", "--property=ActiveState,Description", `${updateUnit}.service`];
  const { code, stdout } = await run("systemctl", query);
  const property = (name: string): string | undefined => new RegExp(`^${name}=(.*)$`, "m").exec(stdout)?.[1];
  const state = property("ActiveState");
  if (code !== 0 || state === undefined) throw new Error("systemd is not responding.");
  return state === "inactive" || state === "failed" ? null : (property("Description") ?? "");
}
