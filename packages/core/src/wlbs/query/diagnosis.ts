/** What diagnoses are made from, and what they look like. */
import type { Link } from "../engine.ts";
import type { BlockedHost } from "../state/events.ts";
import type { EpochClash } from "../state/journal.ts";
import type { Finding, WlbsPolicy } from "../types.ts";

/** Another host as this one hears it. */
export interface HeardHost {
  hostId: number;
  node: string;
  hearsMe: boolean;
  policyDigest: string;
  ruleCount: number;
  isMember: boolean;
  hasJustJoined?: boolean;
  /** Which hosts it hears. */
  hears: number[];
  /** A second life under this host ID is heard as well, or it is our own ID. */
  sharesIdWith: string | null;
}

interface Rejected {
  reason: string;
  count: number;
  from: string;
  /** The host of this cluster that has the address; absent = a stranger. `isPassing`: it began seconds ago, and may be over at once. */
  host?: { node: string; isPassing: boolean };
}

/** What a host knows, as plain data. `query/evidence.ts` gathers it. */
export interface Evidence {
  now: number;
  node: string;
  hostId: number;
  policy: WlbsPolicy;
  policyDigest: string;
  /** Has been started, and for how long it has listened since. */
  listenedMs: number | null;
  detectMs: number;
  heard: HeardHost[];
  /** Beats dropped unread, by reason, with where the latest came from; only those of the last minute. */
  rejected: Rejected[];
  link: Link | null;
  kernelFault: string | null;
  /** `host`: the host of this cluster whose MAC it is; null = another machine. */
  claims: { vip: string; mac: string; host: string | null }[];
  /** Rules whose probe fails on every host that takes part; `text` = its last word here. */
  failingEverywhere: { rule: string; whenAllFail: "serve" | "stop"; text: string | null }[];
  /** Rules whose probe cannot be made here, and why. */
  unasked: { rule: string; why: string }[];
  /** Dedicated IPs; null = cannot be told. */
  probesHeardFrom: string[] | null;
  /** Hosts whose beats to the group are dropped on their way here. */
  blockedFrom: readonly BlockedHost[];
  /** Host IDs of those whose beats reach the network card, while nobody is heard. */
  deafTo: number[];
  clashes: EpochClash[];
  /** Hosts that are missing for a majority, or null. */
  majorityMissing: string[] | null;
}

/** A finding before it is known since when it has been so. */
export type Diagnosis = Omit<Finding, "since">;

/** Looks for one kind of trouble. */
export type Examine = (evidence: Evidence) => Diagnosis[];

interface Words {
  text: string;
  cure: string;
  evidence?: string[];
}

export function error(kind: string, { text, cure, evidence = [] }: Words): Diagnosis {
  return { kind, severity: "error", text, cure, evidence };
}

export function warning(kind: string, { text, cure, evidence = [] }: Words): Diagnosis {
  return { kind, severity: "warn", text, cure, evidence };
}

export function nodeOf({ policy }: Evidence, hostId: number): string {
  return policy.hosts.find((host) => host.hostId === hostId)?.node ?? `host ${hostId}`;
}

export function interfaceOf({ policy, hostId, link }: Evidence): string {
  return (
    link?.name ?? policy.hosts.find((host) => host.hostId === hostId)?.interface ?? "the cluster interface"
  );
}
