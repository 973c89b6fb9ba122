/** One step of an agent update: sends the signed command, then watches the node until it is healthy on the new release. */
import type { KeyObject } from "node:crypto";
import { verbatim } from "@bulkhead/core/fleet";
import type { JobStepRow } from "@bulkhead/db";
import { type AgentRelease, type InventoryReport, signUpdateCommand } from "@bulkhead/protocol";
import type { Base } from "../../base/feature.ts";
import { lastInventory } from "../../base/reports/last-inventory.ts";
import { healthProblem } from "../deployments/health.ts";
import type { Job, StepResult } from "../jobs/job-kind.ts";
import type { AgentHub } from "../nodes/links/hub.ts";
import { say } from "./messages.ts";

/** The agent downloads the release before it responds. */
const respondWithinMs = 150_000;
/** The agent itself rolls back after two minutes. */
const doneWithinMs = 300_000;
/** After a controller restart, the node gets at least this long to reconnect and prove that it is healthy. */
const resumedWithinMs = 30_000;
/** An updated node must stay healthy for this long before the next wave starts. */
const steadyMs = 8_000;

export interface NodeUpdateOptions extends Pick<Base, "fleetCache" | "live" | "clock" | "log"> {
  hub: Pick<AgentHub, "isOnline" | "instanceOf" | "command">;
  signingKey: KeyObject;
}

interface NodeUpdate {
  job: Job;
  step: JobStepRow;
  /** Null if an earlier attempt has already sent the command. */
  release: AgentRelease | null;
}

export async function updateNode(
  options: NodeUpdateOptions,
  { job, step, release }: NodeUpdate,
): Promise<StepResult> {
  const { fleetCache, clock } = options;
  const { name: node } = step;
  const target = job.row.subject;
  // A failure in the inventory from before the command belongs to an earlier attempt.
  const before = release && inventoryOf(options, node);
  let result: StepResult | null = null;
  let healthySince: number | null = null;
  const check = (): StepResult | null => {
    if (!fleetCache.node(node)) return { state: "skipped", message: say("removed") };
    const inventory = inventoryOf(options, node);
    const isUpdated = inventory?.release === target;
    healthySince = isUpdated && isHealthy(options, node) ? (healthySince ?? clock.nowMs()) : null;
    if (healthySince !== null && clock.nowMs() - healthySince >= steadyMs) return { state: "done" };
    const failure = isUpdated || inventory === before ? undefined : inventory?.failedUpdate;
    return failure?.release === target
      ? { state: "failed", message: say("rolled-back", failure.problem) }
      : null;
  };
  if (release) void sendCommand(options, node, release).then((failure) => (result ??= failure));
  const withinMs = Math.max((step.startedAt ?? 0) + doneWithinMs - clock.nowMs(), resumedWithinMs);
  await job.until(() => (result ??= check()) !== null, { withinMs, everyMs: 250, ignoresCancel: true });
  return result ?? { state: "failed", message: say("unhealthy") };
}

/** Resolves to null if the agent has started the update. Never rejects. */
async function sendCommand(
  { hub, signingKey, log }: NodeUpdateOptions,
  node: string,
  release: AgentRelease,
): Promise<StepResult | null> {
  const disconnected: StepResult = { state: "pending", message: say("disconnected") };
  const instance = hub.instanceOf(node);
  if (!instance) return disconnected;
  const order = signUpdateCommand({ purpose: "agent-update", node, instance, ...release }, signingKey);
  const { code, message } = await hub.command({
    node,
    verb: "node.update",
    args: { order: JSON.stringify(order) },
    timeoutMs: respondWithinMs,
  });
  log.info({ node, version: release.version, code, response: message }, "agent update command sent");
  if (code === "ok" || code === "already") return null;
  return hub.instanceOf(node) === instance ? { state: "failed", message: verbatim(message) } : disconnected;
}

export function isHealthy({ hub, fleetCache, live, clock }: NodeUpdateOptions, node: string): boolean {
  const service = fleetCache.policyOf(node)?.service ?? "none";
  return hub.isOnline(node) && healthProblem(node, service, { live, now: clock.nowMs() }) === null;
}

export function inventoryOf({ fleetCache, live }: NodeUpdateOptions, node: string): InventoryReport | null {
  const row = fleetCache.node(node);
  return row && lastInventory(row, live);
}
