/** Handles a new policy: finds this host's entry, decides whether to start automatically, and restores the state from before a restart. */
import { leaveEpoch } from "../convergence/follower.ts";
import { removeUnlistedVoters } from "../membership/majority.ts";
import { usePolicy } from "../plane/plane.ts";
import { slotsDigest, wlbsPolicyDigest } from "../policy.ts";
import type { DesiredState, WlbsEvent } from "../state/events.ts";
import { type Draft, log, type WlbsState } from "../state/state.ts";
import { slotsOf } from "../table/slots.ts";
import type { ClusterHost, WlbsPolicy } from "../types.ts";
import { beginJoining, halt, persistState } from "./commands.ts";
import { awaitNewProbes } from "./first-probe.ts";
import { dropStaleRecords } from "./share-records.ts";

const awaitsSwitch = "waiting for the switch from keepalived";

/** The number of older policies to keep in addition to the newest. */
const EARLIER_MAX = 4;

/** An epoch in progress may use a policy that is neither the newest nor the active one. Our own epoch's policy is always kept. */
function keepEarlier(s: WlbsState): void {
  const { newest, active, earlier } = s.policies;
  const known = [newest, active, ...earlier].filter((held) => held !== null);
  const distinct = known.filter((held, i) => known.findIndex(({ digest }) => digest === held.digest) === i);
  const ours = s.standing.view?.policyDigest;
  s.policies.earlier = distinct.filter(({ digest }, i) => i < EARLIER_MAX || digest === ours);
}

/** Drops the state of removed rules, so that a later rule with the same name does not inherit it. */
function dropStaleRuleStates(s: WlbsState): void {
  const { newest, active } = s.policies;
  const known = [newest, active].flatMap((held) =>
    held ? slotsOf(held.policy).map(({ name }) => name) : [],
  );
  const kept = Object.entries(s.intent.ruleStates).filter(([name]) => known.includes(name));
  s.intent.ruleStates = Object.fromEntries(kept);
}

/** Stores a policy as the newest. It takes effect once all members have it (see `coordinate`). */
export function acceptPolicy(draft: Draft, event: WlbsEvent & { kind: "policy" }): void {
  const { s } = draft;
  const { identity, policies } = s;
  const { policy, node } = event;
  const me = policy.hosts.find((host) => host.node === node) ?? null;
  const isFirst = policies.newest === null;
  const before = { hostId: identity.me?.hostId, cluster: policies.newest?.policy.cluster };
  if (!me && identity.me && s.intent.run !== "stopped" && s.intent.run !== "suspended") {
    halt(draft, `the policy of ${policy.cluster} does not list ${node}`);
  }
  if (me && isNewReplacement(s, policy)) halt(draft, awaitsSwitch);
  identity.node = node;
  const previous = [policies.newest, policies.active].flatMap((held) => held?.policy.rules ?? []);
  keepEarlier(s);
  policies.newest = { policy, digest: wlbsPolicyDigest(policy), slots: slotsDigest(policy) };
  if (isFirst && event.resume) restoreState(s, event.resume);
  removeUnlistedVoters(s, policy);
  const moves = before.hostId !== me?.hostId || before.cluster !== policy.cluster;
  if (me && identity.me && moves) changeIdentity(draft);
  identity.me = me;
  const isFree = s.standing.stage !== "member" && s.standing.stage !== "leaving";
  if (isFree || !policies.active) usePolicy(draft, policies.newest);
  dropStaleRuleStates(s);
  if (me) awaitNewProbes(s, previous);
  draft.urgent = true;
  if (isFirst) s.standing.isReturning = event.isReturning === true;
  if (before.hostId === undefined) firstStart(draft, isFirst ? event.resume : null);
  // The state must not depend on `replaces` at the next start: the field may be added to a serving cluster, or removed.
  if (me && policy.replaces) persistState(draft);
  dropStaleRecords(draft);
}

/** Whether a started host is moved to a cluster whose virtual IPs keepalived still has. */
function isNewReplacement({ policies, intent }: WlbsState, { replaces, vips }: WlbsPolicy): boolean {
  if (!replaces || intent.run === "stopped" || intent.run === "suspended") return false;
  return !vips.some((vip) => policies.newest?.policy.vips.some(({ address }) => address === vip.address));
}

/** Restores what the previous agent process persisted, except for the run state, which `firstStart` handles. */
function restoreState(s: WlbsState, resume: DesiredState): void {
  const { votes } = s;
  s.intent.ruleStates = resume.rules;
  s.records.list = resume.records ?? [];
  if (s.policies.newest?.policy.partition !== "majority") return;
  votes.voters = resume.voters ?? [];
  votes.keptVoters = votes.voters;
}

/** With a new host ID or cluster, this host joins as a new member and discards what it knew about its peers. */
function changeIdentity(draft: Draft): void {
  const { s } = draft;
  const { notices } = s;
  if (s.standing.stage === "member") leaveEpoch(draft, "its host ID or cluster changed");
  s.standing.isReturning = false;
  s.votes.voters = [];
  s.workers.electors = [];
  s.others.peers = new Map();
  s.others.departed = new Map();
  notices.drains = new Map();
  notices.exceptions = new Map();
  notices.exceptionClients = new Map();
}

/** The run state that the host enters when its first policy arrives. */
function initialRunState(me: ClusterHost, resume: DesiredState | null): DesiredState["run"] {
  if (!resume) return me.initialState;
  return resume.run === "suspended" && !me.retainSuspended ? me.initialState : resume.run;
}

function whyStopped(run: "stopped" | "suspended"): string {
  return run === "suspended"
    ? "suspended before the agent was started"
    : "stopped before the agent was started";
}

function firstStart(draft: Draft, resume: DesiredState | null): void {
  const { s } = draft;
  // Stopping removes any data plane that a previous agent process left behind.
  if (!s.identity.me)
    return halt(draft, `the policy of ${clusterOf(s.policies.newest?.policy)} does not list this host`);
  if (!resume && s.policies.newest?.policy.replaces) return halt(draft, awaitsSwitch);
  const run = initialRunState(s.identity.me, resume);
  if (run === "started" || run === "draining") return beginJoining(draft, run);
  halt(draft, whyStopped(run), run);
  log(draft, "info", `the host stays ${run} until it receives a command`);
}

function clusterOf(policy: WlbsPolicy | undefined): string {
  return policy?.cluster ?? "this cluster";
}
