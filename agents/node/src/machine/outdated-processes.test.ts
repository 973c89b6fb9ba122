import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";
import { outdatedProcesses, recordOutdatedProcesses } from "./outdated-processes.ts";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "bulkhead-outdated-"));
  mkdirSync(join(root, "proc"));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

function addProcess(mode: string, file: string, startTime = 100): void {
  write("proc/1/maps", `7f00-7f10 ${mode} 00000000 fe:00 4711      ${file}\n`);
  write("proc/1/stat", `1 (a) b) S ${"0 ".repeat(18)}${startTime} 0\n`);
  write("proc/1/cgroup", "0::/system.slice/nginx.service\n");
}

it("reports a real process from the replacement of its program until it exits", async () => {
  const program = join(root, "sh");
  copyFileSync("/bin/sh", program);
  write(program, "");
  const child = spawn(program, ["-c", "echo; read line"]);
  onTestFinished(() => void child.kill());
  await once(child.stdout, "data");
  for (const name of ["self", `${child.pid}`]) symlinkSync(`/proc/${name}`, join(root, "proc", name));
  expect(recordOutdatedProcesses(root)).toEqual([]);
  copyFileSync("/bin/sh", `${program}.new`);
  renameSync(`${program}.new`, program);
  expect(recordOutdatedProcesses(root)).toEqual([expect.stringContaining(`uses the old ${program}`)]);
  expect(outdatedProcesses(root)).toHaveLength(1);
  child.kill();
  await once(child, "exit");
  expect(outdatedProcesses(root)).toEqual([]);
});

it.each([
  ["r-xp", "/usr/lib64/libssl.so.3.0.7 (deleted)", true],
  ["r-xp", "/home/my app/server (deleted)", true],
  ["r-xp", "/home/my app/server;65f1c2aa (deleted)", true],
  ["r-xp", "/home/my app/server.dpkg-new (deleted)", true],
  // As it appears for a unit with ExecPaths.
  ["r-xp", "/ (deleted)", true],
  ["r-xp", "/usr/lib64/libssl.so.3.0.7", false],
  ["r--p", "/usr/lib/locale/locale-archive (deleted)", false],
  ["rwxs", "/dev/zero (deleted)", false],
  ["r-xs", "/memfd:doublemapper (deleted)", false],
  ["r-xs", "/tmp/ffiAb12Cd (deleted)", false],
  ["r-xp", "/opt/tomcat/temp/libnetty123.so (deleted)", false],
])("takes the mapping %s %s for old code: %s", (mode, file, isOld) => {
  write("home/my app/server", "");
  addProcess(mode, file);
  recordOutdatedProcesses(root);
  expect(outdatedProcesses(root)).toEqual(isOld ? ["nginx.service"] : []);
});

it("does not report a later process with the same ID", () => {
  addProcess("r-xp", "/usr/sbin/nginx (deleted)");
  expect(recordOutdatedProcesses(root)).toHaveLength(1);
  addProcess("r-xp", "/usr/sbin/nginx", 200);
  expect(outdatedProcesses(root)).toEqual([]);
});

it("skips containers", () => {
  addProcess("r-xp", "/usr/sbin/nginx (deleted)");
  symlinkSync("/proc/self", join(root, "proc/self"));
  mkdirSync(join(root, "proc/1/ns"));
  symlinkSync("pid:[1]", join(root, "proc/1/ns/pid"));
  expect(recordOutdatedProcesses(root)).toEqual([]);
});
