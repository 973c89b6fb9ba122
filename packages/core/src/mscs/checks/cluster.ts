/** Checks that the cluster software runs this pair with quorum, and that nothing else starts its services. */
import { tokenMsMin } from "../timing-fields.ts";
import type { MscsPolicy } from "../types.ts";
import {
  type Found,
  type Inspection,
  notApplicable,
  passOrFail,
  perNode,
  subjectsOf,
} from "../validation/facts.ts";
import type { NodeFacts } from "../validation/node-facts.ts";
import type { ValidationTest } from "../validation/report.ts";
import type { Scenario } from "../what-if/reasons.ts";
import { consequence, fault, type Gap, type LivePair, type PairCheck, unknown } from "./check.ts";

const subject = subjectsOf("configuration");

export const clusterChecks: readonly PairCheck[] = [
  { watch: (pair) => quorumGaps(pair).map(consequence), whatIf: splitWarnings },
  { test: ({ policy }) => [token(policy)] },
  { test: perNode(noOtherCluster, bootUnits) },
];

function quorumGaps({ view }: LivePair): Gap[] {
  if (view === null) return [unknown("view", "No node has a current report")];
  if (view.engineBlind !== null) return [unknown("view", "Pacemaker is not responding")];
  const { hasQuorum, isQuorumForced, isMaintenance } = view;
  return [
    ...(hasQuorum ? [] : ["The pair has no quorum: neither node can start a group"]),
    ...(isQuorumForced ? ["Quorum is forced: one node runs the groups without a second vote"] : []),
    ...(isMaintenance ? ["The pair is in maintenance: groups do not fail over until you turn it off"] : []),
  ].map((cause) => fault("pair", cause));
}

function splitWarnings({ policy, membership, event }: Scenario): string[] {
  if (event.kind !== "linkLoss" || membership.cutOff.length === 0) return [];
  if (policy.witness === null && policy.fencing === null) {
    return [
      "Split-brain: both nodes are running but cannot reach each other, so each brings every group online. A shared disk would be corrupted. Add a witness and fencing to the pair.",
    ];
  }
  if (policy.witness === null) {
    return [
      `Without a witness, the nodes race to fence each other, and the winner may be unreachable for clients. This prediction assumes that ${membership.members[0]} wins.`,
    ];
  }
  if (!membership.hasQuorum) return ["Neither side has quorum, so both nodes stop everything."];
  return [];
}

function token({ tokenMs }: MscsPolicy): ValidationTest {
  return passOrFail(
    subject("token", "The heartbeat timeout leaves room for a busy machine"),
    tokenMs < tokenMsMin ? [`${tokenMs} ms is less than ${tokenMsMin} ms.`] : [],
    {
      fine: `${tokenMs} ms`,
      cure: `Set tokenMs to ${tokenMsMin} or more: below it, healthy nodes get fenced.`,
    },
  );
}

function noOtherCluster({ node, runningPair }: NodeFacts, { policy }: Inspection): ValidationTest {
  const isOther = runningPair !== null && runningPair !== policy.cluster;
  return passOrFail(
    subject("engine", "No other pair runs on the node", node),
    isOther ? [`The node is already running pair ${runningPair}.`] : [],
    {
      fine: runningPair === null ? "Pacemaker is not running yet." : `It is running ${runningPair}.`,
      cure: `Adopt ${runningPair ?? "it"} (bulkhead mscs adopt ${node}), or use another machine.`,
    },
  );
}

/** A service that systemd also starts would run on both nodes at once. */
function bootUnits({ node, bootUnits: units }: NodeFacts): ValidationTest {
  const test = subject("boot", "No clustered service starts automatically at boot", node);
  if (units === null) return notApplicable(test, "The node has no systemd.");
  const enabled = units.filter(({ isEnabled }) => isEnabled).map(({ unit }) => unit);
  const faults = enabled.map((unit): Found => [unit, `${unit} is enabled.`]);
  return passOrFail(test, faults, {
    fine: units.map(({ unit }) => unit).join(", ") || "No group runs a system service.",
    cure: `On ${node}, run systemctl disable ${enabled.join(" ")}. This changes only what starts at boot, and stops nothing.`,
  });
}
