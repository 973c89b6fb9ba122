/** Renders a data plane's bucket tables as nftables sets. Pure. */
import { BUCKET_COUNT, MARK, type PlaneTable } from "@bulkhead/core/wlbs";
import type { RenderContext } from "./context.ts";

/** A summary of a bucket table, which determines the lookups that a rule needs. */
export interface TableShape {
  index: number;
  /** How many buckets are owned or draining. */
  kept: "all" | "some" | "none";
  draining: "all" | "some" | "none";
}

/** This type lets nft use the result of `jhash` as a key. A fixed size selects the kernel's fastest hash table. */
export const bucketSpec = `{ typeof symhash mod ${BUCKET_COUNT}; size ${BUCKET_COUNT}; }`;

/** Declares the sets that rules on this table look up. */
export function declareTable(context: RenderContext, index: number): TableShape {
  const table = tableAt(context, index);
  const kept = keptBuckets(context, index);
  const draining = bucketsWith(table, (mark) => mark === MARK.draining);
  const all = table.marks.length;
  const extent = (count: number): TableShape["kept"] =>
    count === 0 ? "none" : count === all ? "all" : "some";
  const shape = { index, kept: extent(kept.length), draining: extent(draining.length) };
  const elements = (buckets: number[]): string[] => buckets.map(String);
  if (shape.kept === "some") {
    context.netdev.set({ kind: "set", name: `kept${index}`, spec: bucketSpec, elements: elements(kept) });
  }
  if (shape.draining === "some") {
    context.netdev.set({
      kind: "set",
      name: `draining${index}`,
      spec: bucketSpec,
      elements: elements(draining),
    });
  }
  return shape;
}

/** The buckets that are owned or draining. */
export function keptBuckets(context: RenderContext, index: number): number[] {
  return bucketsWith(tableAt(context, index), (mark) => mark !== MARK.foreign);
}

function tableAt({ plane }: RenderContext, index: number): PlaneTable {
  const table = plane.tables[index];
  if (!table) throw new Error(`The data plane has no table ${index}.`);
  return table;
}

/** Declares an arbitrary set of buckets. */
export function declareBuckets(context: RenderContext, name: string, buckets: readonly number[]): void {
  context.netdev.set({ kind: "set", name, spec: bucketSpec, elements: buckets.map(String) });
}

function bucketsWith({ marks }: PlaneTable, holds: (mark: number) => boolean): number[] {
  const buckets: number[] = [];
  marks.forEach((mark, bucket) => {
    if (holds(mark)) buckets.push(bucket);
  });
  return buckets;
}
