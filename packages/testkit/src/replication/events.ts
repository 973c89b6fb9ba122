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
import { effects, isFollower, isRunning, observe, poweredOff, type SimNode } from "./node.ts";

export interface NodeEvent {
  name: string;
  /** Recovery must not depend on it. */
  isFault: boolean;
  change: Partial<SimNode>;
}

/** The facts about the peer that the node's events depend on. */
export interface Surroundings {
  isPeerMember: boolean;
  isPeerPromoted: boolean;
  isPeerWritable: boolean;
  peerHasAllCommits: boolean;
}

const usual = (name: string, change: Partial<SimNode>): NodeEvent => ({ name, isFault: false, change });
const fault = (name: string, change: Partial<SimNode>): NodeEvent => ({ name, isFault: true, change });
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
    peerNode: "lost",
    awaited: awaited === "peer" ? "gone" : awaited,
  } as const;
  return [
    { stream: "stalled", history: "diverged" },
    { steering: "unknown", startable: "no" },
    { history: standing === "replica" || standing === "shared" ? "broken" : "follows" },
    { barrier: barrier === "found" ? "failed" : barrier },
    { server: server === "readonly" ? "recovering" : server },
    { server: isFollower(standing) && server === "readonly" ? "stopped" : server },
    { peerOffer: peerOffer === "ahead" ? "unknown" : peerOffer },
    // Replay has stalled, or has stopped at a recovery target.
    { peerOffer: peerOffer === "replayed" ? "received" : peerOffer, walEnd: "unknown" },
    { launch: server === "readonly" ? "outdated" : "current" },
    // The network is split, or Pacemaker does not answer.
    { ...unseen, peer: "absent" },
    { ...unseen, peer: "unknown", record: "current" },
  ];
}

/** The same observations after every timer has expired. */
function later(facts: Observations): Observations {
  return { ...facts, waited: "very_long", offer: facts.offer === "open" ? "final" : facts.offer };
}

/**
 * Pacemaker may cut off any call after any step, and begin another one. That also stands for a step that fails. It
 * guarantees only that it promotes no node until the other one is demoted, stopped or gone.
 */
function possibleCalls({ isPromoted, role, seen }: SimNode, around: Surroundings): [Call, ...Call[]] {
  if (isPromoted) return [role === "primary" ? "primary" : "promote", "demote", "stop"];
  const calls: [Call, ...Call[]] = ["standby", "answer", "stop"];
  if (around.isPeerWritable && seen?.role === "primary") calls.push("rejoin");
  // A promotion score can be out of date.
  if (!around.isPeerPromoted) calls.push("promote", "demote");
  return calls;
}

export function nodeEvents(rules: Rules): (node: SimNode, around: Surroundings) => NodeEvent[] {
  const deciders: Partial<Record<Call, Decide>> = {};
  function decide(call: Call, facts: Observations): Step | Outcome {
    deciders[call] ??= decider(call, rules);
    const decision = deciders[call](facts);
    return decision === "become_stopped" && facts.role === "standby"
      ? decide(call, { ...facts, role: "stopped" })
      : decision;
  }

  function agentEvents(node: SimNode, around: Surroundings): NodeEvent[] {
    const now: Observations = { ...observe(node), peerNode: around.isPeerMember ? "online" : "off" };
    const waited = later(now);
    const healthy = [now, waited];
    const differs = (variant: object): boolean =>
      Object.entries(variant).some(([name, value]) => Reflect.get(waited, name) !== value);
    const variants = [
      ...healthy,
      ...passingFaults(now)
        .filter(differs)
        .map((variant) => ({ ...waited, ...variant })),
    ];
    const calls = possibleCalls(node, around);
    const outcomes = healthy.map((facts) => decide(calls[0], facts));
    const hasFailed = outcomes.includes("failed") || outcomes.includes("refused");
    const hasScore = outcomes.includes("eligible");
    return calls.flatMap((call) => {
      const isLeaving = call === "demote" || call === "stop";
      const isWanted = isLeaving ? hasFailed : call !== "promote" || node.isPromoted || hasScore;
      const taken = new Set<string>();
      return variants.flatMap((facts) => {
        const decision = decide(call, facts);
        if (taken.has(decision) && facts.launch === "current") return [];
        taken.add(decision);
        const ending = isLeaving ? [{ isPromoted: false }] : [];
        const changes = isStep(decision) ? effects[decision](node, around.peerHasAllCommits, facts) : ending;
        const isUsual = healthy.includes(facts) && isWanted;
        return changes.map((change, index) =>
          (isUsual && index === 0 ? usual : fault)(`${call}: ${decision}`, change),
        );
      });
    });
  }

  return (node, around) => {
    if (node.status === "off") return [];
    const events = [fault("loses power", poweredOff(node))];
    if (isRunning(node)) events.push(fault("has a server crash", { server: "crashed", inForce: 0 }));
    if (node.server === "writable") events.push(usual("reloads its settings", { inForce: node.awaited }));
    if (node.status === "detached") return events;
    if (node.server === "writable" ? node.role === "primary" : node.session !== 0)
      events.push(fault("loses Pacemaker", { status: "detached", published: null, seen: null }));
    return [...events, ...agentEvents(node, around)];
  };
}
