/** An empty controller and unenrolled machines, for a test that begins with nothing. */
import { chmodSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, type Page } from "@playwright/test";
import { Background } from "../src/machines/background.ts";
import { runProgram, until } from "../src/system.ts";
import { account } from "./session.ts";

const root = join(import.meta.dirname, "../..");
const labProgram = join(root, "apps/lab/src/main.ts");
const running: Background[] = [];
let data: string;

/** Runs a shell command on a machine, and returns its output. */
export async function run(machine: string, line: string): Promise<string> {
  const args = [labProgram, "exec", "--data", data, machine, "sh", "-c", line];
  const { code, stdout, stderr } = await runProgram(process.execPath, args);
  expect(code, `${machine}: ${stdout}${stderr}`).toBe(0);
  return stdout.trim();
}

async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}

/** Resolves with the console's URL. */
export async function startOwnLab(...options: string[]): Promise<string> {
  data = mkdtempSync("/var/tmp/bulkhead-day-one-");
  chmodSync(data, 0o755);
  const port = String(await freePort());
  const baseURL = `http://127.0.0.1:${port}`;
  const start = (...args: string[]) =>
    new Background(process.execPath, [...args, "--data", data, "--lifeline"], root);
  const lab = start(labProgram, "up", "--pairs", "one", "--no-fleet", ...options);
  running.push(
    lab,
    start("apps/controller/src/main.ts", "--port", port, "--public-url", "http://10.77.9.1:7700"),
  );
  await lab.waitForLine('"ready":true');
  await run(
    "client",
    "systemctl is-system-running --wait; ! systemctl is-active traffic || systemctl stop traffic",
  );
  await until("the controller", async () => (await fetch(`${baseURL}/readyz`)).ok || null, 240_000);
  return baseURL;
}

export async function stopOwnLab(): Promise<void> {
  for (const program of running.splice(0)) await program.stop();
  rmSync(data, { recursive: true, force: true });
}

export async function createAdmin(page: Page): Promise<void> {
  const { setupUrl } = JSON.parse(readFileSync(join(data, "controller.json"), "utf8")) as {
    setupUrl: string;
  };
  await page.goto(`/setup${new URL(setupUrl).search}`);
  await page.getByLabel("Name").fill(account.name);
  await page.getByLabel("Email address").fill(account.email);
  await page.getByLabel("Password").fill(account.password);
  await page.getByRole("button", { name: "Create administrator" }).click();
}

/** Cuts a machine's power. */
export async function powerOff(machine: string): Promise<void> {
  const { code, stderr } = await runProgram(process.execPath, [labProgram, "kill", "--data", data, machine]);
  expect(code, stderr).toBe(0);
}
