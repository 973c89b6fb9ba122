/**
 * Everything one host knows. A plain value: `step` works on a private copy, so states may be kept and compared.
 */
import type { WlbsPolicy } from "../types.ts";
import type { Beats, Clock } from "./beats.ts";
import type { Clients, Notices } from "./clients.ts";
import type { WlbsEffect } from "./events.ts";
import type { Held, Identity, Intent, Policies } from "./identity.ts";
import type { Journal } from "./journal.ts";
import type { Kernel } from "./kernel.ts";
import type { MemberId } from "./messages.ts";
import type { Seen } from "./observations.ts";
import type { Others } from "./other-hosts.ts";
import type { Standing, Tables } from "./standing.ts";
import { type Timing, timingOf } from "./timing.ts";
import type { Votes } from "./votes.ts";

/**
 * In parts that change together. Every part may be read everywhere; its comment says who changes it, besides a policy that makes this
 * host another one (`machine/policy-arrival.ts`) and a pause after which all is stale (`machine/sleep.ts`).
 */
export interface WlbsState {
  /** Who this host is. Changed by the arrival of a policy, and by nothing else. */
  identity: Identity;
  /** Changed by the arrival of a policy, and by `usePolicy` of `plane/plane.ts`, which brings one into force here. */
  policies: Policies;
  /** What the admin wants of this host. Changed by commands and by the arrival of a policy; `plane/drain.ts` adds the samples of a drain. */
  intent: Intent;
  /** Where this host stands in the cluster. Changed by `convergence/`; commands and a kernel that refuses change the stage. */
  standing: Standing;
  /** Who owns which bucket. Changed by `convergence/`; a host that leaves drops what was under way. */
  tables: Tables;
  /** What is known of the other hosts. Changed by `membership/` as they are heard, and by `convergence/`. */
  others: Others;
  /** Partition policy `majority`: whose votes count. Changed by `membership/majority.ts`; `convergence/` notes who is missing and who lends. */
  votes: Votes;
  /** Our own beats. Changed by whatever sends a message; a start sets when they begin. */
  beats: Beats;
  /** When this host was called, and when it must be called again. Changed by `machine/step.ts`. */
  clock: Clock;
  /** What the kernel is to do, and what it has confirmed. Changed by `plane/`; whoever leaves an epoch ends the lease, and a start or a stop forgets a fault. */
  kernel: Kernel;
  /** Who uses this host, as the kernel counts them. Changed by `plane/drain.ts`, `plane/sessions.ts` and `plane/sticky.ts`; commands and `convergence/` ask anew. */
  clients: Clients;
  /** What hosts announce beside their beats. Changed by `plane/announce.ts` and `plane/sticky.ts`. */
  notices: Notices;
  /** What the agent has seen around this host. Changed by `machine/observations.ts` and `machine/first-probe.ts`; who is unheard by `convergence/deafness.ts`. */
  seen: Seen;
  /** What a host keeps of its past for reports: convergences, clashes and findings. */
  journal: Journal;
}

/** A step in progress: a private copy of the state, and what it has decided so far. */
export interface Draft {
  now: number;
  s: WlbsState;
  effects: WlbsEffect[];
  /** Something changed that the others wait for: beat at once. */
  urgent: boolean;
  /** False when the event was a beat that says nothing new; then nobody need decide anything. */
  stirred: boolean;
}

/** A copy in which every part, and every collection that a step may change, is its own. Distributions and marks are replaced, never edited. */
export function copyState(s: WlbsState): WlbsState {
  const { peers, departed, arrived, shunned } = s.others;
  return {
    identity: { ...s.identity },
    policies: { ...s.policies },
    intent: { ...s.intent },
    standing: { ...s.standing },
    tables: { ...s.tables },
    others: {
      ...s.others,
      peers: new Map(peers),
      departed: new Map(departed),
      arrived: new Set(arrived),
      shunned: new Map(shunned),
    },
    votes: { ...s.votes },
    beats: { ...s.beats },
    clock: { ...s.clock },
    kernel: { ...s.kernel },
    clients: { ...s.clients },
    notices: { ...s.notices },
    seen: { ...s.seen },
    journal: { ...s.journal },
  };
}

/** The key made last for each host ID: thousands are asked for in a second, and to write a number of 14 digits costs. */
const keys: ({ incarnation: number; key: string } | undefined)[] = [];

/** Key of one life of one host. */
export function memberKey({ hostId, incarnation }: MemberId): string {
  const known = keys[hostId];
  if (known?.incarnation === incarnation) return known.key;
  const key = `${hostId}:${incarnation}`;
  if (hostId >= 1 && hostId <= 32) keys[hostId] = { incarnation, key };
  return key;
}

export function includes(members: readonly MemberId[], member: MemberId): boolean {
  return members.some((m) => m.hostId === member.hostId && m.incarnation === member.incarnation);
}

/** This host as a member. Throws when there is no policy: only started hosts ask. */
export function self(s: WlbsState): MemberId {
  const { me, incarnation } = s.identity;
  if (!me) throw new Error("a host without a policy has no host ID");
  return { hostId: me.hostId, incarnation };
}

export function isSelf({ identity }: WlbsState, { hostId, incarnation }: MemberId): boolean {
  return hostId === identity.me?.hostId && incarnation === identity.incarnation;
}

/** Durations under the policies in force. Throws when there is no policy. */
export function timing(s: WlbsState): Timing {
  const { newest, active } = s.policies;
  const latest = newest?.policy ?? active?.policy;
  if (!latest) throw new Error("a host without a policy has no timing");
  const inForce = active?.policy ?? latest;
  return inForce === latest ? timingUnder(latest) : timingOf([inForce, latest]);
}

/** Asked for many times in each step. */
const timings = new WeakMap<WlbsPolicy, Timing>();

function timingUnder(policy: WlbsPolicy): Timing {
  const known = timings.get(policy);
  if (known) return known;
  const made = timingOf([policy]);
  timings.set(policy, made);
  return made;
}

/** The policy with this digest, if we hold it. */
export function policyFor(s: WlbsState, digest: string): Held | null {
  const { newest, active, earlier } = s.policies;
  return [newest, active, ...earlier].find((held) => held?.digest === digest) ?? null;
}

/** Has this host buckets of the rule in its epoch? */
export function hasShare(s: WlbsState, { name }: { name: string }): boolean {
  const { rules, slots } = s.tables.distribution;
  return s.standing.view !== null && (slots[rules.indexOf(name)]?.counts[self(s).hostId] ?? 0) > 0;
}

/** Name of a host of the policy, for people. */
export function nodeOf(s: WlbsState, hostId: number): string {
  return s.policies.newest?.policy.hosts.find((host) => host.hostId === hostId)?.node ?? `host ${hostId}`;
}

/** Name of the cluster interface. It follows the dedicated IP, so it can differ from the policy. */
export function interfaceName({ seen, identity }: WlbsState): string {
  return seen.link?.name ?? identity.me?.interface ?? "";
}

export function log(draft: Draft, level: "info" | "warn" | "error", message: string): void {
  draft.effects.push({ kind: "log", level, message });
}
