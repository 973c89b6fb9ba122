/** Writes an intent as a fleet file, in one canonical order: what `export` prints and the editor starts from. */

import { writtenOf } from "@bulkhead/core/fleet";
import { type MscsPolicy, pairFields } from "@bulkhead/core/mscs";
import { fleetFields, type Intent, type MscsIntent } from "@bulkhead/core/plan";
import { Document, isScalar, isSeq, visit } from "yaml";
import { slipAround } from "./lookalike-characters.ts";

export function formatFleet(intent: Intent): string {
  return written({ version: 1, ...writtenOf(fleetFields, intent) });
}

/** The part of one pair, for an admin who adopts it or keeps what was changed by hand. */
export function formatPair(policy: MscsPolicy): string {
  return written({ mscs: { [policy.cluster]: writtenOf(pairFields, pairIntent(policy)) } });
}

/** What a fleet file would have to say for this policy. */
function pairIntent({ nodes, networks, witness, groups, ...same }: MscsPolicy): MscsIntent {
  return {
    ...same,
    nodes: nodes.map(({ node }) => node),
    networks: Object.fromEntries(networks.map(({ name, ...network }) => [name, network])),
    witness: witness?.node ?? null,
    groups: Object.fromEntries(groups.map(({ name, ...group }) => [name, group])),
  };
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
