/** Checks that the cluster software runs this pair with quorum, and that nothing else starts its services. */

import { defineMessages, type Message, shellLine, shellWord } from "../../fleet/index.ts";
import { tokenMsMin } from "../timing-fields.ts";
import type { MscsPolicy } from "../types.ts";
import type { Inspection } from "../validation/facts.ts";
import type { NodeFacts } from "../validation/node-facts.ts";
import { failed, notApplicable, type Outcome, passed } from "../validation/outcomes.ts";
import { perNode, type Row, rowsOf } from "../validation/rows.ts";
import type { Scenario } from "../what-if/reasons.ts";
import { consequence, fault, type LivePair, type PairCheck, type PairFinding, unknown } from "./check.ts";

const row = rowsOf("configuration");

export const clusterChecks: readonly PairCheck[] = [
  { watch: (pair) => quorumGaps(pair).map(consequence), whatIf: splitWarnings },
  { test: tokenRows },
  {
    test: perNode((facts, { policy }) => [
      row("engine", "No other pair runs on the node", noOtherCluster(facts, policy)),
      row("boot", "No clustered service starts automatically at boot", bootUnits(facts)),
    ]),
  },
];

const say = defineMessages({
  "no-report": () => "No node has a current report",
  "pacemaker-silent": () => "Pacemaker is not responding",
  "no-quorum": () => "The pair has no quorum: neither node can start a group",
  "quorum-forced": () => "Quorum is forced: one node runs the groups without a second vote",
  maintenance: () => "The pair is in maintenance: groups do not fail over until you turn it off",

  "split-brain": () =>
    "Split-brain: both nodes are running but cannot reach each other, so each brings every group online. A shared disk would be corrupted. Add a witness and fencing to the pair.",
  "fencing-race": (winner: string | undefined) =>
    `Without a witness, the nodes race to fence each other, and the winner may be unreachable for clients. This prediction assumes that ${winner} wins.`,
  "both-stop": () => "Neither side has quorum, so both nodes stop everything.",

  token: (ms: number) => passed(`${ms} ms`),
  "token-short": (ms: number) =>
    failed(
      `${ms} ms is less than ${tokenMsMin} ms.`,
      `Set tokenMs to ${tokenMsMin} or more: below it, healthy nodes get fenced.`,
    ),
  "no-other-pair": (pair: string | null) =>
    passed(pair === null ? "Pacemaker is not running yet." : `It is running ${pair}.`),
  "other-pair": (node: string, pair: string) =>
    failed(
      `The node is already running pair ${pair}.`,
      `Adopt ${pair} (bulkhead mscs adopt ${shellWord(node)}), or use another machine.`,
    ),
  "no-systemd": () => notApplicable("The node has no systemd."),
  "units-disabled": (units: { unit: string }[]) =>
    passed(units.map(({ unit }) => unit).join(", ") || "No group runs a system service."),
  "units-enabled": (node: string, units: string[]) =>
    failed(
      units.map((unit) => `${unit} is enabled.`),
      `On ${node}, run systemctl disable ${shellLine(units)}. This changes only what starts at boot, and stops nothing.`,
      units,
    ),
});

function quorumGaps({ view }: LivePair): PairFinding[] {
  if (view === null) return [unknown("view", say("no-report"))];
  if (view.engineBlind !== null) return [unknown("view", say("pacemaker-silent"))];
  return [
    ...(view.hasQuorum ? [] : [say("no-quorum")]),
    ...(view.isQuorumForced ? [say("quorum-forced")] : []),
    ...(view.isMaintenance ? [say("maintenance")] : []),
  ].map((cause) => fault("pair", cause));
}

function splitWarnings({ policy, membership, event }: Scenario): Message[] {
  if (event.kind !== "linkLoss" || membership.cutOff.length === 0) return [];
  if (policy.witness !== null) return membership.hasQuorum ? [] : [say("both-stop")];
  return [policy.fencing === null ? say("split-brain") : say("fencing-race", membership.members[0])];
}

function tokenRows({ policy: { tokenMs } }: Inspection): Row[] {
  const outcome = say(tokenMs < tokenMsMin ? "token-short" : "token", tokenMs);
  return [row("token", "The heartbeat timeout leaves room for a busy machine", outcome)];
}

function noOtherCluster({ node, runningPair }: NodeFacts, { cluster }: MscsPolicy): Outcome {
  const isOther = runningPair !== null && runningPair !== cluster;
  return isOther ? say("other-pair", node, runningPair) : say("no-other-pair", runningPair);
}

/** A service that systemd also starts would run on both nodes at once. */
function bootUnits({ node, bootUnits: units }: NodeFacts): Outcome {
  if (units === null) return say("no-systemd");
  const enabled = units.filter(({ isEnabled }) => isEnabled).map(({ unit }) => unit);
  return enabled.length > 0 ? say("units-enabled", node, enabled) : say("units-disabled", units);
}
