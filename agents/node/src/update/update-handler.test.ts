import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { generateKey, signUpdateCommand } from "@bulkhead/protocol";
import { afterEach, beforeEach, expect, it } from "vitest";
import { nodePaths } from "../base/paths.ts";
import { FakeController } from "../testing/fake-controller.ts";
import { createUpdateHandler } from "./update-handler.ts";

const archive = Buffer.from("a release");
const sha256 = createHash("sha256").update(archive).digest("hex");
const order = {
  purpose: "agent-update",
  node: "web-1",
  instance: "life-1",
  version: "0.2.0",
  sha256,
} as const;
let root: string;
let controller: FakeController;
let started: string[];

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), "bulkhead-update-"));
  mkdirSync(join(root, "var/lib/bulkhead"), { recursive: true });
  started = [];
  controller = new FakeController();
  await controller.start();
  controller.files.set("/agent/agent.tgz", archive);
});
afterEach(async () => {
  await controller.stop();
  rmSync(root, { recursive: true, force: true });
});

function take(change: Partial<typeof order> | object = {}, key = controller.signingKey) {
  const handler = createUpdateHandler({
    identity: { node: "web-1", controllerKey: controller.signingKey },
    release: "0.1.0-0123456789ab",
    program: "/agent.mjs",
    paths: nodePaths(root),
    environment: {},
    run: async (file, args) => {
      started.push([file, ...args].join(" "));
      return { code: 0, stdout: "", stderr: "" };
    },
  });
  const text = JSON.stringify(signUpdateCommand({ ...order, ...change }, key));
  return handler(text, { instance: "life-1", controller: controller.url });
}

it("downloads the signed release and starts the switch", async () => {
  expect(await take()).toMatchObject({ code: "ok" });
  expect(readFileSync(nodePaths(root).newRelease)).toEqual(archive);
  expect(started).toEqual([expect.stringMatching(`^systemd-run .* change-release 0.2.0 ${sha256}$`)]);
});

it.each([
  ["signed with another key", () => take({}, generateKey("ed25519"))],
  ["for another node", () => take({ node: "web-2" })],
  ["for an earlier agent process", () => take({ instance: "life-0" })],
  ["whose digest does not match the download", () => take({ sha256: "0".repeat(64) })],
])("rejects a command %s", async (_, ordered) => {
  expect(await ordered()).toMatchObject({ code: "refused" });
  expect(started).toEqual([]);
  expect(existsSync(nodePaths(root).newRelease)).toBe(false);
});

it("reports why the download failed", async () => {
  controller.files.clear();
  expect(await take()).toMatchObject({ code: "failed", message: expect.stringContaining("404") });
});
