/**
 * The part of a Pacemaker configuration (CIB) that Bulkhead manages, as plain data. `packages/pacemaker`
 * converts it to XML. Properties, agents and parameters use Pacemaker's names.
 */
import type { MscsPolicy } from "../types.ts";

export interface CibModel {
  /** `crm_config`: cluster properties. */
  properties: Record<string, string>;
  /** `rsc_defaults`. */
  resourceDefaults: Record<string, string>;
  /** Fence devices. Each fences one node of the pair. */
  fencing: CibPrimitive[];
  /** `fencing-topology`. Absent if each node has a single device. */
  fenceLevels?: CibFenceLevel[];
  groups: CibGroup[];
  locations: CibLocation[];
  /** Ordering constraints for groups whose members do not start in a single sequence. */
  orders: CibOrder[];
  /** Anti-affinity constraints between groups. */
  colocations: CibColocation[];
  /** Scripts that Pacemaker runs when an event occurs. */
  alerts: CibAlert[];
  /** This and `failureBans` are absent before revision 2. */
  gates?: CibGate[];
  failureBans?: CibFailureBan[];
  /** This and `rules` are absent while they are empty, because the digest must not change. */
  clones?: CibClone[];
  rules?: CibRule[];
  /** Existing resources and constraints are changed only where they differ from the model. */
  keepsSettings?: true;
}

/** A resource with an instance on each node. With the meta attribute `promotable`, one of them is the primary. */
export interface CibClone {
  id: string;
  /** The group that lists the resource, or null for a gateway check. */
  group: string | null;
  meta: Record<string, string>;
  /** As for a group. */
  startsOffline: boolean;
  primitive: CibPrimitive;
}

export type CibScore = number | "INFINITY" | "-INFINITY";

/** A location constraint for the nodes that meet all (`and`) or any (`or`) of the conditions. */
export interface CibRule {
  id: string;
  resource: string;
  role?: "Promoted";
  score: CibScore;
  match: "and" | "or";
  conditions: CibCondition[];
}

/** A test of a node attribute, or of the time of day. */
export type CibCondition =
  | { attribute: string; operation: "defined" | "not_defined" | "eq" | "lt" | "gt"; value?: string | number }
  | { hours: string };

/** `device` fences `target` if the devices with a lower `index` have failed. */
export interface CibFenceLevel {
  id: string;
  target: string;
  index: number;
  device: string;
}

/** Bans a resource from each node where one of these fail counts has reached `from`. */
export interface CibFailureBan {
  id: string;
  resource: string;
  attributes: string[];
  from: number;
}

/**
 * A resource outside the group that runs wherever `address` does. It starts after `address` and after those
 * members in `after` that are starting too, and stops before them. All are CIB IDs.
 */
export interface CibGate {
  primitive: CibPrimitive;
  address: string;
  after: string[];
}

/** The ID of a gate's constraint: its colocation, or its ordering after `member`. */
export function gateConstraintId({ primitive }: CibGate, member?: string): string {
  return member === undefined ? `${primitive.id}.with` : `${primitive.id}.after.${member}`;
}

export interface CibPrimitive {
  id: string;
  /** `provider` is null for fence agents and systemd units. */
  agent: { class: "ocf" | "stonith" | "systemd" | "lsb" | "service"; provider: string | null; type: string };
  attributes: Record<string, string>;
  meta: Record<string, string>;
  operations: CibOperation[];
}

export interface CibOperation {
  /** `asyncmon` is a failure reported externally (`crm_resource --fail`). Pacemaker never runs it. */
  name: "start" | "stop" | "monitor" | "asyncmon" | "promote" | "demote" | "notify";
  /** The role that a monitor of a promotable clone checks. */
  role?: "Promoted" | "Unpromoted";
  /** 0 for everything except monitors. May have a fraction. */
  intervalS: number;
  timeoutS: number;
  /** OCF_CHECK_LEVEL of a thorough monitor; absent = 0. */
  checkLevel?: number;
  /** A running monitor keeps the meta attributes that it was scheduled with. Changing this schedules it again. */
  scheduledFor?: string;
  /**
   * `block`: do not recover from a failure. `ignore`: only record it. `stop`: stop it and start it nowhere.
   * `demote`: demote it without a restart. By default, Pacemaker recovers the resource, and fences the node after a failed stop.
   */
  onFail?: "block" | "ignore" | "stop" | "demote";
  /** Delay before a start, in milliseconds. Defaults to 0. */
  startDelayMs?: number;
  /** Passed to the resource agent as OCF_RESKEY_CRM_meta_NAME. */
  meta?: Record<string, string>;
}

