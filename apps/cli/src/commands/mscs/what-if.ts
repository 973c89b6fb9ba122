/** `bulkhead mscs what-if`: predicts the effect of an event on a pair. */

import type { WhatIfAnswer, WhatIfQuestion } from "@bulkhead/api";
import { getOwn, serviceId } from "@bulkhead/core/fleet";
import { duration } from "@bulkhead/core/format";
import type { Prediction } from "@bulkhead/core/mscs";
import type { Command } from "commander";
import { Failure } from "../../failure.ts";
import { findPlanId, idPrefix } from "../../ids.ts";
import { countParser } from "../../option-values.ts";
import { printReport, table } from "../../output.ts";
import type { Session } from "../../session.ts";
import { isTerminal } from "../../terminal.ts";

interface WhatIfOptions {
  planned: boolean;
  nodeLoss?: string;
  nodeReturn?: string;
  pause?: string;
  keep: boolean;
  fail?: string;
  times: number;
  linkLoss?: string;
  witnessLoss?: boolean;
  move?: string;
  to?: string;
  plan?: string;
}

export function addWhatIf(mscs: Command, session: Session): void {
  mscs
    .command("what-if")
    .description("predict how an event would affect a pair's groups, without changing anything")
    .argument("<pair>")
    .option("--node-loss <node>", "simulate a power loss on the node")
    .option("--node-return <node>", "simulate the node rejoining the pair")
    .option("--pause <node>", "simulate pausing and draining the node")
    .option("--keep", "with --pause, leave the groups on the node", false)
    .option("--fail <group/resource>", "simulate a resource failure on its current node")
    .option("--times <n>", "with --fail, the number of consecutive failures", countParser(1000), 1)
    .option("--link-loss <network>", "simulate losing heartbeats on the network")
    .option("--witness-loss", "simulate losing the witness")
    .option("--move <group>", "simulate moving the group; requires --to")
    .option("--to <node>")
    .option("--plan <id>", "simulate applying this plan", idPrefix)
    .option("--planned", "start from a healthy pair instead of the current state", false)
    .action(async (cluster: string, options: WhatIfOptions) => {
      const from = options.planned ? "planned" : "live";
      const question = eventFromOptions(options);
      if (question.kind === "plan") question.planId = await findPlanId(session.api(), question.planId);
      const answer = await session.api().mscs.whatIf.query({ cluster, from, question });
      printReport(session.json(), answer, () => whatIfText(cluster, answer));
    });
}

function eventFromOptions(options: WhatIfOptions): WhatIfQuestion {
  const { nodeLoss, nodeReturn, pause, fail, linkLoss, witnessLoss, move, to, plan } = options;
  const events: (WhatIfQuestion | null)[] = [
    nodeLoss === undefined ? null : { kind: "nodeLoss", node: nodeLoss },
    nodeReturn === undefined ? null : { kind: "nodeReturn", node: nodeReturn },
    pause === undefined ? null : { kind: "nodePause", node: pause, mode: options.keep ? "keep" : "drain" },
    fail === undefined ? null : { kind: "resourceFailure", ...parseResource(fail), times: options.times },
    linkLoss === undefined ? null : { kind: "linkLoss", network: linkLoss },
    witnessLoss === true ? { kind: "witnessLoss" } : null,
    move === undefined || to === undefined ? null : { kind: "move", group: move, to },
    plan === undefined ? null : { kind: "plan", planId: plan },
  ];
  const [question, ...more] = events.filter((item) => item !== null);
  if (question && more.length === 0) return question;
  throw new Failure(
    "Specify exactly one event: --node-loss, --node-return, --pause, --fail, --link-loss, --witness-loss, --move with --to, or --plan.",
    { exitCode: 2 },
  );
}

function parseResource(text: string): { group: string; resource: string } {
  const [, group, resource] = /^([^/]+)\/([^/]+)$/.exec(text) ?? [];
  if (group !== undefined && resource !== undefined) return { group, resource };
  throw new Failure(`There is no resource ${text}. Expected GROUP/RESOURCE, such as sql/db.`, {
    exitCode: 2,
  });
}

function whatIfText(pair: string, { prediction, tookLast }: WhatIfAnswer): string {
  const { hasQuorum, groups, warnings } = prediction;
  const rows = groups.map(({ group, from, to, instances, verdict, why }) => [
    isTerminal() ? serviceId(pair, group) : group,
    verdict,
    from ?? (instances?.from.join(", ") || "-"),
    to ?? (instances?.to.join(", ") || "-"),
    pastDurationsText(getOwn(tookLast, group) ?? []),
    why,
  ]);
  return [
    ...(hasQuorum ? [] : ["No quorum: no group can run."]),
    table(["group", "", "from", "to", "past durations", ""], rows),
    ...stepLines(prediction),
    ...warnings.map((line) => `note: ${line}`),
  ].join("\n");
}

function pastDurationsText(took: readonly number[]): string {
  return took.length === 0 ? "-" : took.map(duration).join(", ");
}

function stepLines({ steps }: Prediction): string[] {
  const orders = [...new Set(steps.map(({ order }) => order))].sort((a, b) => a - b);
  return orders.map((order, index) => {
    const concurrent = steps.filter((step) => step.order === order);
    const texts = concurrent.map(({ action, object, node }) =>
      action === "fence" ? `fence ${object}` : `${action} ${object} on ${node}`,
    );
    return `  ${index + 1}. ${texts.join(", ")}`;
  });
}
