import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { createDaemonWatch } from "./daemon-watch.ts";

it("reports a daemon that has restarted, but not one that booted with its sibling", async () => {
  const [name, sibling] = [`one${process.pid}`, `two${process.pid}`];
  const directory = mkdtempSync(join(tmpdir(), "bulkhead-daemons-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const each of [name, sibling]) symlinkSync("/bin/sh", join(directory, each));
  const start = (each: string) => {
    const child = spawn(join(directory, each), ["-c", "read -r _"]);
    onTestFinished(() => void child.kill());
    return child;
  };
  const watcher = () => {
    let [now, restarts] = [0, 0];
    const check = createDaemonWatch(() => (now += 5_000), { name, sibling, onRestart: () => restarts++ });
    return () => check([name, sibling]).then(() => restarts);
  };

  const [first] = [start(name), start(sibling)];
  const running = watcher();
  expect(await running()).toBe(0);
  first.kill();
  await once(first, "exit");
  await pause(1_100);
  start(name);
  expect([await running(), await running()]).toEqual([1, 1]);
  expect(await watcher()(), "an agent that started afterward").toBe(1);
});
