/** The input and output types of diagnoses. */
import type { Finding, FindingText } from "../../fixes/finding.ts";
import type { Link } from "../data-plane-backend.ts";
import type { BlockedHost } from "../state/events.ts";
import type { EpochConflict } from "../state/journal.ts";
import type { HostProblem, WlbsPolicy } from "../types.ts";

/** A peer that this host receives heartbeats from. */
export interface HeardHost {
  hostId: number;
  node: string;
  hearsMe: boolean;
  policyDigest: string;
  ruleCount: number;
  isMember: boolean;
  hasJustJoined?: boolean;
  /** The IDs of the hosts that it hears. */
  hears: number[];
  /** The other node that uses the same host ID, which may be this one. Null if there is none. */
  sharesIdWith: string | null;
}

export interface Rejected {
  reason: string;
  count: number;
  from: string;
  /** The cluster host with this address, if any. `isPassing` means that the rejections started seconds ago and may be transient. */
  host?: { node: string; isPassing: boolean };
}

/** A host's state as plain data, collected by `query/evidence.ts`. */
export interface Evidence {
  node: string;
  hostId: number;
  policy: WlbsPolicy;
  policyDigest: string;
  /** How long the host has been listening since it started. */
  listenedMs: number | null;
  detectMs: number;
  heard: HeardHost[];
  /** The heartbeats rejected in the last minute, by reason, with the source of the latest. */
  rejected: Rejected[];
  link: Link | null;
  kernelFault: string | null;
  /** `host` is the cluster host with this MAC, or null for any other machine. */
  claims: { vip: string; mac: string; host: string | null }[];
  /** The rules whose probe fails on every participating host. `text` is the last result on this host. */
  failingEverywhere: { rule: string; whenAllFail: "serve" | "stop"; text: string | null }[];
  /** The rules whose probe cannot run on this host, with the reason. */
  unasked: { rule: string; why: string }[];
  /** Dedicated IPs, or null if unknown. */
  probesHeardFrom: string[] | null;
  /** The hosts whose multicast heartbeats are dropped on the way to this host. */
  blockedFrom: readonly BlockedHost[];
  /** The IDs of the hosts whose heartbeats reach the NIC while the agent receives none. */
  deafTo: number[];
  clashes: EpochConflict[];
  /** The hosts whose absence prevents a majority, or null. */
  majorityMissing: string[] | null;
}

/** A problem without its start time. */
export type Diagnosis = Omit<HostProblem, "since">;

export type DiagnosisText = Omit<FindingText, "repair"> &
  Partial<Pick<Diagnosis, "evidence" | "peers" | "claim">>;

/** A host's finding, with the keys that the link and the API have for it. */
export function diagnosis(kind: string, severity: Finding["severity"], text: DiagnosisText): Diagnosis {
  const { message, fix, evidence = [], ...rest } = text;
  return { kind, severity, text: message, cure: fix, evidence, ...rest };
}
