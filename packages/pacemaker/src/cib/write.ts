/**
 * Converts the CIB model to the XML elements that Bulkhead owns, or to a complete CIB for a new pair. The
 * output is tested against golden files and with `crm_verify`.
 */
import { createHash } from "node:crypto";
import type {
  CibAlert,
  CibClone,
  CibColocation,
  CibCondition,
  CibFailureBan,
  CibGate,
  CibGroup,
  CibLocation,
  CibModel,
  CibOperation,
  CibOrder,
  CibPrimitive,
  CibRule,
} from "@bulkhead/core/mscs";
import { gateConstraintId, ownedIds } from "@bulkhead/core/mscs";
import { element, renderXml, type XmlElement } from "../xml.ts";
import { withInitialState } from "./runtime-state.ts";

/** IDs of the two attribute sets that Bulkhead owns entirely. */
export const propertySetId = "bulkhead-options";
const defaultsSetId = "bulkhead-rsc-defaults";
/** Bookkeeping properties that record what Bulkhead wrote. Pacemaker stores but ignores them. */
export const digestProperty = "bulkhead-digest";
export const objectsProperty = "bulkhead-objects";
/** In a pair with `keepSettings`: the primitives that Bulkhead created rather than adopted. */
export const createdProperty = "bulkhead-created";
export const bookkeepingProperties: readonly string[] = [digestProperty, objectsProperty, createdProperty];

/** The owned elements by CIB section. */
export interface CibSections {
  propertySet: XmlElement;
  /** Null in an adopted pair, whose defaults Bulkhead does not manage. */
  defaultsSet: XmlElement | null;
  resources: XmlElement[];
  constraints: XmlElement[];
  fenceLevels: XmlElement[];
  alerts: XmlElement[];
}

export function cibSections(model: CibModel): CibSections {
  const { gates = [], failureBans = [], clones = [], rules = [] } = model;
  const properties = {
    ...model.properties,
    [objectsProperty]: ownedIds(model).join(" "),
    [digestProperty]: modelDigest(model),
  };
  return {
    propertySet: element("cluster_property_set", { id: propertySetId }, nvpairs(propertySetId, properties)),
    defaultsSet: attributeSet("meta_attributes", defaultsSetId, model.resourceDefaults)[0] ?? null,
    resources: [
      ...model.fencing.map(primitive),
      ...clones.map(clone),
      ...model.groups.map(group),
      ...gates.map((gate) => primitive(gate.primitive)),
    ],
    constraints: [
      ...model.locations.map(location),
      ...rules.map(ruleLocation),
      ...model.orders.map(order),
      ...model.colocations.map(colocation),
      ...gates.flatMap(gateConstraints),
      ...failureBans.map(failureBan),
    ],
    fenceLevels: (model.fenceLevels ?? []).map(({ id, target, index, device }) =>
      element("fencing-level", { id, target, index: String(index), devices: device }),
    ),
    alerts: model.alerts.map(alert),
  };
}

/**
 * The first 16 hex digits of the model's SHA-256, which is enough to distinguish the policies of one pair.
 */
export function modelDigest(model: CibModel): string {
  return createHash("sha256").update(JSON.stringify(model)).digest("hex").slice(0, 16);
}

/**
 * A complete CIB for a node that has none yet. All counters are 0, so the CIB of a running peer always takes
 * precedence.
 */
export function newCib(model: CibModel): string {
  const sections = cibSections(model);
  const configuration = element("configuration", {}, [
    element("crm_config", {}, [sections.propertySet]),
    element("nodes", {}),
    element("resources", {}, sections.resources.map(withInitialState(model))),
    element("constraints", {}, sections.constraints),
    element("rsc_defaults", {}, sections.defaultsSet === null ? [] : [sections.defaultsSet]),
    ...(sections.fenceLevels.length === 0 ? [] : [element("fencing-topology", {}, sections.fenceLevels)]),
    ...(sections.alerts.length === 0 ? [] : [element("alerts", {}, sections.alerts)]),
  ]);
  return renderXml(
    element("cib", { "validate-with": "pacemaker-3.7", admin_epoch: "0", epoch: "0", num_updates: "0" }, [
      configuration,
      element("status", {}),
    ]),
  );
}

export function nvpairs(setId: string, values: Record<string, string>): XmlElement[] {
  return Object.entries(values).map(([name, value]) =>
    element("nvpair", { id: `${setId}-${name}`, name, value }),
  );
}

/** Returns no element for an empty set. */
function attributeSet(kind: string, id: string, values: Record<string, string>): XmlElement[] {
  return Object.keys(values).length === 0 ? [] : [element(kind, { id }, nvpairs(id, values))];
}

function primitive(item: CibPrimitive): XmlElement {
  const { class: agentClass, provider, type } = item.agent;
  return element(
    "primitive",
    { id: item.id, class: agentClass, ...(provider === null ? {} : { provider }), type },
    [
      ...attributeSet("instance_attributes", `${item.id}-params`, item.attributes),
      ...attributeSet("meta_attributes", `${item.id}-meta`, item.meta),
      element(
        "operations",
        {},
        item.operations.map((operation) => operationElement(item.id, operation)),
      ),
    ],
  );
}

