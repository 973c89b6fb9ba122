/** The order of records and systemd calls, on which the recovery after a crash depends. */
import { expect, it } from "vitest";
import type { Execution } from "./run-program.ts";
import { observeTask, type SupervisedTask, startTask } from "./task-supervisor.ts";

function createTask(answer: Partial<Execution> = {}): { task: SupervisedTask<string>; events: string[] } {
  const events: string[] = [];
  const task: SupervisedTask<string> = {
    unit: "a.service",
    description: "Task 1",
    run: async (program) => (events.push(program), { code: 0, stdout: "", stderr: "", ...answer }),
    read: async () => (events.push("read"), "stored"),
    write: async (record) => void events.push(`write ${record}`),
  };
  return { task, events };
}

const attempt = {
  record: "new",
  prepare: async () => ({ command: ["true"] }),
  afterFailure: (current: string) => `${current}, failed`,
};

it.each([
  ["active", "Task 1", "this"],
  ["deactivating", "Task 2", "another"],
  ["failed", "Task 1", "none"],
  ["inactive", "a.service", "none"],
])("queries a unit that is %s as %s before it reads the record", async (state, description, occupant) => {
  const { task, events } = createTask({ stdout: `ActiveState=${state}\nDescription=${description}\n` });
  expect(await observeTask(task)).toEqual({ occupant, record: "stored" });
  expect(events).toEqual(["systemctl", "read"]);
});

it.each([{ stdout: "" }, { code: null, stdout: "ActiveState=inactive\n" }])(
  "does not take %o for a free unit",
  async (answer) => {
    await expect(observeTask(createTask(answer).task)).rejects.toThrow("systemd is not responding.");
  },
);

it("starts a task only after it is recorded", async () => {
  const { task, events } = createTask();
  const write = (): Promise<void> => Promise.reject(new Error("disk full"));
  await expect(startTask({ ...task, write }, attempt)).rejects.toThrow("disk full");
  expect(await startTask(task, attempt)).toBeNull();
  expect(events).toEqual(["write new", "systemd-run"]);
});

it("adds a failed start to the latest record, which the task may have written", async () => {
  const { task, events } = createTask({ code: null });
  expect(await startTask(task, attempt)).toMatchObject({ error: { code: null } });
  expect(events).toEqual(["write new", "systemd-run", "read", "write stored, failed"]);
});
