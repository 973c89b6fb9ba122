/** Asks core whether a service works, under the policy that a node runs. During a rollout, that is not the active plan's. */
import type { Observation } from "@bulkhead/core/deployments";
import { render, verbatim } from "@bulkhead/core/fleet";
import type { MscsPolicy } from "@bulkhead/core/mscs";
import type { NodePolicy } from "@bulkhead/core/plan";
import { probeResult } from "@bulkhead/core/probes";
import {
  isRunningOn,
  judgeChange,
  judgeGroup,
  judgeWorker,
  type Verdict,
  workerViewOf,
} from "@bulkhead/core/services";
import type { WlbsPolicy } from "@bulkhead/core/wlbs";
import type { LiveNode } from "../../base/reports/live-fleet.ts";
import { bestView, nodeReports } from "../../base/reports/pair-reports.ts";
import { isStatusOutdated } from "../../base/reports/receipts.ts";
import { hostEvidence, pairEvidence } from "../services/evidence.ts";
import type { ReportSource } from "./health.ts";
import { say } from "./messages.ts";

interface Timed extends Observation {
  /** When the node gathered the evidence, by the controller's clock. */
  at: number;
  /** The evidence is about a port rule that is not in effect yet. */
  isEarly?: boolean;
}

/** `name` is a port rule, worker or group of `policy`. */
export function observe(
  source: ReportSource,
  { node, policy, name }: { node: string; policy: NodePolicy; name: string },
): Timed {
  const found =
    policy.service === "wlbs"
      ? (observeRule(source, policy.wlbs, { node, name }) ??
        observeWorker(source, policy.wlbs, { node, name }))
      : policy.service === "mscs" && observeGroup(source, policy.mscs, name);
  if (!found) throw new Error(`The policy of ${node} has no service ${name}.`);
  return found;
}

function observeRule(
  { live, now }: ReportSource,
  policy: WlbsPolicy,
  { node, name }: { node: string; name: string },
): Timed | null {
  const rule = policy.rules.find((each) => each.name === name);
  const hosts = policy.hosts.filter((host) => host.node === node);
  const [host] = hostEvidence({ ...policy, hosts }, live, now);
  if (!rule || !host) return null;
  const { health, cause, detail, listener, isInEffect } = judgeChange(rule, host);
  const at = now - host.ageMs - delayMs(live.get(node));
  const seen = { reason: verbatim(detail), listener, resources: [], at };
  if (health === "silent" || health === "lost") return { ...seen, state: "silent", at: now };
  if (isStatusOutdated(live.get(node))) return { ...seen, state: "pending", reason: say("no-report") };
  if (cause === "no-lease") return { ...seen, state: "faltering" };
  // A host whose cluster has not switched to its newest policy says so in its status.
  if (cause === "awaits-policy") return { ...seen, state: host.status?.cause ? "deferred" : "unchecked" };
  const isLeftOver = host.status?.pendingProbes?.includes(name) ?? false;
  const earlier = host.status?.probeFailures?.find((each) => each.rule === name);
  const earlierFailure = earlier && verbatim(probeResult(earlier.text, rule));
  return { ...seen, state: health, isEarly: !isInEffect, isLeftOver, earlierFailure };
}

/** A host without a failure works only once the worker runs somewhere. */
function observeWorker(
  { live, now }: ReportSource,
  policy: WlbsPolicy,
  { node, name }: { node: string; name: string },
): Timed | null {
  const worker = policy.workers?.find((each) => each.name === name);
  const hosts = hostEvidence(policy, live, now);
  const host = hosts.find((each) => each.node === node);
  if (!worker || !host) return null;
  const verdict = judgeWorker(policy, worker, { hosts, now });
  const own = verdict.nodes.find((each) => each.node === node);
  const at = now - host.ageMs - delayMs(live.get(node));
  const seen = { reason: own?.detail ?? null, isWorker: true as const, resources: [], at };
  if (!own || own.health === "silent" || own.health === "lost") return { ...seen, state: "silent", at: now };
  if (isStatusOutdated(live.get(node))) return { ...seen, state: "pending", reason: say("no-report") };
  if (own.health === "off") return { ...seen, state: "off" };
  const view = workerViewOf(worker, host);
  if (!view) return { ...seen, state: "deferred" };
  if (own.health === "fails" || view.failure) return { ...seen, state: "fails" };
  // A worker that is finishing its work may take longer than a deployment waits.
  return hosts.some((each) => isRunningOn(worker, each) || workerViewOf(worker, each)?.isFinishing)
    ? { ...seen, state: "works", reason: null }
    : { ...seen, state: "pending", reason: verbatim(render(verdict.message).reason) };
}

/** How much longer than usual the node's last report took to be read, because the network or the controller was slow. */
function delayMs(entry: LiveNode | null): number {
  const aheadMs = entry?.clockSkew.aheadMs() ?? null;
  if (!entry || aheadMs === null || entry.statusAt === null || entry.statusSentAt === null) return 0;
  return entry.statusAt - (entry.statusSentAt - aheadMs);
}

function observeGroup({ live, now }: ReportSource, policy: MscsPolicy, name: string): Timed | null {
  const group = policy.groups.find((each) => each.name === name);
  if (!group) return null;
  const evidence = pairEvidence(policy, live, now);
  const verdict = judgeGroup(policy, group, evidence);
  const resources = evidence.view?.groups.find((each) => each.name === name)?.resources;
  const seen = groupState(verdict, resources?.length);
  const isOutdated = policy.nodes
    .map(({ node }) => live.get(node))
    .some((entry) => live.isFresh(entry, now) && isStatusOutdated(entry));
  const state = isOutdated && seen !== "silent" ? "outdated" : seen;
  const best = state === "silent" ? null : bestView(nodeReports(policy, live, now));
  const at = best ? best.at - delayMs(live.get(best.from)) : now;
  const reason = state === "works" ? null : verbatim(render(verdict.message).reason);
  return { state, reason, resources: resources ?? [], at };
}

function groupState(
  { state, cause, affectsClients }: Verdict,
  resourceCount: number | undefined,
): Observation["state"] {
  if (state === "off") return "off";
  // A client holds that lock, so it says nothing about a deployment.
  if (cause === "lock-waits") return "works";
  if (state !== "unknown" && affectsClients) return "fails";
  if (cause === "no-report") return "silent";
  if (cause === "unchecked" || resourceCount === 0) return "unchecked";
  if (state !== "unknown") return "works";
  return resourceCount === undefined ? "deferred" : "pending";
}
