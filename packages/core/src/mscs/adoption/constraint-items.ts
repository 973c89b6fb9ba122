/** The part of an adoption report about constraints: which of them the fleet file expresses, and why not the others. */
import { type CibModel, primitivesOf } from "../pacemaker/cib-model.ts";
import {
  type CibConstraint,
  constraintsOf,
  primitiveLookup,
  resourcesIn,
} from "../pacemaker/implications.ts";
import type { ExistingCib, WrittenCib } from "./existing.ts";
import type { ItemLists } from "./report.ts";

const idIn = (object: string): string => object.slice(object.indexOf(" ") + 1);

/** `managed` holds the groups and clones that are adopted. */
export function constraintItems(existing: ExistingCib, written: WrittenCib, managed: CibModel): ItemLists {
  const lists: ItemLists = { asIs: [], changes: [], kept: [] };
  const before = constraintsOf(existing.model);
  const adopted = new Set(primitivesOf(managed).map(({ id }) => id));
  const primitives = primitiveLookup(existing.model);
  const reasonFor = (object: string) => {
    const parts = before.filter(({ id }) => id === idIn(object));
    const foreign = parts.flatMap(resourcesIn).find((id) => !primitives(id).some((one) => adopted.has(one)));
    if (foreign !== undefined) return `Bulkhead does not manage ${foreign}`;
    if (parts.length > 1) return "the fleet file expresses only a part of its resource set";
    return parts[0]
      ? whyNotExpressed(parts[0])
      : (existing.unread.find((item) => item.object === object)?.why ?? "it has a rule");
  };
  for (const object of existing.constraints) {
    if (!written.constraints.includes(object))
      lists.changes.push({
        object,
        text: "It is removed, because the group of its resources has the same effect.",
      });
    else if (written.owned.includes(idIn(object)))
      lists.asIs.push({ object, text: "The fleet file expresses it." });
    else
      lists.kept.push({ object, text: `Still in effect, but not in the fleet file: ${reasonFor(object)}.` });
  }
  const known = new Set([...existing.constraints.map(idIn), ...before.map(({ id }) => id)]);
  for (const object of written.constraints.filter((item) => !known.has(idIn(item))))
    lists.changes.push({ object, text: "It is added for a setting in the fleet file." });
  return lists;
}

function whyNotExpressed(constraint: CibConstraint): string {
  if ("first" in constraint) {
    const { first, next, isOptional } = constraint;
    if (isOptional) return `${next} waits for ${first} only if both are starting`;
    return `${next} waits for ${first}, and a dependency between their groups would be stricter`;
  }
  if ("with" in constraint) {
    const { resource, with: other, score } = constraint;
    if (typeof score === "number") return `it weighs ${resource} beside ${other} with a score of ${score}`;
    return `${resource} ${score === "INFINITY" ? "runs with" : "avoids"} ${other}, and linking their groups would be stricter`;
  }
  const { resource, node, score, role } = constraint;
  const subject = role === undefined ? resource : `the primary of ${resource}`;
  return score === "-INFINITY"
    ? `it bans ${subject} from ${node}`
    : `it gives ${subject} a score of ${score} on ${node}`;
}
