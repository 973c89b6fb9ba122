/** Decides whether one WLBS host serves one port rule. */

import { type Probe, probesOf } from "../probes/index.ts";
import { runsIn } from "../wlbs/hooks/serving-state.ts";
import { hasBadLink } from "../wlbs/link-quality.ts";
import { probesOwnPort } from "../wlbs/probe/rule-probes.ts";
import {
  BUCKET_COUNT,
  type PendingRule,
  type PortRule,
  type RuleView,
  type WlbsStatus,
} from "../wlbs/types.ts";
import { type HostCause, hostDetail } from "./host-details.ts";
import { renderNode } from "./nodes.ts";
import type { NodeHealth, NodeVerdict, ServiceNode } from "./service.ts";
import { suspectOf } from "./suspect.ts";

export interface HostEvidence {
  node: string;
  hostId: number;
  /** The host's last report about this cluster, however old. */
  status: WlbsStatus | null;
  /** Whether that report counts as the current state. */
  isFresh: boolean;
  /** The age of that report; 0 if there is none. */
  ageMs: number;
  /** The previous verdict found it lost. */
  wasLost?: boolean;
}

/** Agents report and look for listeners once a second, so on average a change is half a second old. */
export const samplingLagMs = 500;

/** An agent reports a stall at its second check. */
const stallLagMs = 1_000 + samplingLagMs;

type HostVerdict = Omit<NodeVerdict, "node" | "share">;

export function found(health: NodeHealth, cause: HostCause, lagMs = 0): HostVerdict {
  return { health, cause, detail: hostDetail("cause", cause), lagMs };
}

const works = (lagMs: number): HostVerdict => ({ health: "works", detail: null, lagMs });

export const viewOf = ({ name }: PortRule, { status }: HostEvidence) =>
  status?.rules.find((view) => view.name === name);

/** Never returns `lost`, which only the host's peers can tell. */
export function hostVerdict(
  rule: PortRule,
  host: HostEvidence,
  view: View | undefined = viewOf(rule, host),
): NodeVerdict {
  // Its buckets get no clients yet.
  if (host.status?.isQuiet) return { node: host.node, share: 0, ...found("off", "stopped") };
  const share = host.isFresh ? (view?.ownedCount ?? 0) / BUCKET_COUNT : 0;
  return { node: host.node, share, ...verdictOf(rule, host, view) };
}

export const judgeHost = (rule: PortRule, host: HostEvidence): ServiceNode =>
  renderNode(hostVerdict(rule, host));

/** What a host's checks say about a rule of its newest policy, which may not be in effect yet. Any failing probe counts. */
export function judgeChange(
  rule: PortRule,
  host: HostEvidence,
): ServiceNode & { cause: HostCause | undefined; isInEffect: boolean; listener: RuleView["listener"] } {
  const current = viewOf(rule, host);
  const pending = host.status?.pendingRules?.find(({ name }) => name === rule.name);
  const view = pending ? { state: current?.state ?? "enabled", ownedCount: 0, ...pending } : current;
  const verdict = hostVerdict(rule, host, view && { ...view, isProbeOnTrial: false });
  const isInEffect = current !== undefined && !pending;
  return { ...renderNode(verdict), cause: verdict.cause, isInEffect, listener: view?.listener };
}

type View = PendingRule & Pick<RuleView, "state" | "ownedCount" | "isProbeOnTrial">;

function verdictOf(rule: PortRule, host: HostEvidence, view: View | undefined): HostVerdict {
  const { status, isFresh, ageMs } = host;
  const isOwner = isFresh && view !== undefined && view.ownedCount > 0;
  // A host that was taken out of service stays off while it reboots.
  const whyOff = isOwner ? null : whyOffOn(rule, host, view);
  if (whyOff !== null) return found("off", whyOff);
  if (!status || !isFresh) return found("silent", "silent", Math.max(0, ageMs - samplingLagMs));
  if (!view) return found("pending", "awaits-policy");
  if (isOwner && !status.leaseAlive) return found("fails", "no-lease", 1_000);
  if (!isOwner && hasBadLink(status.linkLoss)) return found("fails", "bad-link");
  const verdict = view.health === "none" ? listenerVerdict(rule, view) : probeVerdict(rule, view);
  const isMember = status.members.some((member) => member.hostId === host.hostId && member.isMember);
  const isOutside = status.state === "converging" && !isOwner && !isMember;
  return isOutside && verdict.health !== "fails"
    ? { health: "pending", detail: hostDetail("joining", status.cause), lagMs: 0 }
    : verdict;
}

