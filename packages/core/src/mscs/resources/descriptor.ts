/**
 * The single definition of a resource type: its fields, requirements, resource agent and help text. The fleet
 * file schema, wire format, forms, checks, CIB and docs/reference/fields.md are derived from it.
 */
import type { Distribution, Field, PackageNames, ValuesOf } from "../../fleet/index.ts";
import type { CibOperation } from "../pacemaker/cib-model.ts";

/** On the group's owner, on both nodes, or on both with the owner's instance as the primary. */
export type Runs = "one" | "both" | "replicated";

/** A required dependency on a resource of one of these types, in the same group. */
export interface RequiredDependency {
  anyOf: readonly string[];
  why: string;
}

/** The policy values of a resource with these fields. For a non-literal field list, this is just `object`. */
export type Settings<Fields extends readonly Field[]> = readonly Field[] extends Fields
  ? object
  : ValuesOf<Fields>;

export type Parameters = Record<string, string>;

/** Context for writing and reading agent parameters that do not come directly from a field. */
interface AgentContext {
  group: string;
  resource: string;
  /** The address of a resource in the group, or null if it has none. */
  addressOf(resource: string): string | null;
  resourceWith(address: string): string | null;
}

/** Maps a type's fields to the parameters of an OCF agent. Empty and null fields are omitted. */
export interface AgentMapping<Values> {
  /** `heartbeat`: a stock agent from resource-agents. `linbit`: DRBD's. `bulkhead`: one of ours (agents/mscs/ocf). */
  provider: "heartbeat" | "linbit" | "bulkhead";
  type: string;
  /** Maps field names to parameter names. */
  parameters: Readonly<
    Partial<Record<[keyof Values] extends [never] ? string : keyof Values & string, string>>
  >;
  /**
   * The parameter order used by earlier versions, if it differs. The CIB digest depends on the order, so
   * agents of different versions would otherwise keep overwriting each other's configuration.
   */
  order?: readonly string[];
  /** Computes parameters that do not map directly to a field. */
  write?(values: Values, place: AgentContext): Parameters;
  read?(given: Readonly<Parameters>, place: AgentContext): Partial<Values>;
}

export interface Descriptor<Name extends string, Fields extends readonly Field[]> {
  type: Name;
  /** Set for a type that older agents reject. */
  minAgentLevel?: number;
  /** The type's name in Cluster Administrator, or our own name if it had none. */
  title: string;
  help: string;
  fields: Fields;
  requires: readonly RequiredDependency[];
  /** Using it on both nodes at once destroys data, so it requires fencing and a witness. */
  holdsSharedDisk: boolean;
  /** It keeps data on each node that two primaries would let diverge, so it requires fencing and a witness. */
  needsFencing?: true;
  /** Its resource agent holds new connections itself: from its demotion until it is promoted (decision 0017). */
  holdsClients?: true;
  /** Seconds; MSCS's own defaults are PendingTimeout 180, LooksAlive 5, IsAlive 60. */
  defaults: { pendingTimeoutS: number; looksAliveS: number; isAliveS: number | null };
  /** OCF_CHECK_LEVEL of the thorough check (IsAlive), or null if the type has only one check. */
  isAliveLevel: number | null;
  /** Timeout of one check in seconds, as recommended by the agent's metadata. */
  monitorTimeoutS: number;
  /** Every resource of the type runs this way, and has no field `runs`. */
  runs?: Exclude<Runs, "one">;
  /** The allowed values of the field `runs`. Without this or `runs`, the type runs on one node. */
  mayRun?: readonly Exclude<Runs, "one">[];
  /** Meta attributes that the resource agent needs on its clone, such as `notify`. */
  cloneMeta?: Parameters;
  /** Null if the resource specifies its own agent. */
  agent: AgentMapping<Settings<Fields>> | null;
  /** The agent to use in an adopted pair. Defaults to `agent`. */
  stockAgent?: AgentMapping<Settings<Fields>>;
  /** The agent to use if the field named by `flag` is set. */
  optionalAgent?: AgentMapping<Settings<Fields>> & { flag: string };
  /** Used in the reference and in tests that cover all types. */
  example: NoInfer<Settings<Fields>>;
  /** A short value that distinguishes the resource from others of its type. */
  summary(values: Settings<Fields>): string;
  /** Changes the usual operations. A replicated type has promote, demote and monitors for both roles. */
  operations?(usual: CibOperation[], values: Settings<Fields>): CibOperation[];
  /** The program that must be installed on both nodes. */
  program?(values: Settings<Fields>): { program: string; packages: PackageNames } | null;
  /** The distribution's systemd units that would run the same service outside the pair's control. */
  conflictingUnits?(values: Settings<Fields>, units: Distribution["units"]): readonly string[];
}

/** Identity function that preserves the literal types of the name and fields. */
export function defineResourceType<const Name extends string, const Fields extends readonly Field[]>(
  descriptor: Descriptor<Name, Fields>,
): Descriptor<Name, Fields> {
  return descriptor;
}

export const needsDisk: RequiredDependency = {
  anyOf: ["filesystem", "ocf"],
  why: "Its data must be on a disk that moves with the group.",
};
export const needsAddress: RequiredDependency = {
  anyOf: ["ipAddress", "networkName"],
  why: "Its clients need an address that moves with the group.",
};
