/**
 * The machine's two doors: what the shell tells it (events) and what it wants done (effects).
 *
 * Rules for the shell:
 * - `now` is milliseconds on a clock that never goes back: `performance.timeOrigin + performance.now()`.
 * - Kernel effects (install, remove, renewLease) are carried out in the order given, one after another; each `install`
 *   and each `remove` is answered with one `installed` event that carries its generation. Messages need not wait for
 *   the kernel: they claim only what it has confirmed.
 * - Kernel lease: at the moment the command is given to the kernel its time-out is `leaseUntil - now`, or none at all
 *   (lease absent) when that is not positive. Never longer: peers take over when it must have run out.
 */
import type { Link } from "../engine.ts";
import type { HostVerb, RuleVerb } from "../orders.ts";
import type { BeatWord, DataPlane, RuleHealth, WlbsPolicy } from "../types.ts";
import type { WlbsMessage } from "./messages.ts";
import type { Voters } from "./votes.ts";

/** `vip:port`, `all:port` or `all` of the command line: the whole rule that contains the port. Null = any. */
export interface RuleTarget {
  vip: string | null;
  port: number | null;
}

/** WMI status codes as words (docs/run-a-cluster.md, "Answers"); `bad-params` = this node has no usable policy, or the target is malformed. */
export type WlbsCode =
  | "ok"
  | "already"
  | "drain-stop"
  | "bad-params"
  | "not-found"
  | "stopped"
  | "draining"
  | "suspended";

/** What a host must know again after a restart of its agent: what the admin wants, and whose votes count. */
export interface Wanted {
  run: "started" | "stopped" | "draining" | "suspended";
  /** Rules that are not enabled, by name. */
  rules: Record<string, "disabled" | "draining">;
  /** Partition policy `majority`: those of whom a majority was needed last. Absent = nobody. */
  voters?: readonly Voters[];
}

/** A message, and when it was read from the network: at the moment of the event, or before if it was kept (`machine/rest.ts`). */
export interface Heard {
  message: WlbsMessage;
  heardAt: number;
}

/** A host whose beats reach this host's network card, but not its agent. */
export interface UnheardHost {
  /** Its dedicated IP. */
  address: string;
  word: BeatWord | null;
}

/** A host whose beats to the group do not arrive; they come only because this host asks for copies. */
export interface BlockedHost {
  /** Its dedicated IP. */
  address: string;
  /** They reach this host's network card: its own firewall drops them, and not the network. */
  isAtCard: boolean;
}

/** The open connections of one port rule on this host. */
export interface RuleConnections {
  name: string;
  open: number;
  /** Ascending, each once. */
  buckets: number[];
  /** Rules that keep sessions: the connections in buckets that this host does not own, each with an ID of its own. Absent = none. */
  moved?: { client: string; bucket: number; id: string }[];
}

export type WlbsEvent =
  /** `resume`: what was wanted before a restart; null = take the policy's initial state. Heeded with the first policy only. */
  | { kind: "policy"; now: number; policy: WlbsPolicy; node: string; resume: Wanted | null }
  /** Authenticated messages only, in the order in which they came; one after the other, as if each came by itself. */
  | { kind: "messages"; now: number; messages: readonly Heard[] }
  /** `deadlineMs` with drainstop: then the remaining connections are cut; null = wait for the last one. */
  | { kind: "command"; now: number; verb: HostVerb; deadlineMs: number | null; id: string }
  | { kind: "ruleCommand"; now: number; verb: RuleVerb; target: RuleTarget; id: string }
  /** Answer to `install` and `remove`; `error` null = the kernel has it. */
  | { kind: "installed"; now: number; generation: number; error: string | null }
  /**
   * Connections to the VIPs on this host, half-open ones included: all of them, and of every rule their number and the buckets
   * they fall into (each once). See `sortConnections`.
   */
  | {
      kind: "connections";
      now: number;
      open: number;
      rules: RuleConnections[];
    }
  /** The connections could not be counted, so the last count no longer holds. */
  | { kind: "countFailed"; now: number }
  /** A probe has changed its verdict; `text` = its last word, `unasked` = why it cannot be made at present. */
  | {
      kind: "health";
      now: number;
      rule: string;
      health: RuleHealth;
      text: string | null;
      unasked?: string | null;
    }
  /** Extended affinity: the clients that the kernel remembers, per rule; told every second, and on `readSticky`. */
  | { kind: "sticky"; now: number; rules: { name: string; clients: string[] }[] }
  | ({ kind: "link"; now: number } & Link)
  /** What the engine saw on the wire; see `Observation`. */
  | { kind: "seen"; now: number; probesHeardFrom: string[] | null; claims: { vip: string; mac: string }[] }
  /** Beats dropped before they came here, since the agent started; `last` = where the latest of each reason came from. */
  | { kind: "rejected"; now: number; counts: Record<string, number>; last: Record<string, string> }
  | { kind: "blocked"; now: number; from: BlockedHost[] }
  /** Hosts that send, but are not heard at all; told while nobody is heard, and empty when that is over. */
  | { kind: "unheard"; now: number; from: UnheardHost[] }
  | { kind: "wake"; now: number };

/** Effects that need the agent's main thread. */
export type WlbsRequest = Extract<WlbsEffect, { kind: "countNow" | "probeNow" }>;

export type WlbsEffect =
  /** `plane.leaseMs` is `leaseUntil` minus the event's now; recompute it when the command really runs. */
  | { kind: "install"; plane: DataPlane; leaseUntil: number }
  /** Take the plane and the VIPs away; connections are cut (`wlbs stop`). */
  | { kind: "remove"; generation: number }
  | { kind: "renewLease"; leaseUntil: number }
  | { kind: "send"; message: WlbsMessage }
  /** Say this in the clear, beside the beat. */
  | { kind: "say"; word: BeatWord }
  /** Tell the sticky clients (`sticky`) at once: others wait for them. */
  | { kind: "readSticky" }
  /** Count the connections (`connections`) at once: a handover waits for them. */
  | { kind: "countNow" }
  /** Run the probes of these rules at once, and take their first outcome as the verdict (`health`). */
  | { kind: "probeNow"; rules: string[] }
  /** Keep this over a restart. */
  | { kind: "remember"; wanted: Wanted }
  | { kind: "commandDone"; id: string; code: WlbsCode; message: string }
  | { kind: "log"; level: "info" | "warn" | "error"; message: string };