export interface CibGroup {
  id: string;
  meta: Record<string, string>;
  /**
   * Hours of the day, as date specifications, during which the group may fail back to its preferred owner.
   */
  failbackHours: string[];
  /** The group is created offline (priority `noAutoStart`). After that, commands control its state. */
  startsOffline: boolean;
  /**
   * In start order. If the meta attribute `ordered` is false, only the model's ordering constraints apply.
   */
  members: CibPrimitive[];
}

export interface CibLocation {
  id: string;
  resource: string;
  node: string;
  score: number | "-INFINITY";
  /** The score applies to the primary of a promotable clone, not to its instances. */
  role?: "Promoted";
}

/** `next` starts after `first` and stops before it. Both are CIB IDs. */
export interface CibOrder {
  id: string;
  first: string;
  next: string;
  /** Both default to `start`. */
  firstAction?: "start" | "promote";
  nextAction?: "start" | "promote";
  /** Applies only if both actions are in the same transition. */
  isOptional?: true;
  /** `next` keeps running when `first` stops. */
  isOneWay?: true;
}

/** With a negative score, `resource` avoids the node that runs `with` if possible. */
export interface CibColocation {
  id: string;
  resource: string;
  with: string;
  score: CibScore;
  role?: "Promoted";
  withRole?: "Promoted";
  /** The preferences and bans of `resource` count when `with` is placed. */
  hasInfluence?: boolean;
}

export interface CibAlert {
  id: string;
  /** Path of the alert script. */
  path: string;
  meta: Record<string, string>;
  /** The script is called once for each recipient. */
  recipients: { id: string; value: string }[];
}

/**
 * The CIB ID of a resource. IDs are global in a CIB, while names are unique only within a group and contain
 * no dots. An adopted pair keeps its existing IDs as names, because changing an ID would restart the
 * resource.
 */
export function resourceId(group: string, resource: string, engine: MscsPolicy["engine"] = "made"): string {
  return engine === "adopted" ? resource : `${group}.${resource}`;
}

/** The ID of the clone around a primitive, unless the resource sets `cloneId`. */
export const cloneId = (primitive: string): string => `${primitive}.clone`;

/** The meta attribute of a clone that names its group, so that the CIB alone shows what belongs together. */
export const cloneGroupMeta = "bulkhead-group";

/** The node attribute in which a resource agent says how suitable its instance is as the primary. */
export const promotionScoreAttribute = (primitive: string): string => `master-${primitive}`;

/** The primitive that pings a group's gateways. */
export const gatewayCheckId = (group: string): string => `${group}.gateways.ping`;

/** The node attribute with the number of the group's gateways that the node reaches. */
export const gatewayAttribute = (group: string): string => `bulkhead-gateways-${group}`;

/** The primitives of a group, with its clones first, or of all groups and gateway checks. */
export function primitivesOf({ groups, clones = [] }: CibModel, group?: string): CibPrimitive[] {
  const isWanted = (name: string | null) => group === undefined || name === group;
  return [
    ...clones.filter((clone) => isWanted(clone.group)).map(({ primitive }) => primitive),
    ...groups.filter(({ id }) => isWanted(id)).flatMap(({ members }) => members),
  ];
}

/** The resource's name within its group. IDs that Bulkhead did not generate are returned unchanged. */
export function resourceNameOf(group: string, id: string): string {
  return id.startsWith(`${group}.`) ? id.slice(group.length + 1) : id;
}
