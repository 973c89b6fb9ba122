/** The agent's observations: probe results, the cluster interface, other machines on the segment, and missing heartbeats. */
import type { Link } from "../data-plane-backend.ts";
import { type RejectedBeats, type RuleHealth, type RuleView } from "../types.ts";
import type { BlockedHost, Reception, UnheardHost } from "./events.ts";

export interface ProbeResult {
  health: RuleHealth;
  text: string | null;
  unasked: string | null;
  isOnTrial: boolean;
  isOverdue?: true | undefined;
  failure?: RuleView["failure"];
}

/** A rule whose probe has lately cost this host its clients. */
export interface Relapses {
  /** Its failures in a row, each soon after a recovery. */
  count: number;
  /** When the host last returned to service. */
  returnedAt: number;
  /** The probe passes again, but `Observations.health` gets this result only at `until`. */
  held: { result: ProbeResult; until: number } | null;
}

export interface Observations {
  /** This host's probe results, by rule. */
  health: Map<string, ProbeResult>;
  relapses: ReadonlyMap<string, Relapses>;
  /** The rules that take no clients here until their probe has a result, and whether that probe has been requested. */
  unproven: ReadonlyMap<string, "due" | "asked">;
  link: (Link & { since: number }) | null;
  reception: Reception;
  claims: { vip: string; mac: string }[];
  /** When a host was last heard while a claim from its MAC was listed, by that MAC. */
  claimantsHeardAt: ReadonlyMap<string, number>;
  probesHeardFrom: string[] | null;
  /** The hosts that are heard only through the copies that this host requests. */
  blockedFrom: readonly BlockedHost[];
  /** The hosts whose heartbeats reach only the NIC, as last reported. */
  unheard: readonly UnheardHost[];
  /** Rejected heartbeats: the counts since startup, the latest sources, and recent snapshots of the counts. */
  rejected: {
    counts: RejectedBeats;
    last: Record<string, string>;
    before: { at: number; counts: RejectedBeats }[];
  };
}

export function initialObservations(): Observations {
  return {
    health: new Map(),
    relapses: new Map(),
    unproven: new Map(),
    link: null,
    reception: "good",
    claims: [],
    claimantsHeardAt: new Map(),
    probesHeardFrom: null,
    blockedFrom: [],
    unheard: [],
    rejected: { counts: {}, last: {}, before: [] },
  };
}
