/**
 * The state machine's part of `WlbsStatus`. The agent adds the fields that only the kernel knows.
 */

import { getOwn } from "../../fleet/records.ts";
import { arrivalStats } from "../membership/arrivals.ts";
import { epochText } from "../membership/epoch.ts";
import { failbackAt } from "../membership/failback.ts";
import { hearsUs, livePeers } from "../membership/peer-tracking.ts";
import { holdMsOf } from "../membership/relapses.ts";
import { drainEstimate } from "../plane/drain-estimate.ts";
import { lingering, stickyPolicy } from "../plane/sticky.ts";
import { addressesOf, trafficKey } from "../rule-traffic.ts";
import { hasConverged } from "../state/membership.ts";
import type { Heartbeat } from "../state/messages.ts";
import type { Peer } from "../state/peers.ts";
import { behindHosts } from "../state/records.ts";
import { includes, interfaceName, policyFor, type WlbsState } from "../state/state.ts";
import { distinctTables, type OwnerTable } from "../table/distribution.ts";
import { formatTable } from "../table/text.ts";
import type {
  DrainView,
  HostState,
  MemberView,
  PortRule,
  RuleView,
  WlbsPolicy,
  WlbsStatus,
} from "../types.ts";
import { cause } from "./cause.ts";
import { probeSenders } from "./evidence.ts";

export type MachineStatus = Omit<WlbsStatus, "traffic" | "openConnections" | "leaseAlive" | "rejectedBeats">;

/** The state of this host, as `query` shows it. */
export function hostState(s: WlbsState): HostState {
  const { standing } = s;
  if (s.intent.run === "suspended") return "suspended";
  if (standing.stage === "stopped" || standing.stage === "leaving") return "stopped";
  if (s.intent.run === "draining") return "draining";
  return hasConverged(standing) ? "converged" : "converging";
}

function peerState(beat: Heartbeat): HostState {
  if (beat.stage === "leaving") return "stopped";
  if (beat.draining) return "draining";
  return hasConverged(beat) ? "converged" : "converging";
}

function memberView(s: WlbsState, now: number, peer: Peer): MemberView {
  const { beat, heardAt, arrivals } = peer;
  return {
    hostId: beat.hostId,
    node: beat.node,
    state: peerState(beat),
    lastHeardMsAgo: Math.round(Math.max(0, now - heardAt)),
    isMember: s.standing.view !== null && includes(s.standing.view.members, beat),
    ...(beat.waiting && { isWaiting: true }),
    hearsMe: hearsUs(s, beat),
    ...arrivalStats(arrivals),
    probeHeard: probeHeard(s, now, beat.hostId),
  };
}

function probeHeard(s: WlbsState, now: number, hostId: number): boolean | null {
  const senders = probeSenders(s, now);
  const policy = s.policies.active?.policy;
  const dedicatedIp = policy?.hosts.find((host) => host.hostId === hostId)?.dedicatedIp;
  return senders === null || dedicatedIp === undefined ? null : senders.includes(dedicatedIp);
}

function members(s: WlbsState, now: number): MemberView[] {
  const { identity } = s;
  if (!identity.me || !s.policies.newest || s.standing.stage === "stopped") return [];
  const own: MemberView = {
    hostId: identity.me.hostId,
    node: identity.node,
    state: hostState(s),
    lastHeardMsAgo: 0,
    isMember: s.standing.view !== null,
    hearsMe: true,
    lostPercent: 0,
    jitterMs: 0,
    probeHeard: null,
  };
  const others = livePeers(s, now).map((peer) => memberView(s, now, peer));
  return [own, ...others].sort((a, b) => a.hostId - b.hostId);
}

/** Caches the text of each table. Tables are immutable and are reported repeatedly. */
const tableTexts = new WeakMap<OwnerTable, string>();

function textOf(table: OwnerTable): string {
  const text = tableTexts.get(table) ?? formatTable(table.owners);
  tableTexts.set(table, text);
  return text;
}

/** The active policy, or else the newest one. */
function shownPolicy(s: WlbsState): WlbsPolicy | undefined {
  const current = s.standing.view ? policyFor(s, s.standing.view.policyDigest) : null;
  return (current ?? s.policies.active ?? s.policies.newest)?.policy;
}

function healthOf(
  s: WlbsState,
  { name, probe }: PortRule,
): Pick<RuleView, "health" | "healthText" | "failure" | "holdMs"> {
  if (probe === null) return { health: "none", healthText: null };
  const verdict = s.seen.health.get(name);
  // The last pass of a probe that can no longer run says nothing about the present.
  if (verdict?.health === "healthy" && verdict.unasked !== null)
    return { health: "unknown", healthText: null };
  return {
    health: verdict?.health ?? "unknown",
    healthText: verdict?.text ?? null,
    ...(verdict?.failure && { failure: verdict.failure }),
    ...(verdict?.health === "failing" && holdMsOf(s, name) > 0 && { holdMs: holdMsOf(s, name) }),
  };
}

