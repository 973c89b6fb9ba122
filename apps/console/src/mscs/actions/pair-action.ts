/** A pair action: the command to send and the content of its confirmation dialog. */

import type { WhatIfQuestion } from "@bulkhead/api";
import type { MscsCluster, ResourceView } from "@bulkhead/api/conditions";
import {
  type MscsNodePolicy,
  type MscsObjectKind,
  type MscsPolicy,
  type MscsVerb,
  type PairCommand,
  pairCommandConsequence,
  pairCommandLabel,
  pairCommandSpec,
  refusePairCommand,
  resolvePairCommand,
  targetName,
  tokenMsMin,
} from "@bulkhead/core/mscs";
import { disruptive, disruptiveFirst, type Effect, harmless } from "../../actions/effect.ts";
import type { Inputs } from "../../api/trpc.ts";
import { runningOperations } from "./operations.ts";

export type Mode = Exclude<Inputs["mscs"]["command"]["order"]["mode"], undefined>;

export interface PairAction {
  /** For example, "Move data/sql to db-2". */
  title: string;
  /** The label of the submit button. */
  button: string;
  lead: string;
  cluster: string;
  order: PairCommand & { mode: Mode };
  /** Confirms a command that would stop a group. */
  confirm: boolean;
  lines: Effect[];
  /** The name that the user must type to confirm, or null if a click is enough. */
  typed: string | null;
  /** The what-if query for the prediction, or null if there is nothing to predict. */
  question: WhatIfQuestion | null;
  /** The groups whose past failovers indicate how long the command may take. */
  groups: string[];
}

type PairActionInput = Pick<PairAction, "lead" | "lines"> &
  Partial<PairAction> & {
    verb: MscsVerb;
    object: PairCommand["object"];
    to?: string | null;
    mode?: Mode;
  };

/** Builds an action, with defaults from the command table. */
export function pairAction(cluster: MscsCluster, input: PairActionInput): PairAction {
  const { verb, object, to = null, mode = null, lines, ...rest } = input;
  const { title, confirm } = pairCommandSpec(verb);
  return {
    cluster: cluster.name,
    order: { verb, object, to, mode, deadlineS: null },
    title: title(
      object.kind === "resource" ? object.name.replace(/.*\//, "") : targetName(cluster.name, object),
    ),
    button: pairCommandLabel(verb, mode),
    lines: disruptiveFirst(lines),
    confirm: confirm !== undefined,
    typed: null,
    question: null,
    groups: [],
    ...rest,
  };
}

export function hasFailed({ failCount, state }: ResourceView): boolean {
  return failCount > 0 || state === "failed";
}

export function clearEffects(names: string): Effect[] {
  return [
    harmless(`Failures of ${names} are cleared on both nodes.`),
    harmless(
      "Pacemaker rechecks the resources and starts any that had failed. Running resources are not affected.",
    ),
  ];
}

/** Returns why the pair cannot accept commands right now, or null if it can. */
function pairBlockedBy({ view, name, nodes }: MscsCluster): string | null {
  if (!view) return `No node in ${name} has reported yet.`;
  if (view.engineBlind) return "Pacemaker is not responding, so the state of the groups is unknown.";
  if (nodes.every(({ online }) => !online)) return `No node in ${name} is connected to the controller.`;
  return null;
}

/** Like `pairBlockedBy`, but also blocks while another operation is running on the object. */
export function objectBlockedBy(cluster: MscsCluster, kind: MscsObjectKind, name: string): string | null {
  const blocked = pairBlockedBy(cluster);
  if (blocked) return blocked;
  const other = runningOperations(cluster).find(({ order }) => affects(order, kind, name));
  return other ? `Another operation is in progress: ${other.message || other.order.verb}` : null;
}

/** A command on a group also affects its resources, and a command on a resource also affects its group. */
function affects({ object }: PairCommand, kind: MscsObjectKind, name: string): boolean {
  if (kind === "node" || kind === "pair") return object.kind === kind && object.name === name;
  const groupOf = (text: string) => text.split("/")[0];
  if (object.kind !== "group" && object.kind !== "resource") return false;
  if (object.kind === "resource" && kind === "resource") return object.name === name;
  return groupOf(object.name) === groupOf(name);
}

/** Runs the same checks as the controller and the agent, so all three refuse with the same message. */
export function guardBlockedBy(
  cluster: MscsCluster,
  order: Pick<PairCommand, "verb" | "object"> & Partial<PairCommand>,
): string | null {
  const { view } = cluster;
  const policy = policyOfPair(cluster);
  if (view === null || policy === null) return null;
  const whole: PairCommand = { to: null, mode: null, deadlineS: null, ...order };
  const refusal = refusePairCommand({ policy, view, order: resolvePairCommand(policy, view, whole) });
  return refusal ? `${refusal.message}. ${refusal.repair?.advice ?? refusal.cure}` : null;
}

/** The node that the command would act on, and what the admin must confirm, according to the command table. */
export function previewCommand(
  cluster: MscsCluster,
  given: Pick<PairCommand, "verb" | "object">,
): { to: string | null; lines: Effect[] } {
  const { view } = cluster;
  const policy = policyOfPair(cluster);
  if (policy === null) return { to: null, lines: [] };
  const whole: PairCommand = { to: null, mode: null, deadlineS: null, ...given };
  const order = view === null ? whole : resolvePairCommand(policy, view, whole);
  const consequence = pairCommandConsequence({ policy, view, order });
  return { to: order.to, lines: consequence ? [disruptive(consequence)] : [] };
}

/** Rebuilds a partial policy from the snapshot. Returns null unless it has two nodes. */
function policyOfPair(cluster: MscsCluster): MscsPolicy | null {
  const [first, second] = cluster.nodes.map(
    (node, i): MscsNodePolicy => ({
      node: node.name,
      nodeId: i + 1,
      address: node.address,
      secondAddress: node.secondAddress ?? null,
    }),
  );
  if (!first || !second) return null;
  const { name, engine = "made", networks, witness, tokenMs = tokenMsMin, groups } = cluster;
  return { cluster: name, engine, nodes: [first, second], networks, witness, fencing: null, tokenMs, groups };
}
