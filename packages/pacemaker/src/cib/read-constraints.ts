/** Parses CIB constraints. A simple resource set becomes several constraints with the same ID. */
import {
  type CibColocation,
  type CibCondition,
  type CibLocation,
  type CibOrder,
  type CibRule,
  type CibScore,
  isTrue,
  parseScore,
} from "@bulkhead/core/mscs";
import { child, childrenNamed, type XmlElement } from "../xml.ts";
import { roleOf } from "./read-resources.ts";
import { descendants, idOf } from "./sections.ts";

interface ParsedConstraint {
  locations?: CibLocation[];
  orders?: CibOrder[];
  colocations?: CibColocation[];
  rules?: CibRule[];
  /** Why the model cannot represent it, as a lowercase clause. */
  why?: string;
}

export function readConstraint(item: XmlElement): ParsedConstraint {
  if (child(item, "lifetime")) return { why: "it expires" };
  if (item.name === "rsc_location") return readLocation(item);
  if (item.name === "rsc_order") return readOrder(item);
  if (item.name === "rsc_colocation") return readColocation(item);
  return { why: "it depends on a ticket" };
}

function scoreOf(text: string | undefined): CibScore {
  const score = parseScore(text);
  return score >= 1_000_000 ? "INFINITY" : score <= -1_000_000 ? "-INFINITY" : score;
}

function readLocation(item: XmlElement): ParsedConstraint {
  const { id = "", rsc: resource, "resource-discovery": discovery = "always" } = item.attributes;
  const rules = childrenNamed(item, "rule");
  const [rule] = rules;
  if (resource === undefined) return { why: "it names its resources by a pattern or a set" };
  if (discovery !== "always") return { why: "it limits where Pacemaker probes the resource" };
  if (rule && idOf(rule) === `${id}.rule`) return readOwnRule(item, rule);
  const node = rule ? (rules.length === 1 ? nodeOfRule(rule) : undefined) : item.attributes["node"];
  if (node === undefined) return { why: `it has a rule on ${ruleSubjects(item)}` };
  const { score: text, role = item.attributes["role"] } = (rule ?? item).attributes;
  const score = scoreOf(text);
  if (score === "INFINITY")
    return { why: `it holds ${resource} on ${node}, so a move to the other node may fail` };
  if (roleOf(role) === "Unpromoted") return { why: "it places a replica" };
  return {
    locations: [{ id, resource, node, score, ...(roleOf(role) === "Promoted" && { role: "Promoted" }) }],
  };
}

/** The node of a rule that only matches a node name. */
function nodeOfRule({ attributes, children: [test, ...others] }: XmlElement): string | undefined {
  const { attribute, operation, value, "value-source": source } = test?.attributes ?? {};
  const isPlain = others.length === 0 && attributes["score"] !== undefined && source === undefined;
  return isPlain && attribute === "#uname" && operation === "eq" ? value : undefined;
}

function ruleSubjects(item: XmlElement): string {
  const subjects = descendants(item).flatMap(({ name, attributes }) => {
    if (name === "date_expression") return ["the time"];
    const attribute = attributes["attribute"] ?? attributes["score-attribute"];
    if (attribute === undefined) return [];
    return [attribute === "#uname" ? "node names" : `the node attribute ${attribute}`];
  });
  return [...new Set(subjects)].slice(0, 5).join(" and ") || "nothing";
}

/** A rule in the form that Bulkhead writes. */
function readOwnRule(item: XmlElement, rule: XmlElement): ParsedConstraint {
  const conditions = rule.children.flatMap((test) => conditionOf(test) ?? []);
  if (conditions.length < rule.children.length) return { why: `it has a rule on ${ruleSubjects(item)}` };
  const { score, role, "boolean-op": match } = rule.attributes;
  const read: CibRule = {
    id: idOf(item),
    resource: item.attributes["rsc"] ?? "",
    ...(roleOf(role) === "Promoted" && { role: "Promoted" }),
    score: scoreOf(score),
    match: match === "or" ? "or" : "and",
    conditions,
  };
  return { rules: [read] };
}

const conditionOperations = ["defined", "not_defined", "eq", "lt", "gt"] as const;

function conditionOf(test: XmlElement): CibCondition | null {
  const hours = child(test, "date_spec")?.attributes["hours"];
  if (hours !== undefined) return { hours };
  const { attribute, value, type } = test.attributes;
  const operation = conditionOperations.find((known) => known === test.attributes["operation"]);
  if (attribute === undefined || operation === undefined) return null;
  return {
    attribute,
    operation,
    ...(value !== undefined && { value: type === "number" ? Number(value) : value }),
  };
}

/** A resource in a constraint, with its action or role. */
interface End {
  id: string;
  detail: string | undefined;
}

const isSequential = ({ attributes }: XmlElement) => isTrue(attributes["sequential"] ?? "true");

