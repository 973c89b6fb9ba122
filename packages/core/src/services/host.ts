/** Decides whether one WLBS host serves one port rule. */

import { type Probe, probeResult, probesOf } from "../probes/index.ts";
import { probeFailureOf } from "../released/hosts.ts";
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
import type { HostFinding, NodeHealth, NodeVerdict } from "./service.ts";
import { phrase } from "./status.ts";

export interface HostEvidence {
  node: string;
  hostId: number;
  /** The host's last report about this cluster, however old. */
  status: WlbsStatus | null;
  /** Whether that report counts as the current state. */
  isFresh: boolean;
  /** The age of that report; 0 if there is none. */
  ageMs: number;
}

/** Agents report and look for listeners once a second, so on average a change is half a second old. */
export const samplingLagMs = 500;

/** An agent reports a stall at its second check. */
const stallLagMs = 1_000 + samplingLagMs;

export const findingTexts: Record<HostFinding, string> = {
  "no-listener": "nothing listens on the port",
  stalled: "the server accepts no connections",
  "not-on-virtual-ip": "the server listens on the dedicated IP, but not on the virtual IP",
  "idle-on-demand": "its ports may open on demand, and no client has used one yet",
  "no-lease": "its lease has expired",
  "bad-link": "its link has been losing packets",
  forwarded: "the port may be forwarded, and there is no health check",
  "probe-on-trial": "the changed health check has never passed",
  "awaits-policy": "the rule is not in effect yet",
  "awaits-probe": "the health check has no result yet",
  "awaits-listener": "the agent has not looked for a listener yet",
  "no-weight": "load weight 0",
  "rule-disabled": "rule disabled",
  "rule-draining": "rule draining",
  stopped: "stopped",
  suspended: "suspended",
  draining: "draining",
};

type Finding = Omit<NodeVerdict, "node" | "share">;

const found = (health: NodeHealth, finding: HostFinding, lagMs = 0): Finding => ({
  health,
  finding,
  detail: findingTexts[finding],
  lagMs,
});
/** Nothing is decided on these, so they have no code. */
const described = (health: NodeHealth, detail: string | null, lagMs = 0): Finding => ({
  health,
  detail,
  lagMs,
});

/** Never returns `lost`, which only the host's peers can tell. */
export function judgeHost(rule: PortRule, host: HostEvidence): NodeVerdict {
  const view = host.status?.rules.find(({ name }) => name === rule.name);
  return verdictOf(rule, host, view);
}

/** What a host's checks say about a rule of its newest policy, which may not be in effect yet. Any failing probe counts. */
export function judgeChange(
  rule: PortRule,
  host: HostEvidence,
): NodeVerdict & { isInEffect: boolean; listener: RuleView["listener"] } {
  const current = host.status?.rules.find(({ name }) => name === rule.name);
  const pending = host.status?.pendingRules?.find(({ name }) => name === rule.name);
  const view = pending ? { state: current?.state ?? "enabled", ownedCount: 0, ...pending } : current;
  const verdict = verdictOf(rule, host, view && { ...view, isProbeOnTrial: false });
  return { ...verdict, isInEffect: current !== undefined && !pending, listener: view?.listener };
}

type View = PendingRule & Pick<RuleView, "state" | "ownedCount" | "isProbeOnTrial">;

function verdictOf(rule: PortRule, host: HostEvidence, view: View | undefined): NodeVerdict {
  // Its buckets get no clients yet.
  if (host.status?.isQuiet) return { node: host.node, share: 0, ...found("off", "stopped") };
  const share = host.isFresh ? (view?.ownedCount ?? 0) / BUCKET_COUNT : 0;
  return { node: host.node, share, ...findingOf(rule, host, view) };
}

