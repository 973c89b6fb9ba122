/** The description of a cluster that was set up outside Bulkhead. */
import type { CibModel, CibPrimitive } from "../pacemaker/cib-model.ts";
import type { MscsNetwork } from "../types.ts";

/** The facts that come from Corosync rather than from the CIB. */
export interface PairFacts {
  cluster: string;
  /** Sorted by node ID. */
  nodes: { name: string; nodeId: number; addresses: string[] }[];
  /** One network for each Corosync link whose subnet is known from this node's interfaces. */
  networks: MscsNetwork[];
  /** Address of the qnetd host. */
  witness: string | null;
  tokenMs: number;
  /** Pacemaker node name -> enrolled name. A node without an entry keeps its name. */
  enrolledAs?: Record<string, string>;
}

/** A CIB object that the model cannot represent. */
export interface UnsupportedObject {
  /** For example `bundle web`. */
  object: string;
  /** The reason, as a lowercase clause. */
  why: string;
}

export interface ParsedCib {
  model: CibModel;
  /** Resources that are not in any group or clone. */
  loose: CibPrimitive[];
  unread: UnsupportedObject[];
}

/** A primitive other than a fence device, as the admin wrote it. */
export interface ExistingResource {
  id: string;
  /** The top-level resource that it is or belongs to, for example `clone dlm-clone`. */
  top: string;
  /** The ID of its Pacemaker group. */
  group: string | null;
  /** Its settings that the model does not show, as noun phrases. */
  extras: string[];
}

/** The model has cloned groups split into single clones. The lists name the objects of the original. */
export interface ExistingCib extends ParsedCib {
  /** Every ID in use. */
  ids: string[];
  resources: ExistingResource[];
  /** For example `rsc_order web-after-db`. */
  constraints: string[];
  fenceLevels: string[];
  /** True if Pacemaker relies on SBD's watchdog to reset a lost node. */
  hasWatchdog: boolean;
}

/** The CIB after the first write. */
export interface WrittenCib extends Pick<ExistingCib, "model" | "constraints"> {
  /** The IDs that Bulkhead owns. */
  owned: string[];
  /** The schema that the write selects, or null if it stays the same. */
  newSchema: string | null;
}