export function operationElement(owner: string, operation: CibOperation): XmlElement {
  const { intervalS } = operation;
  const id = `${owner}-${operation.name}-${intervalS}`;
  const attributes = {
    id,
    name: operation.name,
    interval: Number.isInteger(intervalS) ? `${intervalS}s` : `${Math.round(intervalS * 1000)}ms`,
    timeout: `${operation.timeoutS}s`,
    ...(operation.role === undefined ? {} : { role: operation.role }),
    ...(operation.onFail === undefined ? {} : { "on-fail": operation.onFail }),
    ...(operation.startDelayMs === undefined ? {} : { "start-delay": `${operation.startDelayMs}ms` }),
  };
  const level = operation.checkLevel;
  const parameters = {
    ...(level !== undefined && { OCF_CHECK_LEVEL: String(level) }),
    ...(operation.scheduledFor !== undefined && { bulkhead_scheduled_for: operation.scheduledFor }),
  };
  return element("op", attributes, [
    ...attributeSet("instance_attributes", `${id}-params`, parameters),
    ...attributeSet("meta_attributes", `${id}-meta`, operation.meta ?? {}),
  ]);
}

function group(item: CibGroup): XmlElement {
  return element("group", { id: item.id }, [
    ...failbackWindow(item),
    ...attributeSet("meta_attributes", `${item.id}-meta`, item.meta),
    ...item.members.map(primitive),
  ]);
}

function clone(item: CibClone): XmlElement {
  return element("clone", { id: item.id }, [
    ...attributeSet("meta_attributes", `${item.id}-meta`, item.meta),
    primitive(item.primitive),
  ]);
}

/** A second attribute set with a higher score that disables stickiness during the failback hours. */
function failbackWindow(item: CibGroup): XmlElement[] {
  if (item.failbackHours.length === 0) return [];
  const id = `${item.id}-failback`;
  const expressions = item.failbackHours.map((hours, index) =>
    element("date_expression", { id: `${id}-hours-${index}`, operation: "date_spec" }, [
      element("date_spec", { id: `${id}-spec-${index}`, hours }),
    ]),
  );
  return [
    element("meta_attributes", { id, score: "100" }, [
      element("rule", { id: `${id}-rule`, score: "0", "boolean-op": "or" }, expressions),
      element("nvpair", { id: `${id}-stickiness`, name: "resource-stickiness", value: "0" }),
    ]),
  ];
}

function location(item: CibLocation): XmlElement {
  return element("rsc_location", {
    id: item.id,
    rsc: item.resource,
    node: item.node,
    score: String(item.score),
    ...(item.role === undefined ? {} : { role: item.role }),
  });
}

function ruleLocation({ id, resource, role, score, match, conditions }: CibRule): XmlElement {
  const attributes = { id: `${id}.rule`, score: String(score), "boolean-op": match, ...(role && { role }) };
  const expressions = conditions.map((item, index) => expression(`${id}.${index}`, item));
  return element("rsc_location", { id, rsc: resource }, [element("rule", attributes, expressions)]);
}

function expression(id: string, condition: CibCondition): XmlElement {
  if ("hours" in condition)
    return element("date_expression", { id, operation: "date_spec" }, [
      element("date_spec", { id: `${id}.spec`, hours: condition.hours }),
    ]);
  const { attribute, operation, value } = condition;
  return element("expression", {
    id,
    attribute,
    operation,
    ...(value === undefined ? {} : { value: String(value) }),
    ...(typeof value === "number" ? { type: "number" } : {}),
  });
}

function failureBan({ id, resource, attributes, from }: CibFailureBan): XmlElement {
  const expressions = attributes.map((attribute, index) =>
    element("expression", {
      id: `${id}.${index}`,
      attribute,
      operation: "gte",
      value: String(from),
      type: "number",
    }),
  );
  const rule = element("rule", { id: `${id}.rule`, score: "-INFINITY", "boolean-op": "or" }, expressions);
  return element("rsc_location", { id, rsc: resource }, [rule]);
}

/** Built from entries, because an object literal with a `then` property looks like a thenable. */
function order({ id, first, next, firstAction, nextAction, isOptional, isOneWay }: CibOrder): XmlElement {
  const attributes = new Map([
    ["id", id],
    ["first", first],
    ["then", next],
  ]);
  return element("rsc_order", {
    ...Object.fromEntries<string>(attributes),
    ...(firstAction && { "first-action": firstAction }),
    ...(nextAction && { "then-action": nextAction }),
    ...(isOptional && { kind: "Optional" }),
    ...(isOneWay && { symmetrical: "false" }),
  });
}

/** An optional ordering lets the gate open when a member stays offline, and stay open when one restarts. */
function gateConstraints(gate: CibGate): XmlElement[] {
  const { id } = gate.primitive;
  const after = (first: string) => ({ id: gateConstraintId(gate, first), first, next: id });
  return [
    colocation({ id: gateConstraintId(gate), resource: id, with: gate.address, score: "INFINITY" }),
    order(after(gate.address)),
    ...gate.after.map((member) => order({ ...after(member), isOptional: true })),
  ];
}

/**
 * `influence` is off by default, because the scheduler would count it once per group member and push running groups
 * away.
 */
function colocation(item: CibColocation): XmlElement {
  return element("rsc_colocation", {
    id: item.id,
    rsc: item.resource,
    "with-rsc": item.with,
    score: String(item.score),
    ...(item.role && { "rsc-role": item.role }),
    ...(item.withRole && { "with-rsc-role": item.withRole }),
    influence: String(item.hasInfluence === true),
  });
}

function alert({ id, path, meta, recipients }: CibAlert): XmlElement {
  return element("alert", { id, path }, [
    ...attributeSet("meta_attributes", `${id}-meta`, meta),
    ...recipients.map((recipient) => element("recipient", recipient)),
  ]);
}
