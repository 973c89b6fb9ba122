/**
 * The messages between the hosts of a WLBS cluster, as plain data; `packages/protocol` signs and encodes them. A heartbeat is sent once
 * per period and on every phase change. An epoch's distribution is sent as one layout plus its table parts, and is repeated until
 * every member has it. Draining buckets (direct mode) and exceptions (extended affinity) are sent on change and every second.
 */
import type { ConvergenceCause } from "../types.ts";

/** Orders redistributions. A higher counter is newer; for equal counters, the lower coordinator ID is newer. */
export interface Epoch {
  counter: number;
  /** Host ID of the host that proposed it. */
  coordinator: number;
}

/** One incarnation of a host. A restarted agent is a new member with the same host ID. */
export interface MemberId {
  hostId: number;
  incarnation: number;
}

/** Acknowledges heartbeat number `seq`. The receiver may base its lease on that heartbeat, but on no later one. */
export interface Ack extends MemberId {
  seq: number;
}

/**
 * joining: owns nothing and is waiting to be admitted. member: is in an epoch. leaving: is stopped, has removed its plane, and is
 * announcing that. failed: its kernel rejected the plane, so it owns nothing and is retrying.
 */
export type Stage = "joining" | "member" | "leaving" | "failed";

/** The step that all members must perform. It only advances within an epoch; `stable` means that all members have applied it. */
export type EpochStep = "release" | "commit" | "stable";

/** A member's progress in its epoch: it has the tables, it owns only old ∩ new, or it owns its new buckets. */
export type Phase = "received" | "released" | "applied";

/**
 * Partition policy `majority`: the voters of the stable epoch that this one follows. A host that joins without any history learns
 * from it whose majority counts.
 */
export interface Electorate {
  /** Identifies the formation of the cluster, from 0 to 2^48-1. */
  lineage: number;
  epoch: Epoch;
  /** The host IDs of the view's members that have a vote, in ascending order. */
  voters: number[];
  /** The host IDs of the voters that are not in the view, in ascending order. */
  absent: number[];
}

/** A host's view of its current epoch. */
export interface EpochView {
  epoch: Epoch;
  /** Sorted by host ID. */
  members: MemberId[];
  /** The host that takes the traffic that matches no rule, or 0 if all hosts are draining. */
  defaultHost: number;
  /** 16 hex digits, see `distributionDigest`. */
  tableDigest: string;
  /** The digest of this epoch's policy; see `wlbsPolicyDigest`. */
  policyDigest: string;
  order: EpochStep;
  /** Why the epoch was proposed, and the ID of the host that caused it (0 if unknown). */
  cause: ConvergenceCause;
  initiator: number;
  /** Null for a newly formed cluster, and under partition policy `serve`. */
  electorate: Electorate | null;
}

/** The header of every message: the cluster, the sender's host ID and incarnation, and a sequence number. */
export interface Envelope extends MemberId {
  cluster: string;
  /** Incremented for every message from this incarnation. */
  seq: number;
}

export interface Heartbeat extends Envelope {
  kind: "beat";
  node: string;
  /** The cluster interface's MAC in lowercase, or null if unknown. */
  mac: string | null;
  stage: Stage;
  draining: boolean;
  /** Set during the failback delay. */
  waiting?: true;
  /** Whether this host's kernel owns no buckets, so that no peer has to wait for its lease to expire. */
  clear: boolean;
  /** Whether a plane is installed and confirmed. A new host is admitted only then, so that no peer waits for its kernel. */
  ready: boolean;
  /** False while the cluster interface has no link, although heartbeats may still arrive, or a bad one (`deniesLink`). */
  linkUp: boolean;
  /** The digest and rule count of this host's newest policy, which may differ from the active one. */
  policyDigest: string;
  ruleCount: number;
  /**
   * The rules that a command has disabled or drained on this host, or that are waiting for their first probe. Bit n is slot n of the
   * policy in `view`, or of the newest policy if there is no view.
   */
  closed: number;
  /** The rules whose probe fails on this host, in the same encoding. */
  failing: number;
  /**
   * The workers that may be running on this host, absent if there are none. Once the phase is `applied`, bit n is worker n of the policy in
   * `view`.
   */
  workers?: number;
  /** The version of this host's newest exceptions, or 0 if it never had any. A host needs them before it takes buckets. */
  exceptions: number;
  /** Null unless stage is member. */
  view: EpochView | null;
  phase: Phase | null;
  /** Hosts heard within the detection time, sorted by host ID. */
  acks: Ack[];
}

