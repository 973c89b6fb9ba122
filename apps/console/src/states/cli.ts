/** Builds the CLI equivalent of each console action. Only this file knows the `bulkhead` syntax. */

import type { WhatIfQuestion } from "@bulkhead/api";
import { shellWord } from "@bulkhead/core/fleet";
import { type PairCommand, pairCommandSpec } from "@bulkhead/core/mscs";
import type { SwitchRequest, WlbsVerb } from "@bulkhead/core/wlbs";

export interface WlbsCommandInput {
  verb: WlbsVerb;
  cluster: string;
  /** Null or omitted selects all hosts in the cluster. */
  host?: string | null | undefined;
  target?: string | null | undefined;
  deadlineS?: number | null | undefined;
}

export function wlbsCommandLine({ verb, cluster, host, target, deadlineS }: WlbsCommandInput): string {
  const args = ["bulkhead wlbs", verb, host ? `${cluster}:${host}` : cluster];
  if (target) args.push(shellWord(target));
  if (deadlineS) args.push(`--deadline ${deadlineS}s`);
  return args.join(" ");
}

export const ip2macLine = (address: string) => `bulkhead wlbs ip2mac ${shellWord(address)}`;

export const wlbsFilterLine = (cluster: string, packet: { protocol: string; from: string; to: string }) =>
  `bulkhead wlbs filter ${shellWord(cluster)} --protocol ${shellWord(packet.protocol)} --from ${shellWord(packet.from)} --to ${shellWord(packet.to)}`;

export const rotateKeyLine = (cluster: string) => `bulkhead wlbs rotate-key ${shellWord(cluster)}`;

export const switchLine = (cluster: string, { to, force }: SwitchRequest) =>
  `bulkhead wlbs ${to === "cluster" ? "switch" : "switch-back"} ${shellWord(cluster)}${force ? " --force" : ""}`;

/** Builds the command for a pair action. */
export function mscsCommandLine(
  cluster: string,
  order: PairCommand & { longTransactions?: string | undefined },
  confirm = false,
): string {
  const { verb, object, to, mode, deadlineS } = order;
  const args = ["bulkhead mscs", pairCommandSpec(verb).command];
  args.push(object.kind === "pair" ? cluster : `${cluster}:${object.name}`);
  if (to) args.push(`--to ${to}`);
  if (verb === "maintenance") args.push(mode ?? "on");
  if (verb === "pause" && mode === "drain") args.push("--drain");
  if (verb === "resume" && mode) args.push(`--failback ${mode}`);
  if (deadlineS) args.push(`--deadline ${deadlineS}s`);
  if (order.longTransactions) args.push(`--long-transactions ${order.longTransactions}`);
  if (confirm) args.push("--yes");
  return args.join(" ");
}

/** Builds the what-if command for an event. */
export function mscsWhatIfLine(cluster: string, question: WhatIfQuestion, from: "live" | "planned"): string {
  const args = ["bulkhead mscs what-if", cluster, eventFlags(question)];
  if (from === "planned") args.push("--planned");
  return args.join(" ");
}

function eventFlags(question: WhatIfQuestion): string {
  switch (question.kind) {
    case "nodeLoss":
      return `--node-loss ${question.node}`;
    case "nodeReturn":
      return `--node-return ${question.node}`;
    case "nodePause":
      return `--pause ${question.node}${question.mode === "keep" ? " --keep" : ""}`;
    case "resourceFailure":
      return `--fail ${question.group}/${question.resource}${question.times === 1 ? "" : ` --times ${question.times}`}`;
    case "linkLoss":
      return `--link-loss ${question.network}`;
    case "witnessLoss":
      return "--witness-loss";
    case "move":
      return `--move ${question.group} --to ${question.to}`;
    case "plan":
      return `--plan ${question.planId}`;
  }
}

export const mscsValidateLine = (cluster: string) => `bulkhead mscs validate ${shellWord(cluster)}`;

export const planLine = "bulkhead plan -f fleet.yaml";
export const applyLine = "bulkhead apply -f fleet.yaml";
export const restoreLine = (id: string) => `bulkhead restore ${shellWord(id.slice(0, 8))}`;
/** Passing the head record also detects truncation. */
export const auditVerifyLine = (file: string, head: { seq: number; hash: string } | undefined) =>
  `bulkhead audit verify ${shellWord(file)}${head ? ` --head ${shellWord(head.seq)}:${shellWord(head.hash)}` : ""}`;
