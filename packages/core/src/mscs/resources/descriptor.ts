/**
 * A resource type of an MSCS group, described once: its fields, what it needs, which agent of the engine runs it, and its words. Fleet file,
 * wire format, forms, checks, the engine's configuration and docs/fields.md are made of it.
 */
import type { Distribution, Field, PackageNames, ValuesOf } from "../../fleet/index.ts";

/** A dependency that a type must have: one of these types, in the same group. */
export interface RequiredDependency {
  anyOf: readonly string[];
  why: string;
}

/** What a resource with these fields has in a policy. Nothing is known of an arbitrary list of fields. */
export type Settings<Fields extends readonly Field[]> = readonly Field[] extends Fields
  ? object
  : ValuesOf<Fields>;

export type Parameters = Record<string, string>;

/** What an agent is told besides the fields, and what is read back from it. */
interface AgentPlace {
  group: string;
  resource: string;
  /** The address that a resource of the group has; null = it has none. */
  addressOf(resource: string): string | null;
  resourceWith(address: string): string | null;
}

/** An OCF agent: which parameter carries which field. Fields that are empty or null are left out. */
export interface AgentForm<Values> {
  /** `heartbeat`: the stock ones of resource-agents. `bulkhead`: ours (agents/mscs/ocf). */
  provider: "heartbeat" | "bulkhead";
  type: string;
  /** Parameter by field. */
  parameters: Readonly<
    Partial<Record<[keyof Values] extends [never] ? string : keyof Values & string, string>>
  >;
  /**
   * Parameters in the order of former versions, where that is another: the engine's configuration is known by a digest that counts the
   * order, and two agents of different versions would go on writing it.
   */
  order?: readonly string[];
  /** What is no field as it stands. */
  write?(values: Values, place: AgentPlace): Parameters;
  read?(given: Readonly<Parameters>, place: AgentPlace): Partial<Values>;
}

export interface Descriptor<Name extends string, Fields extends readonly Field[]> {
  type: Name;
  /** For every type that came after version 0.1.0: its agents refuse a policy with one that they do not know. */
  later?: true;
  /** The type's name in Cluster Administrator, or ours where it had none. */
  title: string;
  help: string;
  fields: Fields;
  requires: readonly RequiredDependency[];
  /** Two nodes that use it at once destroy data: needs fencing and a witness. */
  holdsSharedDisk: boolean;
  /** Seconds; MSCS's own defaults are PendingTimeout 180, LooksAlive 5, IsAlive 60. */
  defaults: { pendingTimeoutS: number; looksAliveS: number; isAliveS: number | null };
  /** OCF_CHECK_LEVEL of the thorough check (IsAlive); null = the cheap check is already thorough, or there is no other. */
  isAliveLevel: number | null;
  /** Seconds that one check may take; what the agents' metadata advises. */
  monitorTimeoutS: number;
  /** Null: the resource itself names its agent. */
  agent: AgentForm<Settings<Fields>> | null;
  /** What runs it in a pair that somebody else set up; absent = the same agent. */
  stockAgent?: AgentForm<Settings<Fields>>;
  /** What runs it if the field `flag` is set. */
  optionalAgent?: AgentForm<Settings<Fields>> & { flag: string };
  /** For the reference, and for the tests that go through all types. */
  example: NoInfer<Settings<Fields>>;
  /** The value that tells it from others of its type. */
  summary(values: Settings<Fields>): string;
  /** What must be installed on both nodes. */
  program?(values: Settings<Fields>): { program: string; packages: PackageNames } | null;
  /** Units of the distribution that would run the same beside the pair. */
  rivalUnits?(values: Settings<Fields>, units: Distribution["units"]): readonly string[];
}

/** Lets the compiler know the fields by their names and values. */
export function describe<const Name extends string, const Fields extends readonly Field[]>(
  descriptor: Descriptor<Name, Fields>,
): Descriptor<Name, Fields> {
  return descriptor;
}

export const needsDisk: RequiredDependency = {
  anyOf: ["filesystem", "ocf"],
  why: "What it serves must be on a disk that moves with the group.",
};
export const needsAddress: RequiredDependency = {
  anyOf: ["ipAddress", "networkName"],
  why: "Its clients need an address that moves with the group.",
};
