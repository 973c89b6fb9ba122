/** Reassembles the distribution of a newer epoch from pieces that arrive in any order. */

import { isNewer, sameEpoch } from "../membership/epoch.ts";
import type { Incoming } from "../state/membership.ts";
import type { EpochView, TableLayout, TablePart } from "../state/messages.ts";
import { type Draft, policyFor, type WlbsState } from "../state/state.ts";
import type { Distribution } from "../table/distribution.ts";
import { slotsOf } from "../table/slots.ts";
import { assemble, PART_BUCKETS, PARTS, partIndex } from "../table/wire.ts";

/** Two hosts can both act as coordinator and send at the same time. Any more than that is short-lived. */
const INCOMING_MAX = 4;
const TABLES_MAX = 32;

function isFor(incoming: Incoming, piece: { epoch: EpochView["epoch"]; tableDigest: string }): boolean {
  return sameEpoch(incoming.epoch, piece.epoch) && incoming.tableDigest === piece.tableDigest;
}

function isValidPiece(piece: TableLayout | TablePart): boolean {
  if (piece.kind === "layout") return piece.slots.length <= TABLES_MAX && piece.uniform.length <= TABLES_MAX;
  const isPlace = piece.part >= 0 && piece.part < PARTS && piece.table >= 0 && piece.table < TABLES_MAX;
  return isPlace && piece.owners.length === PART_BUCKETS;
}

/** Stores a piece of a distribution that is newer than ours. */
export function collectPiece(draft: Draft, piece: TableLayout | TablePart): void {
  const { s } = draft;
  const { tables } = s;
  if ((s.standing.view && !isNewer(piece.epoch, s.standing.view.epoch)) || !isValidPiece(piece)) return;
  const { epoch, tableDigest } = piece;
  const known = tables.incoming.find((incoming) => isFor(incoming, piece));
  const { layout, parts } = known ?? { layout: null, parts: new Map<number, Uint8Array>() };
  const next: Incoming =
    piece.kind === "layout"
      ? { epoch, tableDigest, layout: { slots: piece.slots, uniform: piece.uniform }, parts }
      : { epoch, tableDigest, layout, parts: new Map(parts).set(partIndex(piece), piece.owners) };
  const others = tables.incoming.filter((incoming) => !isFor(incoming, piece)).slice(1 - INCOMING_MAX);
  tables.incoming = [...others, next];
}

/** The reassembled distribution, if it is complete and matches the digest in `view`. */
export function collectedDistribution(s: WlbsState, view: EpochView): Distribution | null {
  const incoming = s.tables.incoming.find((other) => isFor(other, view));
  const policy = policyFor(s, view.policyDigest)?.policy;
  if (!incoming?.layout || !policy) return null;
  const whole = assemble(
    incoming.layout,
    incoming.parts,
    slotsOf(policy).map(({ name }) => name),
  );
  return whole?.digest === view.tableDigest ? whole : null;
}
