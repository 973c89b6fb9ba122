/** Everything that can happen next to a simulated node: its agent's steps, Pacemaker's calls, clients and faults. */
import {
  type Call,
  type Decide,
  decider,
  type Observations,
  type Outcome,
  type Rules,
  type Step,
} from "@bulkhead/core/mscs/replication";
import {
  effects,
  isFollower,
  isRunning,
  observe,
  poweredOff,
  poweredOffWithTerm,
  type SimNode,
} from "./node.ts";

export interface Setup {
  /** With `witness`, a call can still have the other setting, as it does while an admin changes it. */
  arbiter: Observations["arbiter"];
  isStrict?: true;
  /** An admin may promote a node by force while the other one is off. */
  mayForce?: true;
  /** A snapshot may set the last primary back while it is off. */
  mayRestore?: true;
}

/** `witness`: it needs the witness's answer. `return`: a lost node comes back. Recovery must not depend on a `fault`. */
export const eventKinds = ["usual", "witness", "return", "fault"] as const;
export type EventKind = (typeof eventKinds)[number];

export const powerLoss = "loses power";

export interface NodeEvent {
  name: string;
  kind: EventKind;
  change: Partial<SimNode>;
}

/** The facts about the peer that the node's events depend on. */
export interface Surroundings {
  isPeerOff: boolean;
  isPeerForced: boolean;
  /** False unless a snapshot may be restored. */
  isPeerReplica: boolean;
  isPeerMember: boolean;
  isPeerPromoted: boolean;
  isPeerWritable: boolean;
  peerHasAllCommits: boolean;
}

const usual = (name: string, change: Partial<SimNode>): NodeEvent => ({ name, kind: "usual", change });
const fault = (name: string, change: Partial<SimNode>): NodeEvent => ({ name, kind: "fault", change });
const isStep = (decision: Step | Outcome): decision is Step => decision in effects;

/** Conditions that can begin and end between any two steps, so they need no state. */
function passingFaults({
  peerOffer,
  barrier,
  server,
  standing,
  awaited,
}: Observations): Partial<Observations>[] {
  const unseen = {
    peerRole: "stopped",
    peerContent: "-",
    peerSession: "none",
    peerOffer: "none",
    peerTerm: "none",
    peerWal: "unknown",
    peerNode: "lost",
    awaited: awaited === "peer" ? "gone" : awaited,
  } as const;
  return [
    { stream: "stalled", history: "diverged" },
    { history: "diverged", peerMayLack: standing === "shared" ? "yes" : "no" },
    ...(server === "writable" ? [{ aborted: "yes", waited: "briefly" } as const] : []),
    { steering: "unknown", startable: "no" },
    { history: standing === "replica" || standing === "shared" ? "broken" : "follows" },
    { barrier: barrier === "found" ? "failed" : barrier },
    { server: server === "readonly" ? "recovering" : server },
    { server: isFollower(standing) && server === "readonly" ? "stopped" : server },
    { peerOffer: peerOffer === "ahead" ? "unknown" : peerOffer },
    // Replay has stalled, or has stopped at a recovery target.
    { peerOffer: peerOffer === "replayed" ? "received" : peerOffer, walEnd: "unknown" },
    { launch: server === "readonly" ? "outdated" : "current" },
    { peerClaims: "soon" },
    // The network is split, or Pacemaker does not answer.
    { ...unseen, peer: "absent" },
    { ...unseen, peer: "unknown", record: "current" },
  ];
}

/** The witness forgets, or a cached answer is old. Both also happen while the other setting is in effect. */
function witnessFaults(facts: Observations, { isPeerMember }: Surroundings): Observations[] {
  const peerNode = isPeerMember ? facts.peerNode : "off";
  return [
    facts,
    { ...facts, witness: "closed" },
    { ...facts, witness: "open" },
    { ...facts, peerNode },
    { ...facts, peerNode, arbiter: "fencing" },
  ];
}

/** The same observations after every timer has expired. */
function later(facts: Observations): Observations {
  return { ...facts, waited: "very_long", offer: facts.offer === "open" ? "final" : facts.offer };
}

/** Pacemaker may cut off any call after any step, and begin another one. That also stands for a step that fails. */
function possibleCalls({ isPromoted, role, seen }: SimNode, around: Surroundings): [Call, ...Call[]] {
  if (isPromoted) return [role === "primary" ? "primary" : "promote", "demote", "stop"];
  // A promotion score can be out of date.
  const calls: [Call, ...Call[]] = ["standby", "answer", "stop", "promote", "demote"];
  if (around.isPeerWritable && seen?.role === "primary") calls.push("rejoin");
  return calls;
}

/**
 * If Pacemaker waits for fencing, it promotes no node until the other one is demoted, stopped or gone. Otherwise it
 * guarantees nothing, which covers every pause and partition.
 */
function mayPromote(facts: Observations, around: Surroundings): boolean {
  // The admin keeps a superseded primary from starting on its own, or has to choose between the two afterward.
  if (around.isPeerForced && facts.standing === "sole" && facts.peer !== "forced") return false;
  return facts.arbiter === "witness" || !around.isPeerPromoted;
}