function whyOffOn(rule: PortRule, { hostId, status }: HostEvidence, view?: View): HostCause | null {
  if (rule.mode === "disabled") return "disabled";
  if (rule.mode === "multiple" && rule.weights.some((row) => row.hostId === hostId && row.weight === 0))
    return "no-weight";
  if (status && status.state !== "converged" && status.state !== "converging") return status.state;
  return view && view.state !== "enabled" ? `rule-${view.state}` : null;
}

function probeVerdict(rule: PortRule, view: View): HostVerdict {
  if (view.health === "healthy") return passingVerdict(rule, view);
  if (view.health !== "failing") return found("pending", "awaits-probe");
  const { probe: index = 0, isTimeout = false } = view.failure ?? {};
  const probe = probesOf(rule)[index];
  const detail = hostDetail("probe-fails", view.healthText, rule);
  if (!view.isProbeOnTrial || view.listener === "none" || view.listener === "stalled")
    return {
      health: "fails",
      detail,
      suspect: suspectOf(rule, view),
      lagMs: probe ? failureLagMs(probe, isTimeout) : 0,
    };
  // The probe may be wrong. It still takes the host out of service, but doesn't show that any client has failed.
  return view.ownedCount > 0
    ? { ...found("unchecked", "probe-on-trial"), detail: hostDetail("probe-on-trial", detail) }
    : { health: "fails", detail, lagMs: 0 };
}

/** A program can run without accepting clients, so its socket counts too. A forwarded port has none. */
function passingVerdict(rule: PortRule, view: View): HostVerdict {
  if (view.isBoundToDedicatedIp && !isHookedStandby(rule, view)) return found("fails", "not-on-virtual-ip");
  const needsSocket = !probesOwnPort(rule) && view.listener !== undefined && view.listener !== "forwarded";
  if (needsSocket && view.listener !== "listening") return listenerVerdict(rule, view);
  // A recovery is dated from the first pass, because nothing shows that it was earlier.
  const lags = probesOf(rule).map(({ rise, periodMs }) => (rise - 1) * periodMs);
  return works(lags.length > 0 ? Math.min(...lags) : 0);
}

/** On average, the first of the failing attempts starts half a period after the fault. Attempts never overlap. */
function failureLagMs({ fall, periodMs, timeoutMs }: Probe, isTimeout: boolean): number {
  const attemptMs = isTimeout ? timeoutMs : 0;
  return periodMs / 2 + (fall - 1) * Math.max(periodMs, attemptMs) + attemptMs;
}

/** Whether hooks may start the server when the host gets clients. */
function isHookedStandby({ hooks = [] }: PortRule, { ownedCount }: View): boolean {
  const states = ["serving", "standby"] as const;
  return ownedCount === 0 && states.every((state) => hooks.some((hook) => runsIn(hook, state)));
}

function listenerVerdict(rule: PortRule, view: View): HostVerdict {
  const { listener, onDemand } = view;
  if (listener === "listening") return works(samplingLagMs);
  if (listener === "stalled") return found("fails", "stalled", stallLagMs);
  if (listener === "pending") return found("pending", "awaits-listener");
  if (listener === "forwarded") return found("unchecked", "forwarded");
  if (listener !== "none") return found("unchecked", "no-evidence");
  if (onDemand) return onDemand === "used" ? works(0) : found("unchecked", "idle-on-demand");
  if (isHookedStandby(rule, view)) return found("unchecked", "awaits-hook");
  return found("fails", "no-listener", samplingLagMs);
}
