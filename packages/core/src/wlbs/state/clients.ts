/** Connections and sticky clients of this host, and what hosts announce of theirs. */
import type { Marks } from "../table/marks.ts";

/** Extended affinity of one rule: clients of this host with their buckets, oldest first. */
export type StickyClients = ReadonlyMap<string, number>;

export interface Clients {
  /** Open connections as last counted, null before the first count of this drain; and by rule, as last counted. */
  open: { at: number; count: number } | null;
  openByRule: Map<string, number>;
  /** Extended affinity: clients that the kernel remembers, by rule. */
  sticky: Map<string, StickyClients>;
  /** When the kernel told them last; minus infinity = never. */
  stickyAt: number;
  /** Under which rules they were sorted, see `slotsDigest`. */
  stickySlots: string;
  /** Until when `released` waits for the kernel's clients; null = it need not wait. */
  stickyWaitUntil: number | null;
  /** Clients that stay here although their bucket has moved, by rule. */
  sessions: ReadonlyMap<string, Sessions>;
  /** Rises with every change of these clients. */
  sessionsVersion: number;
  /** While `released` waits for a count of connections; null = it does not. */
  handover: Handover | null;
}

/** By client: the IDs of its connections that were open when its bucket left and still are. */
export type Sessions = ReadonlyMap<string, ReadonlySet<string>>;

interface Handover {
  /** By slot, from before buckets were released. */
  marks: readonly (Marks | null)[];
  until: number;
  /** Generation of the plane for which a count was asked; 0 = none yet. */
  askedFor: number;
}

/** Most clients of one rule that a host keeps in buckets of other hosts. */
export const EXCEPTIONS_MAX = 4096;

/** What a host has announced: the pages of the newest version as they come in, and the last version that was whole. */
export interface Announced<Content> {
  version: number;
  pages: (Content | null)[];
  whole: { slotsDigest: string; version: number; pages: Content[] } | null;
}

export interface DrainsPage {
  slots: number;
  bitmap: Uint8Array;
}

export interface ExceptionsPage {
  slot: number;
  clients: string[];
}

export interface Notices {
  /** What this host has announced last: texts to see changes by, and when. */
  announced: {
    at: number;
    drains: { version: number; slots: (Marks | null)[] };
    exceptions: { version: number; text: string; bySlot: string[][]; changedAt: number };
    /** See `Clients.sessionsVersion`. */
    sessionsVersion: number;
  };
  /** What others have announced, by `memberKey`. */
  drains: Map<string, Announced<DrainsPage>>;
  exceptions: Map<string, Announced<ExceptionsPage>>;
  /** Exceptions of others sorted into buckets, by `memberKey` and slot, as far as they are of our slots. */
  exceptionClients: Map<string, { version: number; slotsDigest: string; bySlot: Map<number, StickyClients> }>;
  /** Clients in our buckets that belong to other hosts, by slot; the version changes with them. */
  elsewhere: { bySlot: string[][]; text: string; version: number; at: number };
}

export function noClients(): Clients {
  return {
    open: null,
    openByRule: new Map(),
    sticky: new Map(),
    stickyAt: Number.NEGATIVE_INFINITY,
    stickySlots: "",
    stickyWaitUntil: null,
    sessions: new Map(),
    sessionsVersion: 0,
    handover: null,
  };
}

export function noNotices(): Notices {
  return {
    announced: {
      at: 0,
      drains: { version: 0, slots: [] },
      exceptions: { version: 0, text: "", bySlot: [], changedAt: 0 },
      sessionsVersion: 0,
    },
    drains: new Map(),
    exceptions: new Map(),
    exceptionClients: new Map(),
    elsewhere: { bySlot: [], text: "", version: 0, at: 0 },
  };
}
