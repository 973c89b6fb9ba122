/** Checks that a pair has a witness, and that it votes. */
import { gapKeys } from "../../released/gap-keys.ts";
import {
  failed,
  type Inspection,
  installHint,
  notApplicable,
  passed,
  perNode,
  skipped,
  splitBrainResult,
  subjectsOf,
  warned,
} from "../validation/facts.ts";
import type { NodeFacts } from "../validation/node-facts.ts";
import type { ValidationTest } from "../validation/report.ts";
import type { Scenario } from "../what-if/reasons.ts";
import { fault, type Gap, type LivePair, type PairCheck, type PairSetup, unknown } from "./check.ts";

const subject = subjectsOf("configuration");

export const witnessChecks: readonly PairCheck[] = [
  {
    find: missingWitness,
    watch: missingVote,
    test: ({ policy: { witness } }) => [
      passed(subject("witness", "The pair has a witness"), `${witness?.node} (${witness?.address})`),
    ],
    whatIf: witnessWarnings,
  },
  { test: (inspection) => [witnessRuns(inspection)] },
  { test: perNode(witnessReachable) },
];

export const withoutWitness =
  "if the nodes lose contact with each other, the one that is cut off may fence the healthy one";

function missingWitness({ policy }: PairSetup): Gap[] {
  if (policy.witness !== null) return [];
  const gap = fault(gapKeys.noWitness, `There is no witness: ${withoutWitness}`, "Add a witness to the pair");
  return [{ ...gap, result: splitBrainResult(policy) }];
}

function missingVote({ policy: { witness }, view, witnessOnline }: LivePair): Gap[] {
  const { votes = null, why = null, onlyFor } = view?.witness ?? {};
  // Corosync's vote count takes precedence over the state of the witness's agent.
  if (witness === null || votes === true) return [];
  const { node } = witness;
  if (votes === false) {
    const vote = onlyFor === undefined ? "not voting" : `voting only for ${onlyFor}`;
    const cause = `Witness ${node} is ${vote}${why === null ? "" : `: ${why}`}. If ${onlyFor ?? "a node"} fails now, all groups stop`;
    return [{ ...fault(gapKeys.witnessNotVoting(node, onlyFor, why !== null), cause), missing: node }];
  }
  if (witnessOnline === false) {
    const cause = `Witness ${node} is not reporting. If it is down and a node fails, all groups stop`;
    return [{ ...fault(gapKeys.witnessOffline(node), cause, "Bring it back online"), missing: node }];
  }
  return view === null ? [] : [unknown("witness", `Corosync has not reported a vote from witness ${node}`)];
}

function witnessWarnings({ policy, membership, event }: Scenario): string[] {
  if (policy.witness === null) {
    return membership.hasQuorum || event.kind !== "nodeReturn"
      ? []
      : ["Without a witness, a node that starts alone waits indefinitely for the other one."];
  }
  if (membership.hasWitness) return [];
  return [
    membership.members.length < 2
      ? "The witness is lost too: one vote of three is not enough. The groups start again when the witness is back."
      : "The witness is not voting: if a node fails now, the other one stops all groups.",
  ];
}

function witnessRuns({ policy, witness, known }: Inspection): ValidationTest {
  const test = subject(
    "witness-runs",
    "The witness is running and requires certificates",
    policy.witness?.node,
  );
  if (policy.witness === null) return notApplicable(test, "The pair has no witness.");
  const facts = witness?.facts ?? null;
  if (facts === null) return skipped(test, witness?.why ?? "The witness was not inspected.");
  const program = facts.programs.find(({ name }) => name === "corosync-qnetd");
  if (!program?.version)
    return failed(
      test,
      ["missing", "corosync-qnetd is not installed."],
      `On ${facts.node}: ${installHint(facts.system, "witness")}`,
    );
  // The Debian package starts qnetd with default settings, which a deployment replaces.
  const isDeployed = known.some(({ runningPair }) => runningPair === policy.cluster);
  if (facts.isRunning && facts.isTls === false && isDeployed)
    return failed(
      test,
      ["tls", "It accepts connections without TLS."],
      "Apply the fleet file again; it sets up the certificates.",
    );
  if (facts.isRunning) return passed(test, `corosync-qnetd ${program.version}`);
  if (facts.portHeldBy !== null)
    return failed(
      test,
      [facts.portHeldBy, `TCP 5403 is in use by ${facts.portHeldBy}.`],
      "Use another machine as the witness. If nothing needs that program, you can stop it instead.",
    );
  return notApplicable(
    test,
    `corosync-qnetd ${program.version} is installed; it starts when the plan is applied.`,
  );
}

function witnessReachable({ node, witness, runningPair }: NodeFacts, { policy }: Inspection): ValidationTest {
  const test = subject("witness-reached", "The witness can be reached over TLS", node);
  if (policy.witness === null) return notApplicable(test, "The pair has no witness.");
  if (witness === null) return skipped(test, `${node} did not test the connection.`);
  const fix = `Open TCP 5403 from ${node} to ${witness.address}, and check that the witness is running.`;
  if (!witness.isReachable) {
    // Nothing listens on that port until the pair is formed.
    return runningPair === null
      ? warned(test, witness.said, fix)
      : failed(test, [witness.address, witness.said], fix);
  }
  if (witness.isTls === false)
    return failed(
      test,
      ["tls", `Without TLS: ${witness.said}`],
      "Apply the fleet file again; it sets up the certificates.",
    );
  return passed(test, witness.said);
}
