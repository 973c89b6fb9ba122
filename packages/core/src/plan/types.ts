/**
 * Intent (what the fleet file says), inventory (what the agents report) and the plan that is made of both.
 * A plan is specific enough that carrying it out decides nothing.
 */
import type { IntentOf, ObjectRef, Refusal, Service, Wall, WitnessPolicy } from "../fleet/index.ts";
import type { MscsPolicy, pairFields } from "../mscs/index.ts";
import type { clusterFields, hostFields, ruleFields, WlbsPolicy } from "../wlbs/index.ts";
import type { AddressesInForce } from "./own-addresses.ts";

/** The parsed fleet file with its defaults filled in. Keys are names. */
export interface Intent {
  wlbs: Record<string, WlbsIntent>;
  mscs: Record<string, MscsIntent>;
}

export interface WlbsIntent extends IntentOf<typeof clusterFields> {}
export interface HostIntent extends IntentOf<typeof hostFields> {}
export interface RuleIntent extends IntentOf<typeof ruleFields> {}
export interface MscsIntent extends IntentOf<typeof pairFields> {}

/** One enrolled node, as last reported. `machineId` tells machines apart, not the name (R2). */
export interface InventoryNode {
  name: string;
  machineId: string;
  /**
   * Canonical addresses without prefix, all interfaces; 127.0.0.0/8 and ::1 are left out.
   * `isDynamic`: has a lifetime, because DHCP or a router gave it (R16); absent = the agent cannot tell.
   */
  addresses: { interface: string; address: string; prefixLength: number; isDynamic?: boolean }[];
  /** Names of all network cards but lo, with or without an address; absent = an agent that does not tell. */
  cards?: string[];
  /** Engine daemons seen enabled or running on the machine, whoever started them (R3). */
  servicesSeen: Service[];
  /** Addresses that the configuration of the node's engine lets move, whoever wrote it; absent = nobody tells. */
  floating?: string[];
  agentVersion: string;
  /** See `agent-features.ts`; absent = an agent of version 0.1.0, which knows nothing of it. */
  understands?: string[];
  online: boolean;
  /** It runs a policy that the controller has not given, or does not remember; absent = no. */
  isStray?: boolean;
}

export interface Inventory {
  nodes: InventoryNode[];
  /** WLBS clusters that converge at this moment (R32); absent = nobody has looked, and R32 is not asked. */
  converging?: string[];
  /** The value that each cluster gets for the name of a secret, by its ID. Never the value itself. Absent = none. */
  secrets?: { cluster: string; id: string }[];
  /** What the plan in force made of addresses; absent = there is no plan. The planner adds it. */
  inForce?: AddressesInForce;
}

/** What one node is to be. `none` releases a node from its service. */
export type NodePolicy =
  | { service: "wlbs"; wlbs: WlbsPolicy; wall: Wall }
  | { service: "mscs"; mscs: MscsPolicy; wall: Wall }
  | { service: "witness"; witness: WitnessPolicy; wall: Wall }
  | { service: "none"; wall: Wall };

export interface NodeChange {
  node: string;
  before: NodePolicy["service"] | null;
  after: NodePolicy["service"];
  /** Plain sentences: what changes on this node. */
  lines: string[];
}

/** Something that clients use today and that a plan takes away. */
export interface Ending {
  object: ObjectRef;
  /** As a question names it: "pair data". */
  what: string;
  /** The whole sentence, with what becomes of those who use it; without a full stop. */
  text: string;
}

export interface Plan {
  /** SHA-256 (hex) of the canonical JSON of everything below except itself; made by the shell, which has crypto. */
  parent: string | null;
  intent: Intent;
  /** By node name. Only what carrying out needs. */
  policies: Record<string, NodePolicy>;
  changes: NodeChange[];
}

/** `refusals` with severity error block: then `plan` is null. */
export interface PlanReport {
  refusals: Refusal[];
  plan: Plan | null;
  /** To be said before everything else. Absent in reports of earlier versions. */
  endings?: Ending[];
  /** The clusters and pairs that the plan is limited to; absent = the whole fleet. */
  only?: readonly string[];
  /** One line for people: "3 nodes change, 2 stay", or why it is refused. */
  summary: string;
}
