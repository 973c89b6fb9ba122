/** This host's identity, its policies, and the state that the admin has requested. */
import type { ClusterHost, WlbsPolicy } from "../types.ts";
import type { DesiredState } from "./events.ts";

export interface Identity {
  /** Identifies this run of the agent. */
  incarnation: number;
  node: string;
  /** Our entry in the newest policy, or null if it does not list us. */
  me: ClusterHost | null;
}

/** A policy and its digests. */
export interface StoredPolicy {
  policy: WlbsPolicy;
  digest: string;
  /** See `slotsDigest`. */
  slots: string;
}

export interface Policies {
  /** The newest policy received, and the one that the current epoch uses. */
  newest: StoredPolicy | null;
  active: StoredPolicy | null;
  /** Earlier policies that an epoch in progress may still use, newest first. See `policyFor`. */
  earlier: StoredPolicy[];
  /** When each cluster MAC that an earlier policy had went out of use. Direct mode has null. */
  formerMacs: ReadonlyMap<string | null, number>;
}

/** The number of open connections at one point during a drain. */
export interface OpenSample {
  /** Monotonic time in milliseconds. */
  at: number;
  open: number;
}

export interface Intent {
  /** The requested state of the host, and of each rule that is not enabled on it. */
  run: DesiredState["run"];
  ruleStates: DesiredState["rules"];
  /** Set while `run` is "draining". A null `deadline` waits for the last connection. */
  drain: { since: number; deadline: number | null; samples: OpenSample[] } | null;
  /** Why the host is stopped, for the cause text. */
  stopReason: string;
  /** See the fields of `DataPlane` with these names. */
  isQuiet: boolean;
  announcement: number;
}

export function initialPolicies(): Policies {
  return { newest: null, active: null, earlier: [], formerMacs: new Map() };
}

export function initialIntent(): Intent {
  return {
    run: "stopped",
    ruleStates: {},
    drain: null,
    stopReason: "no policy has been received yet",
    isQuiet: false,
    announcement: 0,
  };
}
