import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { DatabaseTask } from "@bulkhead/core/mscs";
import { silentLogger } from "@bulkhead/runtime";
import { expect, it, onTestFinished } from "vitest";
import { answerBackupRequest } from "../backup-requests.ts";
import type { BackupContext } from "../backups/context.ts";
import { checkRoom } from "../backups/room.ts";
import { defaultPaths } from "../server/machine.ts";

const task: DatabaseTask = { kind: "discard-restore", group: "sql", resource: "db" };

/** Its systemd has one unit, which runs nothing. */
function createNode(): { unit: { description: string | null; starts: number }; context: BackupContext } {
  const stateDir = mkdtempSync(join(tmpdir(), "bulkhead-tasks-"));
  onTestFinished(() => rmSync(stateDir, { recursive: true }));
  const unit = { description: null as string | null, starts: 0 };
  const context: BackupContext = {
    node: "db-1",
    stateDir,
    taskProgram: "task.mjs",
    log: silentLogger,
    paths: defaultPaths,
    policy: { service: "none" } as BackupContext["policy"],
    locate: () =>
      Promise.resolve({ data: join(stateDir, "main"), config: "", programs: "/usr/bin", major: "15" }),
    run(program, args) {
      if (program === "systemd-run") {
        unit.starts += 1;
        unit.description = /--description=(.*)/.exec(args.join("\n"))?.[1] ?? null;
      }
      if (args[0] === "stop") unit.description = null;
      const stdout = `ActiveState=${unit.description ? "active" : "inactive"}\nDescription=${unit.description}\n`;
      return Promise.resolve({ code: 0, stdout, stderr: "" });
    },
  };
  return { unit, context };
}

it("starts a task once, however often it is asked for", async () => {
  const { unit, context } = createNode();
  await Promise.all([1, 2, 3].map(() => answerBackupRequest(context, { ask: "task", id: "a", task })));
  expect(unit.starts).toBe(1);
});

it("gives an interrupted task three attempts", async () => {
  const { unit, context } = createNode();
  const answers = [];
  for (let asked = 0; asked < 5; asked += 1) {
    answers.push(await answerBackupRequest(context, { ask: "task", id: "a", task }));
    unit.description = null;
  }
  expect(answers).toMatchObject(
    ["running", "running", "running", "failed", "failed"].map((state) => ({ state })),
  );
  expect(unit.starts).toBe(3);
});

it("reports why a task cannot be started", async () => {
  const { context } = createNode();
  const run: typeof context.run = (program, args) =>
    program === "systemd-run"
      ? Promise.resolve({ code: 1, stdout: "", stderr: "Too many units" })
      : context.run(program, args);
  const ask = () => answerBackupRequest({ ...context, run }, { ask: "task", id: "a", task });
  for (let asked = 0; asked < 3; asked += 1) await expect(ask()).rejects.toThrow("Too many units");
  expect(await ask()).toEqual({
    state: "failed",
    message: expect.stringMatching(/cannot be started.*Too many units/) as string,
  });
});

it("runs the tasks of one database in turn, and stops only the one that is named", async () => {
  const { unit, context } = createNode();
  for (const id of ["a", "b", "c"]) await answerBackupRequest(context, { ask: "task", id, task });
  await answerBackupRequest(context, { ask: "stopTask", id: "b" });
  expect(unit).toEqual({ description: "Bulkhead database task a", starts: 1 });
  await answerBackupRequest(context, { ask: "stopTask", id: "a" });
  expect(await answerBackupRequest(context, { ask: "task", id: "a", task })).toMatchObject({
    state: "failed",
  });
  await answerBackupRequest(context, { ask: "task", id: "c", task });
  expect(unit).toEqual({ description: "Bulkhead database task c", starts: 2 });
});

it("refuses a stanza that is not in the policy", async () => {
  const { context } = createNode();
  await expect(
    answerBackupRequest(context, { ask: "task", id: "a", task: { kind: "back-up", stanza: "other" } }),
  ).rejects.toThrow("not the backup machine");
});

it("refuses a restore for which there is no room", async () => {
  await expect(checkRoom(tmpdir(), 2 ** 52)).rejects.toThrow("Free up space");
});
