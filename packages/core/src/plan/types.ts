/**
 * Types for the intent (the parsed fleet file), the inventory (the agents' reports) and the plan that is computed from both.
 * A plan is complete: applying it requires no further decisions.
 */
import type {
  IntentOf,
  ObjectRef,
  Refusal,
  Repository,
  Service,
  Wall,
  WitnessPolicy,
} from "../fleet/index.ts";
import type { MscsPolicy, pairFields } from "../mscs/index.ts";
import type {
  clusterFields,
  hostFields,
  KeepalivedFacts,
  ruleFields,
  WlbsPolicy,
  workerFields,
} from "../wlbs/index.ts";
import type { DeployedAddresses } from "./static-addresses.ts";

/** The parsed fleet file with its defaults filled in. Keys are names. */
export interface Intent {
  wlbs: Record<string, WlbsIntent>;
  mscs: Record<string, MscsIntent>;
}

export interface WlbsIntent extends IntentOf<typeof clusterFields> {}
export interface HostIntent extends IntentOf<typeof hostFields> {}
export interface RuleIntent extends IntentOf<typeof ruleFields> {}
export interface WorkerIntent extends IntentOf<typeof workerFields> {}
export interface MscsIntent extends IntentOf<typeof pairFields> {}

/** An enrolled node, as last reported. Machines are identified by `machineId`, not by name (R2). */
export interface InventoryNode {
  name: string;
  machineId: string;
  /**
   * Canonical addresses of all interfaces, except 127.0.0.0/8 and ::1.
   * `isDynamic` marks an address assigned by DHCP or a router (R16). It is absent if the agent does not report it.
   */
  addresses: { interface: string; address: string; prefixLength: number; isDynamic?: boolean }[];
  /** All network interfaces except lo, including those without an address. Absent for older agents. */
  cards?: string[];
  /** The services whose daemons are enabled or running on the machine, even if Bulkhead did not start them (R3). */
  servicesSeen: Service[];
  /** The floating addresses in the node's Pacemaker configuration, whether or not Bulkhead wrote it. Absent if not reported. */
  floating?: string[];
  keepalived?: KeepalivedFacts;
  agentVersion: string;
  /** Absent if the node has not connected since the controller started. */
  agentLevel?: number;
  online: boolean;
  /** The node runs a policy that this controller has no record of. */
  isStray?: boolean;
  /** Its certificate for the witness is due for renewal, which takes a new bundle. */
  needsCertificate?: boolean;
  /** It lacks the certificates of the replicated databases, which also takes one. */
  needsDatabaseTls?: boolean;
}

export interface Inventory {
  nodes: InventoryNode[];
  /** The WLBS clusters that are converging right now. If absent, R32 is not checked. */
  converging?: string[];
  /** The pairs with a fence device that has failed its last check. */
  brokenFencing?: string[];
  /** The ID of the secret version that each cluster uses. Never contains secret values. */
  secrets?: { cluster: string; id: string }[];
  /** The addresses in the deployed plan, added by the planner. Absent if nothing is deployed. */
  inForce?: DeployedAddresses;
}

/** One node's configuration. `none` releases a node from its service. */
export type NodePolicy =
  | { service: "wlbs"; wlbs: WlbsPolicy; wall: Wall; repositories?: never }
  | { service: "mscs"; mscs: MscsPolicy; wall: Wall; repositories?: Repository[] }
  | { service: "witness"; witness: WitnessPolicy; wall: Wall; repositories?: Repository[] }
  | { service: "none"; wall: Wall; repositories?: Repository[] };

export interface NodeChange {
  node: string;
  before: NodePolicy["service"] | null;
  after: NodePolicy["service"];
  /** The changes on this node, as sentences. They are part of the plan hash. */
  lines: string[];
}

/** A service or a protection that a plan ends. */
export interface Removal {
  object: ObjectRef;
  /** The cluster or pair that loses it. */
  cluster: string;
  /** Its name in a confirmation prompt, such as "pair data". */
  what: string;
  /** A sentence that includes the effect on clients, without a final period. */
  text: string;
}

export interface Plan {
  /** The hash (64 hex digits) of the previous plan. The caller computes hashes, since core has no cryptography. */
  parent: string | null;
  intent: Intent;
  /** By node name. Contains only what the nodes need. */
  policies: Record<string, NodePolicy>;
  changes: NodeChange[];
}

/** `plan` is null if any refusal has severity error. */
export interface PlanReport {
  refusals: Refusal[];
  plan: Plan | null;
  /** Shown before all other changes. Absent in reports from earlier versions. */
  endings?: Removal[];
  /** By node, the lines of its change without secrets, if they may have one. Absent in reports up to version 0.4. */
  maskedLines?: Record<string, string[]>;
  /** The clusters and pairs that the plan is limited to. Absent for the whole fleet. */
  only?: readonly string[];
  /** The ID of the earlier deployed plan whose settings this plan brings back. */
  revertsTo?: string;
  /** Set for an undo, which deploys no new value of a secret. */
  keepsSecrets?: boolean;
  /** A one-line summary, such as "3 nodes to change, 2 unchanged", or the reason for the refusal. */
  summary: string;
}