/** The observations of a healthy node, by the kind of event that they lead to. */
function healthyFacts(
  node: SimNode,
  around: Surroundings,
  { arbiter }: Setup,
): [EventKind, Observations[]][] {
  const lost = arbiter === "fencing" ? "off" : "lost";
  const now: Observations = { ...observe(node, arbiter), peerNode: around.isPeerMember ? "online" : lost };
  const unanswered: Observations = { ...now, witness: "silent" };
  const withoutWitness: [EventKind, Observations[]] = ["usual", [unanswered, later(unanswered)]];
  return arbiter === "fencing" ? [withoutWitness] : [withoutWitness, ["witness", [now, later(now)]]];
}

function faultyFacts(now: Observations, around: Surroundings, { arbiter }: Setup): Observations[] {
  const waited = later(now);
  const differs = (variant: object): boolean =>
    Object.entries(variant).some(([name, value]) => Reflect.get(waited, name) !== value);
  const variants = passingFaults(now)
    .filter(differs)
    .map((variant) => ({ ...waited, ...variant }));
  if (arbiter === "fencing") return variants;
  const split = variants.filter(({ peer }) => peer === "absent");
  return [...variants, ...[waited, ...split].flatMap((facts) => witnessFaults(facts, around))];
}

/** `bulkhead mscs promote`, unless an earlier one is still in effect. */
function forcedFacts(node: SimNode, now: Observations, around: Surroundings): Observations[] {
  const isPossible =
    around.isPeerOff && !around.isPeerForced && !node.descendsFromForced && node.seen === null;
  const needsForce = ["shared", "replica", "stale"].includes(node.standing);
  return isPossible && needsForce ? [{ ...now, request: "promote" }] : [];
}

export function nodeEvents(rules: Rules, setup: Setup): (node: SimNode, around: Surroundings) => NodeEvent[] {
  const deciders: Partial<Record<Call, Decide>> = {};
  function decide(call: Call, facts: Observations): Step | Outcome {
    deciders[call] ??= decider(call, rules);
    const decision = deciders[call](facts);
    return decision === "become_stopped" && facts.role === "standby"
      ? decide(call, { ...facts, role: "stopped" })
      : decision;
  }

  function agentEvents(node: SimNode, around: Surroundings): NodeEvent[] {
    const healthy = healthyFacts(node, around, setup);
    const now = healthy.at(-1)?.[1][0] as Observations;
    const forced = setup.mayForce ? forcedFacts(node, now, around) : [];
    // The witness may or may not have heard of the commits that a snapshot lacks.
    const heard = node.isSetBack ? [{ ...now, witnessWal: "later" } as const] : [];
    const faulty = [...faultyFacts(now, around, setup), ...forced, ...heard];
    const cases: typeof healthy = [...healthy, ["fault", faulty]];
    const calls = possibleCalls(node, around);
    const taken = new Set<string>();
    return cases.flatMap(([kind, variants]) => {
      const outcomes = kind === "fault" ? [] : variants.map((facts) => decide(calls[0], facts));
      const hasFailed = outcomes.includes("failed") || outcomes.includes("refused");
      const isChosen = node.isPromoted || (outcomes.includes("eligible") && !around.isPeerPromoted);
      return calls.flatMap((call) => {
        const isLeaving = call === "demote" || call === "stop";
        const isWanted = isLeaving ? hasFailed : call !== "promote" || isChosen;
        const needsRight = !node.isPromoted && (call === "promote" || call === "demote");
        return variants.flatMap((facts) => {
          if (needsRight && !mayPromote(facts, around)) return [];
          const decision = decide(call, facts);
          const name = `${call}: ${decision}`;
          if (taken.has(`${kind} ${name}`) && facts.launch === "current") return [];
          taken.add(`${kind} ${name}`);
          const ending = isLeaving ? [{ isPromoted: false }] : [];
          const changes = isStep(decision)
            ? effects[decision](node, around.peerHasAllCommits, facts)
            : ending;
          return changes.map((change, index) => ({
            name,
            kind: isWanted && index === 0 ? kind : "fault",
            change,
          }));
        });
      });
    });
  }

  return (node, around) => {
    const events = witnessEvents(node);
    if (
      node.status === "off" &&
      around.isPeerReplica &&
      (node.standing === "sole" || node.standing === "shared")
    )
      events.push(fault("is restored from a snapshot", { isSetBack: true }));
    if (node.status === "off") return events;
    events.push(
      fault(powerLoss, poweredOff(node)),
      fault("loses power after storing its term", poweredOffWithTerm(node)),
    );
    if (isRunning(node)) events.push(fault("has a server crash", { server: "crashed", inForce: 0 }));
    if (node.server === "writable") events.push(usual("reloads its settings", { inForce: node.awaited }));
    if (node.status === "detached") return events;
    if (node.server === "writable" ? node.role === "primary" : node.session !== 0)
      events.push(fault("loses Pacemaker", { status: "detached", published: null, seen: null }));
    return [...events, ...agentEvents(node, around)];
  };
}

/** The worst case: a claim for the current term can arrive at any time, whether or not the node has ever sent one. */
function witnessEvents({ term, openTerm }: SimNode): NodeEvent[] {
  if (openTerm === 0) return [];
  return [
    fault("has a late or repeated claim granted", {
      openTerm: 0,
      ...(term === openTerm && { hasWon: true }),
    }),
    fault("has a witness that loses its record", { openTerm: 0 }),
  ];
}
