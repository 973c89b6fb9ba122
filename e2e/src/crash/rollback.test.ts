/** The controller is killed while it rolls back a deployment to real agents. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { servedBy, webHosts } from "../fleet.ts";
import { Background } from "../machines/background.ts";
import { checkout } from "../machines/manual.ts";
import { isControllerUp, startRequests } from "../machines/steps.ts";
import { data, labData, until, url } from "../system.ts";
import { acceptedBy, finished, startDeployment, statesSince, untilDeployment } from "../truth/deployments.ts";
import { currentFile, waitUntilUp } from "../truth/round.ts";
import { replacing } from "../truth/scenarios.ts";

let controller: ChildProcess;
let machines: Background;

async function startController(): Promise<void> {
  const args = ["--data", data, "--port", new URL(url).port, "--log-level", "error", "--lifeline"];
  controller = spawn(process.execPath, [join(checkout, "apps/controller/src/main.ts"), ...args], {
    stdio: ["pipe", "ignore", "inherit"],
  });
  await until("the controller to respond", isControllerUp, 120_000);
}

async function stopController(signal: NodeJS.Signals): Promise<void> {
  controller.kill(signal);
  await once(controller, "exit");
}

beforeAll(async () => {
  await startController();
  mkdirSync(labData, { recursive: true });
  for (const name of ["controller.sock", "cli-token"]) symlinkSync(join(data, name), join(labData, name));
  const args = ["up", "--data", labData, "--pairs", "one", "--token-ms", "3000", "--lifeline"];
  machines = new Background(process.execPath, [join(checkout, "apps/lab/src/main.ts"), ...args]);
  await machines.waitForLine('"ready":true');
  await waitUntilUp(["http"]);
});
afterAll(async () => {
  await machines.stop();
  await stopController("SIGTERM");
});

it("finishes the rollback after a restart, and no client notices", async () => {
  const file = await currentFile();
  const visited = await startRequests();
  // A slow probe keeps the rollback's watch open.
  const slow = replacing("path: /healthz", "$&, periodMs: 5000, fall: 1")(file);
  expect(await finished(await startDeployment(slow))).toMatchObject({ state: "done" });
  const id = await startDeployment(replacing("/healthz", "/nope")(slow));
  await untilDeployment(id, "to be rolled back", ({ rollbacks }) => rollbacks[0]?.state === "running");
  await stopController("SIGKILL");
  const killedAt = Date.now();
  await startController();

  const result = await finished(id);
  expect(result).toMatchObject({ state: "failed", rollbacks: [{ state: "done" }] });
  expect(acceptedBy(result)).toEqual(["web-1"]);
  expect((await finished(result.rollbacks[0]?.id ?? "")).finishedAt).toBeGreaterThan(killedAt);
  await until("all hosts to serve", () => servedBy(webHosts));
  expect([await statesSince(id), await currentFile()]).toEqual([["done", "failed"], slow]);
  expect(await visited()).toMatch(/^0 of /);
});