/** Maps each slot of the epoch's policy to a table. Tables are numbered in order of first use. */
export interface TableLayout extends Envelope {
  kind: "layout";
  epoch: Epoch;
  tableDigest: string;
  /** The table number for each slot, or null for a disabled rule. */
  slots: (number | null)[];
  /** For each table, the sole owner of all its buckets (0 for none), or null if the table is sent in parts. */
  uniform: (number | null)[];
}

export interface TablePart extends Envelope {
  kind: "table";
  epoch: Epoch;
  tableDigest: string;
  /** The table's number in the layout. */
  table: number;
  /** 0 .. BUCKET_COUNT / PART_BUCKETS - 1. */
  part: number;
  /** PART_BUCKETS host IDs. 0 marks an unowned bucket. */
  owners: Uint8Array;
}

/** A page of an announcement. The pages of a version replace those of the previous version. */
export interface Page {
  /** The `slotsDigest` of the rules that the slots refer to. */
  slotsDigest: string;
  /** Incremented on every change within an incarnation. Retransmissions keep the same version. */
  version: number;
  page: number;
  /** At least 1. */
  pages: number;
}

/** Direct mode: the buckets in which this host keeps connections although other hosts own them. One page per group of slots. */
export interface Drains extends Envelope, Page {
  kind: "drains";
  /** Bit n is slot n. */
  slots: number;
  /** One bit per bucket, lowest first. Empty if no buckets are draining. */
  bitmap: Uint8Array;
}

/** Extended affinity: this host's clients in buckets that it does not own. A slot may need several pages. */
export interface Exceptions extends Envelope, Page {
  kind: "exceptions";
  slot: number;
  /** Canonical addresses or, with network affinity, network addresses. */
  clients: string[];
}

/** The number of clients per page. 60 IPv6 addresses take 1,020 bytes. */
export const PAGE_CLIENTS = 60;

/** A page has either the buckets of a group of slots, or a part of the list. */
export interface HoldingsPage {
  /** The last epoch that the sender has entered. */
  epoch: Epoch;
  /** That epoch makes it the default host. */
  isDefault: boolean;
  /** The pages list all its connections outside the assigned buckets. */
  isListed: boolean;
  /** Bit n is slot n. */
  slots: number;
  /** Bitmaps, as in `Drains`. */
  assigned: Uint8Array;
  draining: Uint8Array;
  /** See `connectionKey`. */
  keys: number[];
}

/** Where this host may have connections until it enters another epoch. Its `slotsDigest` is that of the whole policy. */
export interface Holdings extends Envelope, Page, HoldingsPage {
  kind: "holdings";
}

/** The number of keys per page, which take 1,024 bytes. */
export const PAGE_KEYS = 256;

/** One of the cluster's shared facts. See `state/records.ts`. */
export interface SharedRecord {
  /** 16 hex digits. */
  key: string;
  /** Orders the versions. It is a time in epoch ms, unless that would not exceed the previous stamp. */
  stamp: number;
  /** An integer from 0 to 2^48-1. */
  value: number;
}

/** Each page can be used without the others. */
export interface Records extends Envelope, Pick<Page, "page" | "pages"> {
  kind: "records";
  records: SharedRecord[];
}

/** The number of records per page, which take 500 bytes. */
export const PAGE_RECORDS = 25;

/** A page of a host's open connections. It replaces the page with the same number, and can be used without the others. */
export interface ConnectionPage {
  page: number;
  /** Left encoded, because the heartbeat thread only stores them. See `writeConnections` in `packages/protocol`. */
  bytes: Uint8Array;
}

export interface ConnectionList extends Envelope, ConnectionPage {
  kind: "connection-list";
}

/** A host lists at most this many pages. */
export const CONNECTION_PAGES_MAX = 2048;

export type WlbsMessage =
  Heartbeat | TableLayout | TablePart | Drains | Exceptions | Holdings | Records | ConnectionList;
