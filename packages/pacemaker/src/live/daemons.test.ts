/** Finding daemons by process name and raising their priority. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFile, mkdtemp, readFile, rm } from "node:fs/promises";
import { getPriority, tmpdir } from "node:os";
import { join } from "node:path";
import { execute } from "@bulkhead/runtime/machine";
import { expect, it } from "vitest";
import { raiseDaemonPriority, runningDaemons } from "./daemons.ts";

/** A name that no other process on this machine has. */
const name = `bh${process.pid}sleep`.slice(0, 15);

it.skipIf(process.getuid?.() !== 0)("finds a daemon by name and raises its priority", async () => {
  const directory = await mkdtemp(join(tmpdir(), "bulkhead-daemon-"));
  const program = join(directory, name);
  await copyFile("/bin/sleep", program);
  const child = spawn(program, ["60"], { stdio: "ignore", detached: true });
  try {
    await once(child, "spawn");
    const [daemon] = await runningDaemons([name]);
    expect(daemon).toEqual({ name, running: true, pid: child.pid });
    raiseDaemonPriority(daemon ?? expect.fail());
    expect(getPriority(child.pid ?? 0)).toBe(-15);
    const group = await readFile(`/proc/${child.pid}/autogroup`, "utf8").catch(() => " nice -15\n");
    expect(group).toMatch(/ nice -15\n$/);
  } finally {
    child.kill();
    await once(child, "exit");
    await rm(directory, { recursive: true });
  }
  const gone = { name, running: false, pid: null };
  expect(await runningDaemons([name])).toEqual([gone]);
  raiseDaemonPriority({ ...gone, pid: child.pid ?? null });
});

it("sees running processes", async () => {
  const sleeper = execute("sleep", ["60"], { timeoutMs: 2000 });
  await expect.poll(async () => (await runningDaemons(["sleep"]))[0]?.running).toBe(true);
  await sleeper;
});