function endsOf(set: XmlElement, detail: "action" | "role"): End[] {
  return childrenNamed(set, "resource_ref").map((ref) => ({ id: idOf(ref), detail: set.attributes[detail] }));
}

function consecutive<Item>(items: readonly Item[]): [Item, Item][] {
  return items.slice(1).map((item, index) => [items[index] as Item, item]);
}

/** Each set starts after the one before it. */
function orderedEnds(item: XmlElement): [End, End][] {
  const sets = childrenNamed(item, "resource_set");
  const {
    first = "",
    then = "",
    "first-action": action,
    "then-action": nextAction = action,
  } = item.attributes;
  if (sets.length === 0)
    return consecutive([
      { id: first, detail: action },
      { id: then, detail: nextAction },
    ]);
  const within = sets.filter(isSequential).flatMap((set) => consecutive(endsOf(set, "action")));
  const between = consecutive(sets).flatMap(([before, after]) => {
    const firsts = endsOf(before, "action").slice(isSequential(before) ? -1 : 0);
    const nexts = endsOf(after, "action").slice(0, isSequential(after) ? 1 : undefined);
    return firsts.flatMap((one) => nexts.map((other): [End, End] => [one, other]));
  });
  return [...within, ...between];
}

const hasOnly = ({ attributes }: XmlElement, names: readonly string[]) =>
  Object.keys(attributes).every((name) => names.includes(name));

function readOrder(item: XmlElement): ParsedConstraint {
  const { id = "", score = "1", kind = parseScore(score) === 0 ? "Optional" : "Mandatory" } = item.attributes;
  if (kind === "Serialize") return { why: "it only keeps actions from overlapping" };
  if ([item, ...item.children].some(({ attributes }) => !isTrue(attributes["require-all"] ?? "true")))
    return { why: "it waits for any one of several resources" };
  if (!item.children.every((set) => hasOnly(set, ["id", "sequential", "action", "role", "require-all"])))
    return { why: "a resource set has its own options" };
  const ends = orderedEnds(item);
  const other = ends.flat().find(({ detail = "start" }) => detail !== "start" && detail !== "promote");
  if (other) return { why: `it orders the action ${other.detail}` };
  const actionOf = ({ detail }: End) => (detail === "promote" ? "promote" : "start");
  const orders = ends.map(
    ([first, next]): CibOrder => ({
      id,
      first: first.id,
      next: next.id,
      ...(first.detail !== undefined && { firstAction: actionOf(first) }),
      ...(next.detail !== undefined && { nextAction: actionOf(next) }),
      ...(kind === "Optional" && { isOptional: true }),
      ...(!isTrue(item.attributes["symmetrical"] ?? "true") && { isOneWay: true }),
    }),
  );
  return orders.length > 0 ? { orders } : { why: "it orders nothing" };
}

/** The dependent resource comes first. Within a set, each resource follows the one before it. */
function colocatedEnds(item: XmlElement): [End, End][] {
  const sets = childrenNamed(item, "resource_set");
  const { rsc = "", "with-rsc": other = "", "rsc-role": role, "with-rsc-role": otherRole } = item.attributes;
  if (sets.length === 0)
    return consecutive([
      { id: rsc, detail: role },
      { id: other, detail: otherRole },
    ]);
  const within = sets.filter(isSequential).flatMap((set) => consecutive(endsOf(set, "role").reverse()));
  // Each set follows the one after it.
  const between = consecutive(sets).flatMap(([users, used]) => {
    const own = endsOf(users, "role").slice(0, isSequential(users) ? 1 : undefined);
    const others = endsOf(used, "role").slice(isSequential(used) ? -1 : 0);
    return own.flatMap((user) => others.map((leader): [End, End] => [user, leader]));
  });
  return [...within, ...between];
}

function readColocation(item: XmlElement): ParsedConstraint {
  const { id = "", "node-attribute": attribute = "#uname", influence = "true" } = item.attributes;
  const score = scoreOf(item.attributes["score"]);
  if (attribute !== "#uname") return { why: `it compares the node attribute ${attribute}` };
  const isSimple = (set: XmlElement) => score === "INFINITY" && hasOnly(set, ["id", "sequential", "role"]);
  if (!item.children.every(isSimple)) return { why: "it has a resource set with a score or options" };
  const ends = colocatedEnds(item);
  if (ends.flat().some(({ detail }) => !["Started", "Promoted"].includes(roleOf(detail))))
    return { why: "it is about a replica" };
  const colocations = ends.map(
    ([user, used]): CibColocation => ({
      id,
      resource: user.id,
      with: used.id,
      score,
      ...(roleOf(user.detail) === "Promoted" && { role: "Promoted" }),
      ...(roleOf(used.detail) === "Promoted" && { withRole: "Promoted" }),
      ...(isTrue(influence) && { hasInfluence: true }),
    }),
  );
  return colocations.length > 0 ? { colocations } : { why: "it places nothing" };
}