/** Lets a rollout try a renamed, split or moved rule on one host, although it takes effect only when all hosts have it. */
function pendingRules(s: WlbsState): Pick<WlbsStatus, "pendingRules"> {
  const [shown, newest] = [shownPolicy(s), s.policies.newest?.policy];
  if (!shown || !newest || shown === newest) return {};
  const keyOf = (policy: WlbsPolicy, rule: PortRule) =>
    `${rule.name} ${trafficKey(addressesOf(policy, rule), rule)}`;
  const inEffect = new Set(shown.rules.map((rule) => keyOf(shown, rule)));
  const pending = newest.rules
    .filter((rule) => rule.mode !== "disabled" && !inEffect.has(keyOf(newest, rule)))
    .map((rule) => ({ name: rule.name, ...healthOf(s, rule) }));
  return pending.length > 0 ? { pendingRules: pending } : {};
}

/** The tables of the port rules, without those of the workers. */
function ruleTables(s: WlbsState): OwnerTable[] {
  return distinctTables(s.tables.distribution.slots.slice(0, shownPolicy(s)?.rules.length));
}

function ruleViews(s: WlbsState): RuleView[] {
  const tables = ruleTables(s);
  return (shownPolicy(s)?.rules ?? []).map((rule) => {
    const slot = (s.policies.active?.policy.rules ?? []).findIndex(({ name }) => name === rule.name);
    const marks = s.kernel.present ? s.kernel.slots[slot] : null;
    const table = s.standing.view
      ? s.tables.distribution.slots[s.tables.distribution.rules.indexOf(rule.name)]
      : null;
    // A new probe runs as soon as its policy arrives, and a rollout needs its verdict before the other hosts get that policy.
    const health = healthOf(
      s,
      s.policies.newest?.policy.rules.find(({ name }) => name === rule.name) ?? rule,
    );
    const result = s.seen.health.get(rule.name);
    return {
      name: rule.name,
      state: rule.mode === "disabled" ? "disabled" : (getOwn(s.intent.ruleStates, rule.name) ?? "enabled"),
      ...health,
      ...(health.health === "failing" && result?.isOnTrial && { isProbeOnTrial: true }),
      ...(health.health === "healthy" && result?.isOverdue && { isProbeOverdue: true }),
      ownedCount: marks?.owned ?? 0,
      drainingCount: marks?.draining ?? 0,
      openConnections: s.clients.openByRule.get(rule.name) ?? 0,
      ...keptClients(s, rule),
      table: table ? tables.indexOf(table) : null,
    };
  });
}

function keptClients(s: WlbsState, rule: PortRule): Pick<RuleView, "keptClients"> {
  const slot = stickyPolicy(s)?.policy.rules.findIndex(({ name }) => name === rule.name) ?? -1;
  const kept = slot < 0 ? 0 : lingering(s, rule, slot);
  return kept === 0 ? {} : { keptClients: kept };
}

function drainView(s: WlbsState): DrainView | null {
  const { intent } = s;
  if (intent.run !== "draining" || !intent.drain) return null;
  const { since, deadline, samples } = intent.drain;
  return {
    since,
    deadline,
    openConnections: s.clients.open?.count ?? samples.at(-1)?.open ?? 0,
    estimateS: drainEstimate(samples),
  };
}

/** The host's status at `now`. The agent adds `traffic`, `openConnections`, `leaseAlive` and `rejectedBeats`. */
export function statusOf(s: WlbsState, now: number): MachineStatus {
  const { standing, journal } = s;
  const rules = ruleViews(s);
  const waitsUntil = failbackAt(s);
  const behind = behindHosts(s);
  return {
    cluster: s.policies.newest?.policy.cluster ?? "",
    hostId: s.identity.me?.hostId ?? 0,
    state: hostState(s),
    isDefaultHost: s.kernel.isDefaultHost,
    ...(interfaceName(s) !== (s.identity.me?.interface ?? "") && { interface: interfaceName(s) }),
    cause: cause(s, now),
    epoch: standing.view ? epochText(standing.view.epoch) : null,
    convergenceCount: journal.convergenceCount,
    since: journal.shown.since,
    ...(standing.stage === "member" && { joinedAt: standing.stageSince }),
    members: members(s, now),
    tables: standing.view ? ruleTables(s).map(textOf) : [],
    rules,
    ...pendingRules(s),
    history: journal.history,
    // Nothing that is wrong with a quiet host affects a client.
    findings: s.intent.isQuiet ? [] : journal.findings.list,
    ...(s.intent.isQuiet && { isQuiet: true }),
    ...(waitsUntil !== null && { failbackAt: waitsUntil }),
    ...(behind.length > 0 && { behindHosts: behind }),
    drain: drainView(s),
    ownedCount: rules.reduce((sum, { ownedCount }) => sum + ownedCount, 0),
    drainingCount: rules.reduce((sum, { drainingCount }) => sum + drainingCount, 0),
    lastError: s.kernel.fault?.message ?? null,
  };
}
