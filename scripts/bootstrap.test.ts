/** On a Node that cannot run TypeScript, a script behaves as if it had been started directly. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { root } from "./bootstrap.mjs";
import { isAlive, processMark } from "./lib/processes.ts";

/** Prints its PID and arguments, then exits with 3 when standard input closes, or with 4 on SIGTERM. */
const script = `
  process.on("SIGTERM", () => process.exit(4));
  process.stdin.on("end", () => process.exit(3)).resume();
  const pid: number = process.pid;
  console.log(JSON.stringify({ pid, args: process.argv.slice(2) }));`;

let checkout = "";

beforeAll(() => {
  checkout = fs.mkdtempSync(path.join(os.tmpdir(), "bulkhead-bootstrap-"));
  for (const name of ["package.json", "scripts/bootstrap.mjs", "scripts/launch.mjs"])
    fs.cpSync(path.join(root, name), path.join(checkout, name));
  fs.symlinkSync(path.join(root, "node_modules"), path.join(checkout, "node_modules"));
  fs.writeFileSync(path.join(checkout, "scripts/example.ts"), script);
  fs.writeFileSync(
    path.join(checkout, "scripts/busy.ts"),
    "console.log(JSON.stringify({ pid: process.pid })); setTimeout(() => {}, 60_000);",
  );
});

afterAll(() => fs.rmSync(checkout, { recursive: true, force: true }));

async function launch(...args: string[]) {
  const launcher = spawn(process.execPath, ["--no-strip-types", "scripts/launch.mjs", ...args], {
    cwd: checkout,
  });
  const [line] = await once(launcher.stdout, "data");
  const printed = JSON.parse(String(line)) as { pid: number; args: string[] };
  expect(printed.pid).not.toBe(launcher.pid);
  return { launcher, printed };
}

it("passes on arguments, standard input and the exit code", async () => {
  const { launcher, printed } = await launch("example", "--data", "a b");
  expect(printed.args).toEqual(["--data", "a b"]);
  launcher.stdin.end();
  expect(await once(launcher, "exit")).toEqual([3, null]);
});

it.each([
  ["SIGTERM", [4, null]],
  ["SIGINT", [null, "SIGINT"]],
  ["SIGHUP", [null, "SIGHUP"]],
] as const)("forwards %s and exits as the script did", async (signal, exit) => {
  const { launcher } = await launch("example");
  launcher.kill(signal);
  expect(await once(launcher, "exit")).toEqual(exit);
});

it("does not leave the script running when it is killed", async () => {
  const { launcher, printed } = await launch("busy");
  const mark = processMark(printed.pid);
  expect(isAlive(mark)).toBe(true);
  launcher.kill("SIGKILL");
  await expect.poll(() => isAlive(mark), { timeout: 10_000 }).toBe(false);
});
