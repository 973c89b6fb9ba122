/** What the agent has seen and told: probes, the cluster interface, other machines on the wire, beats that do not arrive. */
import type { Link } from "../engine.ts";
import type { RejectedBeats, RuleHealth } from "../types.ts";
import type { BlockedHost, UnheardHost } from "./events.ts";

export interface Seen {
  /** Probes of this host, by rule. */
  health: Map<string, { health: RuleHealth; text: string | null; unasked: string | null }>;
  /** Rules that take no clients here until their probe has a verdict, and whether the agent was asked for it. */
  unproven: ReadonlyMap<string, "due" | "asked">;
  link: (Link & { since: number }) | null;
  claims: { vip: string; mac: string }[];
  probesHeardFrom: string[] | null;
  /** Those who are heard only by copies that this host asks for. */
  blockedFrom: readonly BlockedHost[];
  /** Those who send and are not heard, as told last. */
  unheard: readonly UnheardHost[];
  /** Beats dropped unread: counts since the start, where the latest came from, and counts at the beginning of the last minutes. */
  rejected: {
    counts: RejectedBeats;
    last: Record<string, string>;
    before: { at: number; counts: RejectedBeats }[];
  };
}

export function nothingSeen(): Seen {
  return {
    health: new Map(),
    unproven: new Map(),
    link: null,
    claims: [],
    probesHeardFrom: null,
    blockedFrom: [],
    unheard: [],
    rejected: { counts: {}, last: {}, before: [] },
  };
}