function findingOf(rule: PortRule, host: HostEvidence, view: View | undefined): Finding {
  const { status, isFresh, ageMs } = host;
  const isOwner = isFresh && view !== undefined && view.ownedCount > 0;
  // A host that was taken out of service stays off while it reboots.
  const whyOff = isOwner ? null : whyOffOn(rule, host, view);
  if (whyOff !== null) return rule.mode === "disabled" ? described("off", "disabled") : found("off", whyOff);
  if (!status || !isFresh) return described("silent", "not reporting", Math.max(0, ageMs - samplingLagMs));
  if (!view) return found("pending", "awaits-policy");
  if (isOwner && !status.leaseAlive) return found("fails", "no-lease", 1_000);
  if (!isOwner && hasBadLink(status.linkLoss)) return found("fails", "bad-link");
  const finding = view.health === "none" ? listenerFinding(rule, view) : probeFinding(rule, view);
  const isMember = status.members.some((member) => member.hostId === host.hostId && member.isMember);
  const isOutside = status.state === "converging" && !isOwner && !isMember;
  return isOutside && finding.health !== "fails"
    ? described("pending", phrase(status.cause ?? "joining"))
    : finding;
}

function whyOffOn(
  rule: PortRule,
  { hostId, status }: HostEvidence,
  view: View | undefined,
): HostFinding | null {
  if (rule.mode === "disabled") return "rule-disabled";
  if (rule.mode === "multiple" && rule.weights.some((row) => row.hostId === hostId && row.weight === 0))
    return "no-weight";
  if (status && status.state !== "converged" && status.state !== "converging") return status.state;
  return view && view.state !== "enabled" ? `rule-${view.state}` : null;
}

function probeFinding(rule: PortRule, view: View): Finding {
  if (view.health === "healthy") return passingFinding(rule, view);
  if (view.health !== "failing") return found("pending", "awaits-probe");
  const probes = probesOf(rule);
  const { probe: index, isTimeout } = probeFailureOf(view, probes);
  const probe = probes[index];
  const why = view.healthText ? probeResult(view.healthText, rule) : "the health check fails";
  if (!view.isProbeOnTrial || view.listener === "none" || view.listener === "stalled")
    return described("fails", why, probe ? failureLagMs(probe, isTimeout) : 0);
  // The probe may be wrong. It still takes the host out of service, but doesn't show that any client has failed.
  return view.ownedCount > 0
    ? { ...found("unchecked", "probe-on-trial"), detail: `${findingTexts["probe-on-trial"]} (${why})` }
    : described("fails", why);
}

/** A program can run without accepting clients, so its socket counts too. A forwarded port has none. */
function passingFinding(rule: PortRule, view: View): Finding {
  if (view.isBoundToDedicatedIp && !isHookedStandby(rule, view)) return found("fails", "not-on-virtual-ip");
  const needsSocket = !probesOwnPort(rule) && view.listener !== undefined && view.listener !== "forwarded";
  if (needsSocket && view.listener !== "listening") return listenerFinding(rule, view);
  // A recovery is dated from the first pass, because nothing shows that it was earlier.
  const lags = probesOf(rule).map(({ rise, periodMs }) => (rise - 1) * periodMs);
  return described("works", null, lags.length > 0 ? Math.min(...lags) : 0);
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

function listenerFinding(rule: PortRule, view: View): Finding {
  const { listener, onDemand } = view;
  if (listener === "none" && onDemand)
    return onDemand === "used" ? described("works", null) : found("unchecked", "idle-on-demand");
  if (listener === "none" && isHookedStandby(rule, view))
    return described("unchecked", "nothing listens yet, but a hook may start the server");
  switch (listener) {
    case "listening":
      return described("works", null, samplingLagMs);
    case "none":
      return found("fails", "no-listener", samplingLagMs);
    case "stalled":
      return found("fails", "stalled", stallLagMs);
    case "pending":
      return found("pending", "awaits-listener");
    case "forwarded":
      return found("unchecked", "forwarded");
    default:
      return described(
        "unchecked",
        "there is no health check, and the agent cannot tell whether anything listens",
      );
  }
}
