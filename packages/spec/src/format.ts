/** Writes an intent as a fleet file, in one canonical order: what `export` prints and the editor starts from. */

import { mapValues } from "@bulkhead/core/fleet";
import type { MscsPolicy } from "@bulkhead/core/mscs";
import type { Intent } from "@bulkhead/core/plan";
import { Document, isScalar, isSeq, visit } from "yaml";
import { fromMscs, pairIntent } from "./format-mscs.ts";
import { fromWlbs } from "./format-wlbs.ts";
import { slipAround } from "./lookalike-characters.ts";

export function formatFleet(intent: Intent): string {
  return written({
    version: 1,
    wlbs: mapValues(intent.wlbs, fromWlbs),
    mscs: mapValues(intent.mscs, fromMscs),
  });
}

/** The part of one pair, for somebody who adopts it or keeps what was changed by hand. */
export function formatPair(policy: MscsPolicy): string {
  return written({ mscs: { [policy.cluster]: fromMscs(pairIntent(policy)) } });
}

function written(file: object): string {
  const document = new Document(file, { aliasDuplicateObjects: false });
  visit(document, {
    Pair(_key, { key, value }) {
      if (isScalar(key) && key.value === "ports" && isSeq(value)) value.flow = true;
    },
    Scalar(_key, scalar) {
      // Without quotes it would be taken for a slip when it is read again.
      if (typeof scalar.value === "string" && slipAround(scalar.value) !== null) scalar.type = "QUOTE_DOUBLE";
    },
  });
  return document.toString({ lineWidth: 110 });
}
