/**
 * The complete state of one host. `step` works on a private copy, so states can be kept and compared.
 */
import type { WlbsPolicy } from "../types.ts";
import type { Announcements, Clients } from "./clients.ts";
import type { ConnectionLists } from "./connection-lists.ts";
import type { WlbsEffect } from "./events.ts";
import type { Clock, HeartbeatState } from "./heartbeats.ts";
import type { HoldingsState } from "./holdings.ts";
import type { Identity, Intent, Policies, StoredPolicy } from "./identity.ts";
import type { Journal } from "./journal.ts";
import type { Kernel } from "./kernel.ts";
import type { Membership, Tables } from "./membership.ts";
import type { MemberId } from "./messages.ts";
import type { Observations } from "./observations.ts";
import type { PeerState } from "./peers.ts";
import type { RecordsState } from "./records.ts";
import { type Timing, timingOf } from "./timing.ts";
import type { Votes } from "./votes.ts";
import type { WorkerState } from "./workers.ts";

/**
 * The state is split into parts that change together. Any code may read any part; each comment lists who writes it. In addition, a
 * change of identity (`machine/policy-arrival.ts`) and a long stall (`machine/stalls.ts`) reset several parts.
 */
export interface WlbsState {
  /** This host's identity. Written only when a policy arrives. */
  identity: Identity;
  /** Written when a policy arrives, and by `usePolicy` in `plane/plane.ts`, which activates one. */
  policies: Policies;
  /** The state that the admin has requested. Written by commands and when a policy arrives; `plane/drain.ts` adds drain samples. */
  intent: Intent;
  /** This host's membership state. Written by `convergence/`; commands and kernel failures change the stage. */
  standing: Membership;
  /** Bucket ownership. Written by `convergence/`; a host that leaves discards incomplete distributions. */
  tables: Tables;
  /** The state of the peers. Written by `membership/` as messages arrive, and by `convergence/`. */
  others: PeerState;
  /** Partition policy `majority`: the voters. Written by `membership/majority.ts`; `convergence/` records missing and lent votes. */
  votes: Votes;
  /** Our outgoing heartbeats. Written by any code that sends a message; starting the host schedules the first one. */
  beats: HeartbeatState;
  /** The times of the last step and the next one. Written by `machine/step.ts`. */
  clock: Clock;
  /** The kernel's desired and confirmed state. Written by `plane/`; leaving an epoch cancels the lease, and start and stop clear a fault. */
  kernel: Kernel;
  /** This host's clients, as counted by the kernel. Written by `plane/`; commands and `convergence/` request new counts. */
  clients: Clients;
  /** The announcements that hosts send alongside heartbeats. Written by `plane/announce.ts` and `plane/sticky.ts`. */
  notices: Announcements;
  /** Which connections other hosts may have. Written by `plane/holdings.ts`, `plane/holders.ts` and `plane/resets.ts`. */
  holdings: HoldingsState;
  /** The open connections of all hosts. Written by `plane/connection-lists.ts`. */
  lists: ConnectionLists;
  /** The agent's observations. Written by `machine/observations.ts`, `machine/first-probe.ts` and `convergence/deafness.ts`. */
  seen: Observations;
  /** Where the workers may be running. Written by `workers/`; `enable` resets the electors. */
  workers: WorkerState;
  /** The facts that all hosts share. Written by `machine/share-records.ts`. */
  records: RecordsState;
  /** The history that is kept for reports: convergences, epoch conflicts and problems. */
  journal: Journal;
}

/** A step in progress: a private copy of the state, and the effects produced so far. */
export interface Draft {
  now: number;
  s: WlbsState;
  effects: WlbsEffect[];
  /** Peers are waiting for a change that just happened, so send a heartbeat immediately. */
  urgent: boolean;
  /** False if the event was a heartbeat with no new information, so that the state need not be reevaluated. */
  needsReevaluation: boolean;
}

/** Copies every part, and every collection that a step may modify. Distributions and marks are immutable, so they are shared. */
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
    holdings: { ...s.holdings },
    lists: { ...s.lists },
    seen: { ...s.seen },
    workers: { ...s.workers },
    records: { ...s.records },
    journal: { ...s.journal },
  };
}

/** Caches the last key for each host ID. Thousands are requested per second, and formatting a 14-digit number is slow. */
const keys: ({ incarnation: number; key: string } | undefined)[] = [];

/** The map key for one incarnation of a host. */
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

/** This host's member ID. Throws if there is no policy, so call it only on started hosts. */
export function self(s: WlbsState): MemberId {
  const { me, incarnation } = s.identity;
  if (!me) throw new Error("a host without a policy has no host ID");
  return { hostId: me.hostId, incarnation };
}

export function isSelf({ identity }: WlbsState, { hostId, incarnation }: MemberId): boolean {
  return hostId === identity.me?.hostId && incarnation === identity.incarnation;
}

/** The timing under the current policies. Throws if there is no policy. */
export function timing(s: WlbsState): Timing {
  const { newest, active } = s.policies;
  const latest = newest?.policy ?? active?.policy;
  if (!latest) throw new Error("a host without a policy has no timing");
  const current = active?.policy ?? latest;
  return current === latest ? timingUnder(latest) : timingOf([current, latest]);
}

/** Cached, because the timing is needed many times in each step. */
const timings = new WeakMap<WlbsPolicy, Timing>();

function timingUnder(policy: WlbsPolicy): Timing {
  const known = timings.get(policy);
  if (known) return known;
  const made = timingOf([policy]);
  timings.set(policy, made);
  return made;
}

/** The policy with this digest, if this host has it. */
export function policyFor(s: WlbsState, digest: string): StoredPolicy | null {
  const { newest, active, earlier } = s.policies;
  return [newest, active, ...earlier].find((held) => held?.digest === digest) ?? null;
}

/** Whether this host's epoch assigns it any buckets of the rule. */
export function hasShare(s: WlbsState, { name }: { name: string }): boolean {
  const { rules, slots } = s.tables.distribution;
  return s.standing.view !== null && (slots[rules.indexOf(name)]?.counts[self(s).hostId] ?? 0) > 0;
}

/** The display name of a host. */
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
