/**
 * Supervises a task that must outlive the agent, such as a package update or a restore. The task runs in a transient unit,
 * and writes its result into a record on disk. The agent keeps nothing in memory, so after a restart or an update it finds
 * the task again from these two alone. Therefore a task's unit name, description and record never change their format.
 *
 * Tasks that must not overlap share a unit name, which systemd grants to one at a time. The unit's description names the
 * task that has it.
 *
 * The record is written before the unit starts, so a crash in between looks like an interruption, never like a task that
 * was not tried. The unit is queried before the record is read, because a task records its result before it exits. So a
 * record without a result, whose unit is gone, proves an interruption. The caller decides whether to try again. It must also
 * make one request at a time, or it could see a task that is recorded but not started yet.
 */
import { type Execute, executeOk } from "./execute.ts";
import { systemdRun, type TransientUnit } from "./transient-unit.ts";

export interface SupervisedTask<Stored> {
  run: Execute;
  /** With `.service`. */
  unit: string;
  description: string;
  /** Null if the task has no record. */
  read(): Promise<Stored | null>;
  /** The record must be durable when this resolves. */
  write(record: Stored): Promise<void>;
}

/** The description of the task that has the unit, or null if none has it. Rejects if systemd does not respond. */
export async function occupantOf(run: Execute, unit: string): Promise<string | null> {
  const { code, stdout, stderr } = await run("systemctl", [
    "show",
    "--property=ActiveState,Description",
    unit,
  ]);
  const property = (name: string): string | undefined => new RegExp(`^${name}=(.*)$`, "m").exec(stdout)?.[1];
  const state = property("ActiveState");
  if (code !== 0 || state === undefined)
    throw new Error(`systemd is not responding. ${stderr.trim().slice(0, 500)}`.trim());
  return state === "inactive" || state === "failed" ? null : (property("Description") ?? "");
}

/** `occupant` is the task that has the unit. */
export async function observeTask<Stored>(
  task: SupervisedTask<Stored>,
): Promise<{ occupant: "this" | "another" | "none"; record: Stored | null }> {
  const description = await occupantOf(task.run, task.unit);
  const occupant = description === null ? "none" : description === task.description ? "this" : "another";
  return { occupant, record: await task.read() };
}

interface Attempt<Stored> {
  record: Stored;
  /** Runs once the attempt is recorded, so that a failure here counts as a failed start. */
  prepare(): Promise<Pick<TransientUnit, "command" | "properties" | "environment">>;
  /** The record after a failed start, or null to leave it. After a timeout, the unit may have started all the same. */
  afterFailure(current: Stored, error: unknown): Stored | null;
}

/** Resolves with the error of a failed start, or null. Rejects only if the record cannot be accessed. */
export async function startTask<Stored>(
  task: SupervisedTask<Stored>,
  attempt: Attempt<Stored>,
): Promise<{ error: unknown } | null> {
  const { run, unit: name, description } = task;
  await task.write(attempt.record);
  try {
    await executeOk(run, systemdRun({ ...(await attempt.prepare()), name, description }));
    return null;
  } catch (error) {
    const failed = attempt.afterFailure((await task.read()) ?? attempt.record, error);
    if (failed !== null) await task.write(failed);
    return { error };
  }
}

/** Leaves the unit alone if another task has it. */
export async function stopTaskUnit({ run, unit, description }: SupervisedTask<unknown>): Promise<void> {
  if ((await occupantOf(run, unit)) === description)
    await executeOk(run, ["systemctl", "stop", unit], { timeoutMs: 120_000 });
}
