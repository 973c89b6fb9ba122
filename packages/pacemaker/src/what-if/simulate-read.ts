/** Parses crm_simulate output: the transition graph as steps, and the resulting resource placement. */
import type { PredictedStep } from "@bulkhead/core/mscs";
import { withoutInstance } from "../live/crm-mon.ts";
import { child, childrenNamed, type XmlElement } from "../xml.ts";

interface Action {
  id: string;
  /** Null for actions that are not shown to the admin: probes, monitors and pseudo-actions. */
  step: Omit<PredictedStep, "order"> | null;
  /** IDs of the actions that it waits for. */
  after: string[];
}

/**
 * Converts a transition graph to steps. A step's `order` is the number of steps on the longest path to it.
 * `nameOf` maps a resource ID to `group/resource`, or to null if the resource is not in a group.
 */
export function stepsFromGraph(graph: XmlElement, nameOf: (id: string) => string | null): PredictedStep[] {
  const actions = new Map<string, Action>();
  for (const synapse of childrenNamed(graph, "synapse")) {
    for (const action of readSynapse(synapse, nameOf)) actions.set(action.id, action);
  }
  const orders = new Map<string, number>();
  const steps = [...actions.values()].flatMap((action) =>
    action.step === null ? [] : [{ ...action.step, order: orderOf(action.id, actions, orders) }],
  );
  return steps.sort((a, b) => a.order - b.order);
}

/** The number of steps on the longest path to this action. The graph is acyclic. */
function orderOf(id: string, actions: ReadonlyMap<string, Action>, known: Map<string, number>): number {
  const found = known.get(id);
  if (found !== undefined) return found;
  const before = (actions.get(id)?.after ?? []).map((other) => {
    const isStep = (actions.get(other)?.step ?? null) !== null;
    return orderOf(other, actions, known) + (isStep ? 1 : 0);
  });
  const order = Math.max(0, ...before);
  known.set(id, order);
  return order;
}

function readSynapse(synapse: XmlElement, nameOf: (id: string) => string | null): Action[] {
  const after = childrenNamed(child(synapse, "inputs"), "trigger").flatMap((trigger) =>
    trigger.children.map((item) => item.attributes["id"] ?? ""),
  );
  return (child(synapse, "action_set")?.children ?? []).map((item) => ({
    id: item.attributes["id"] ?? "",
    step: stepOf(item, nameOf),
    after,
  }));
}

/** A stop on a fenced node is only a pseudo-action, so it is not a step. */
function stepOf(
  item: XmlElement,
  nameOf: (id: string) => string | null,
): Omit<PredictedStep, "order"> | null {
  const { operation, on_node: node = "" } = item.attributes;
  if (operation === "stonith") return { action: "fence", object: node, node };
  const action = (["start", "stop", "promote", "demote"] as const).find((name) => name === operation);
  if (item.name !== "rsc_op" || action === undefined) return null;
  const object = nameOf(withoutInstance(child(item, "primitive")?.attributes["id"] ?? ""));
  return object === null ? null : { action, object, node };
}

/** Maps each CIB ID to the nodes where the resource serves: it is healthy, and not just a replica. */
export function runningFrom(status: XmlElement | undefined): Map<string, string[]> {
  const alive = new Set(
    childrenNamed(child(status, "nodes"), "node")
      .filter(({ attributes }) => attributes["online"] === "true" && attributes["unclean"] !== "true")
      .map((node) => node.attributes["name"] ?? ""),
  );
  const found = new Map<string, string[]>();
  const visit = (item: XmlElement) => {
    const { role = "", failed, blocked } = item.attributes;
    const id = withoutInstance(item.attributes["id"] ?? "");
    const node = child(item, "node")?.attributes["name"] ?? "";
    const isSound = failed !== "true" && blocked !== "true";
    if (
      item.name === "resource" &&
      ["Started", "Promoted", "Master"].includes(role) &&
      isSound &&
      alive.has(node)
    )
      found.set(id, [...(found.get(id) ?? []), node].sort());
    for (const inner of item.children) visit(inner);
  };
  for (const item of child(status, "resources")?.children ?? []) visit(item);
  return found;
}
