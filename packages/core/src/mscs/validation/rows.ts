/** The rows that a pair's checks add to its validation, and the outcomes that several of them share. */
import { defineMessages, type Message, render } from "../../fleet/index.ts";
import { type Inspection, onNodes } from "./facts.ts";
import type { NodeFacts } from "./node-facts.ts";
import { failed, type Outcome, passed, skipped } from "./outcomes.ts";
import type { ValidationCategory, ValidationTest } from "./report.ts";

export interface Row extends Pick<ValidationTest, "id" | "category" | "title"> {
  outcome: Outcome;
  node?: string | undefined;
  group?: string;
}

/** Returns the constructor of one category's rows. */
export function rowsOf(category: ValidationCategory): (id: string, title: string, outcome: Outcome) => Row {
  return (id, title, outcome) => ({ id: `${category}.${id}`, category, title, outcome });
}

export function perNode(test: (facts: NodeFacts, inspection: Inspection) => Row | Row[]) {
  return (inspection: Inspection): Row[] => onNodes(inspection.known, (facts) => test(facts, inspection));
}

/** A string is a node's own value, such as its architecture. */
type Value = Message | string;
type NodeValue = { node: string; value: Value };

const shown = (value: Value): string => (typeof value === "string" ? value : render(value));
const dataOf = (value: Value): string => (typeof value === "string" ? value : JSON.stringify(value.args));

const say = defineMessages({
  values: (values: readonly Value[]) => passed(values.map(shown).join(", ")),
  "not-compared": () => skipped("Both nodes must respond for this comparison."),
  "nodes-differ": (a: NodeValue, b: NodeValue, fix: Message) => {
    // An update of either node must not void an accepted difference.
    const about = `${dataOf(a.value)} ${dataOf(b.value)}`.replaceAll(/\d+(\.\d+)+/g, "");
    return failed(`${a.node} has ${shown(a.value)}\n${b.node} has ${shown(b.value)}`, render(fix), [about]);
  },
});

/** Passes, and lists the names or values that were found. */
export const passedWith = (values: readonly string[]): Outcome => say("values", values);

export const notCompared = say("not-compared");

/** Checks that both nodes report the same value. Differing values are part of an accepted risk's ID. */
export function sameOnBoth(known: readonly NodeFacts[], of: (facts: NodeFacts) => Value, fix: Message) {
  const [a, b] = known.map((facts) => ({ node: facts.node, value: of(facts) }));
  if (!a || !b) return notCompared;
  return dataOf(a.value) === dataOf(b.value) ? say("values", [a.value]) : say("nodes-differ", a, b, fix);
}
