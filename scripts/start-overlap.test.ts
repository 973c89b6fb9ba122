/** The overlapping steps of a first `npm start`, in a checkout without npm packages whose builds are stand-ins. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { root } from "./bootstrap.mjs";
import { isAlive, processMark } from "./lib/processes.ts";
import { sources } from "./lib/product.ts";
import { freePort } from "./lib/temporary-system.ts";

const consoleBuild = "node_modules/next/dist/bin/next";

/** Never finishes. */
const slowConsoleBuild = `
  require("node:fs").writeFileSync("pid.new", String(process.pid));
  require("node:fs").renameSync("pid.new", "pid");
  setInterval(() => {}, 1000);`;

/** A program that runs `code` once the console's build is running. */
const duringConsoleBuild = (code: string): string => `
  import fs from "node:fs";
  import { setTimeout as pause } from "node:timers/promises";
  while (!fs.existsSync("apps/console/pid")) await pause(20);
  ${code}`;

let checkout = "";
let started: ChildProcess | undefined;

function write(name: string, content: string): void {
  fs.mkdirSync(path.dirname(path.join(checkout, name)), { recursive: true });
  fs.writeFileSync(path.join(checkout, name), content);
}

beforeEach(() => {
  // /tmp may be too small for the check of free space.
  checkout = fs.mkdtempSync(path.join(fs.existsSync("/var/tmp") ? "/var/tmp" : os.tmpdir(), "bulkhead-"));
  for (const name of [
    "package.json",
    "scripts/start.ts",
    "scripts/bootstrap.mjs",
    "scripts/lib",
    "apps/lab/src",
    "packages/core/src/fleet/distributions.ts",
  ])
    fs.cpSync(path.join(root, name), path.join(checkout, name), { recursive: true });
  write("npm.js", 'import fs from "node:fs"; fs.renameSync("downloaded/node_modules", "node_modules");');
  write(`downloaded/${consoleBuild}`, slowConsoleBuild);
  write("apps/console/package.json", "{}");
  for (const build of [
    "packages/db/generate.mjs",
    "packages/api/src/openapi/build-program.ts",
    "apps/cli/build.mjs",
    "agents/node/build.mjs",
  ])
    write(build, "");
});

afterEach(() => {
  started?.kill("SIGTERM");
  fs.rmSync(checkout, { recursive: true, force: true });
});

async function runStart(): Promise<{ code: number | null; output: string }> {
  const options = ["--no-lab", "--port", String(await freePort()), "--database-url", "postgres://unused/x"];
  const child = spawn(process.execPath, ["scripts/start.ts", "--data", "data", ...options], {
    cwd: checkout,
    env: { npm_execpath: path.join(checkout, "npm.js") },
    stdio: ["ignore", "ignore", "pipe"],
  });
  started = child;
  let output = "";
  child.stderr.setEncoding("utf8").on("data", (chunk: string) => {
    output += chunk;
  });
  await once(child, "close");
  return { code: child.exitCode, output };
}

function expectCleanStop(output: string): void {
  expect(output).toMatch(/- +[\d.]+ s {2}Build: Console \(canceled\)\n/);
  expect(output).not.toMatch(/\n\s+at .*:\d+/);
  const pid = Number(fs.readFileSync(path.join(checkout, "apps/console/pid"), "utf8"));
  expect(isAlive(processMark(pid))).toBe(false);
  for (const lock of [".set-up.json", "data/start.json"])
    expect(fs.existsSync(path.join(checkout, lock)), lock).toBe(false);
}

it("the lab's check needs no npm package, so system packages can be installed beside them", () => {
  const output = execFileSync(process.execPath, [sources.check], {
    cwd: checkout,
    env: {},
    encoding: "utf8",
  });
  expect(JSON.parse(output)).toHaveProperty("missingPackages");
});

it("a failed build cancels the console's build, and its error comes last", async () => {
  write("agents/node/build.mjs", duringConsoleBuild('console.error("No agent today."); process.exit(7);'));
  const { code, output } = await runStart();
  expect(output).toMatch(/✗ +[\d.]+ s {2}Build: Agent bundle\n/);
  expect(output).toMatch(/agents\/node\/build\.mjs failed \(7\)\.\nNo agent today\.\n$/);
  expect(code).toBe(1);
  expectCleanStop(output);
});

it("a controller that fails to start cancels the console's build", async () => {
  write("apps/controller/src/main.ts", duringConsoleBuild('console.error("No database."); process.exit(1);'));
  const { code, output } = await runStart();
  expect(output).toContain("The controller did not start.\nNo database.\n");
  expect(code).toBe(1);
  expectCleanStop(output);
});

it("Ctrl-C stops the controller and the console's build, without an error", async () => {
  const interrupt = 'process.kill(process.ppid, "SIGINT"); setInterval(() => {}, 1000);';
  write("apps/controller/src/main.ts", duringConsoleBuild(interrupt));
  const { code, output } = await runStart();
  expect(output).toMatch(/✓ +[\d.]+ s {2}Stop controller\n/);
  expect(output).not.toContain("✗");
  expect(code).toBe(130);
  expectCleanStop(output);
});
