/** Checks that a pair has a witness, and that it votes. */

import { defineMessages, type Message } from "../../fleet/index.ts";
import { gapKeys } from "../../stored/problem-keys.ts";
import type { MscsPolicy } from "../types.ts";
import { type Inspection, installHint, splitBrainResult } from "../validation/facts.ts";
import type { NodeFacts, WitnessFacts, WitnessReachFact } from "../validation/node-facts.ts";
import { failed, notApplicable, type Outcome, passed, skipped, warned } from "../validation/outcomes.ts";
import { perNode, rowsOf } from "../validation/rows.ts";
import type { Scenario } from "../what-if/reasons.ts";
import { fault, type LivePair, type PairCheck, type PairFinding, type PairSetup, unknown } from "./check.ts";

const row = rowsOf("configuration");

export const witnessChecks: readonly PairCheck[] = [
  {
    find: missingWitness,
    watch: missingVote,
    test: ({ policy }) => [row("witness", "The pair has a witness", say("witness", policy))],
    whatIf: witnessWarnings,
  },
  {
    test: (inspection) => {
      const title = "The witness is running and requires certificates";
      const node = inspection.policy.witness?.node;
      return [{ ...row("witness-runs", title, witnessRuns(inspection)), node }];
    },
  },
  {
    test: perNode((facts, { policy }) =>
      row("witness-reached", "The witness can be reached over TLS", witnessReachable(facts, policy)),
    ),
  },
];

export const withoutWitness =
  "if the nodes lose contact with each other, the one that is cut off may fence the healthy one";

const certificatesFix = "Apply the fleet file again; it sets up the certificates.";

const portFix = (node: string, { address }: WitnessReachFact): string =>
  `Open TCP 5403 from ${node} to ${address}, and check that the witness is running.`;

const say = defineMessages({
  "no-witness": () => ({
    message: `There is no witness: ${withoutWitness}`,
    fix: "Add a witness to the pair",
  }),
  "not-voting": (node: string, onlyFor: string | undefined, why: string | null) => {
    const vote = onlyFor === undefined ? "not voting" : `voting only for ${onlyFor}`;
    return `Witness ${node} is ${vote}${why === null ? "" : `: ${why}`}. If ${onlyFor ?? "a node"} fails now, all groups stop`;
  },
  "not-reporting": (node: string) => ({
    message: `Witness ${node} is not reporting. If it is down and a node fails, all groups stop`,
    fix: "Bring it back online",
  }),
  "vote-unknown": (node: string) => `Corosync has not reported a vote from witness ${node}`,

  "waits-for-peer": () => "Without a witness, a node that starts alone waits indefinitely for the other one.",
  "one-vote-left": () =>
    "The witness is lost too: one vote of three is not enough. The groups start again when the witness is back.",
  "no-spare-vote": () => "The witness is not voting: if a node fails now, the other one stops all groups.",

  witness: ({ witness }: MscsPolicy) => passed(`${witness?.node} (${witness?.address})`),
  "nothing-to-test": () => notApplicable("The pair has no witness."),
  "not-inspected": (why: string | null) => skipped(why ?? "The witness was not inspected."),
  "qnetd-missing": ({ node, system }: WitnessFacts) =>
    failed("corosync-qnetd is not installed.", `On ${node}: ${installHint(system, "witness")}`, ["missing"]),
  "tls-not-required": () => failed("It accepts connections without TLS.", certificatesFix, ["tls"]),
  "qnetd-running": (version: string) => passed(`corosync-qnetd ${version}`),
  "port-in-use": (program: string) =>
    failed(
      `TCP 5403 is in use by ${program}.`,
      "Use another machine as the witness. If nothing needs that program, you can stop it instead.",
      [program],
    ),
  "qnetd-not-started": (version: string) =>
    notApplicable(`corosync-qnetd ${version} is installed; it starts when the plan is applied.`),
  "not-tested": (node: string) => skipped(`${node} did not test the connection.`),
  "not-listening": (node: string, test: WitnessReachFact) => warned(test.said, portFix(node, test)),
  blocked: (node: string, test: WitnessReachFact) => failed(test.said, portFix(node, test), [test.address]),
  "without-tls": (said: string) => failed(`Without TLS: ${said}`, certificatesFix, ["tls"]),
  reachable: passed,
});

function missingWitness({ policy }: PairSetup): PairFinding[] {
  if (policy.witness !== null) return [];
  return [{ ...fault(gapKeys.noWitness, say("no-witness")), result: splitBrainResult(policy) }];
}

function missingVote({ policy: { witness }, view, witnessOnline }: LivePair): PairFinding[] {
  const { votes = null, why = null, onlyFor } = view?.witness ?? {};
  // Corosync's vote count takes precedence over the state of the witness's agent.
  if (witness === null || votes === true) return [];
  const { node } = witness;
  if (votes === false) {
    const key = gapKeys.witnessNotVoting(node, onlyFor, why !== null);
    return [{ ...fault(key, say("not-voting", node, onlyFor, why)), missing: node }];
  }
  if (witnessOnline === false)
    return [{ ...fault(gapKeys.witnessOffline(node), say("not-reporting", node)), missing: node }];
  return view === null ? [] : [unknown("witness", say("vote-unknown", node))];
}

function witnessWarnings({ policy, membership, event }: Scenario): Message[] {
  if (policy.witness === null)
    return membership.hasQuorum || event.kind !== "nodeReturn" ? [] : [say("waits-for-peer")];
  if (membership.hasWitness) return [];
  return [say(membership.members.length < 2 ? "one-vote-left" : "no-spare-vote")];
}

function witnessRuns({ policy, witness, known }: Inspection): Outcome {
  if (policy.witness === null) return say("nothing-to-test");
  const { facts = null, why = null } = witness ?? {};
  if (facts === null) return say("not-inspected", why);
  const version = facts.programs.find(({ name }) => name === "corosync-qnetd")?.version;
  if (!version) return say("qnetd-missing", facts);
  // The Debian package starts qnetd with default settings, which a deployment replaces.
  const isDeployed = known.some(({ runningPair }) => runningPair === policy.cluster);
  if (facts.isRunning && facts.isTls === false && isDeployed) return say("tls-not-required");
  if (facts.isRunning) return say("qnetd-running", version);
  return facts.portHeldBy === null ? say("qnetd-not-started", version) : say("port-in-use", facts.portHeldBy);
}

function witnessReachable({ node, witness, runningPair }: NodeFacts, policy: MscsPolicy): Outcome {
  if (policy.witness === null) return say("nothing-to-test");
  if (witness === null) return say("not-tested", node);
  // Nothing listens on that port until the pair is formed.
  if (!witness.isReachable) return say(runningPair === null ? "not-listening" : "blocked", node, witness);
  return say(witness.isTls === false ? "without-tls" : "reachable", witness.said);
}
