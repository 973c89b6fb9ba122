/**
 * Benchmark helper: a controller for one idle agent. It deploys a policy, and then asks what the real one asks at rest.
 * Arguments: node name, policy as JSON. Answers every line of input with the last full report.
 */
import { createInterface } from "node:readline";
import type { NodePolicy } from "@bulkhead/core/plan";
import type { CommandVerb } from "@bulkhead/protocol";
import { FakeController } from "./fake-controller.ts";

const [node = "", policyText = ""] = process.argv.slice(2);
const policy = JSON.parse(policyText) as Extract<NodePolicy, { service: "wlbs" }>;
const secrets = { heartbeatKeys: [{ id: 1, key: Buffer.alloc(32, 7).toString("base64") }] };
const print = (message: object): void => void process.stdout.write(`${JSON.stringify(message)}\n`);

const controller = new FakeController();
controller.skipsChanges = true;
await controller.start();
print({ event: "ready", url: controller.url, token: controller.token(node) });
await controller.frame("status");
controller.send({ type: "bundle", envelope: controller.bundle(policy, 1, { secrets }) });

let commandCount = 0;
function repeat(periodMs: number, verb: CommandVerb, args: Record<string, string>): void {
  setInterval(() => controller.send({ type: "command", id: `${++commandCount}`, verb, args }), periodMs);
}
const checks = policy.wall.mscsAddresses.map(({ address }) => ({
  address,
  port: 80,
  sourcePort: 0,
  timeoutMs: 1_000,
  request: { kind: "tcp" },
}));
repeat(4_000, "outside.check", { checks: JSON.stringify(checks) });
repeat(60_000, "node.usage", { updates: "skip" });

createInterface({ input: process.stdin }).on("line", () => {
  const report = controller.frames.findLast((frame) => frame.type === "status");
  const failed = controller.frames.find(
    (frame) => frame.type === "commandResult" && frame.result.code !== "ok",
  );
  print({ status: report?.status, failed });
});
