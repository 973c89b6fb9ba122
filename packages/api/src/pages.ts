/** Pages of lists. A client asks for the next page with the ID of the last row that it has, until a page is empty. */
import * as z from "zod";
import { idInput, limitInput } from "./inputs.ts";

export const pageInput = z.object({ limit: limitInput, before: idInput.nullable().default(null) });

/** Characters of JSON. One row can have megabytes, so a row count alone does not bound a response. */
const pageSizeMax = 4_000_000;

interface Batches {
  limit: number;
  /** The rows of one query are parsed and masked in one turn of the event loop. */
  perQuery: number;
  /** The page ends once it has this many characters of JSON. */
  sizeMax?: number;
}

/** Reads a page of rows that grow with the fleet, a few at a time. `read` continues after the row `last`. */
export async function readInBatches<Row>(
  { limit, perQuery, sizeMax = 16_000_000 }: Batches,
  read: (limit: number, last: Row | undefined) => Promise<Row[]>,
): Promise<Row[]> {
  const page: Row[] = [];
  for (let size = 0; page.length < limit && size < sizeMax;) {
    const rows = await read(Math.min(perQuery, limit - page.length), page.at(-1));
    page.push(...rows);
    if (rows.length < perQuery) break;
    size += JSON.stringify(rows).length;
  }
  return page;
}

/** At most `limit` rows, and fewer if they are large. The first row is always included. */
export async function takePage<Row, Shown>(
  rows: AsyncIterable<Row>,
  limit: number,
  show: (row: Row) => Shown,
): Promise<Shown[]> {
  const page: Shown[] = [];
  let size = 0;
  for await (const row of rows) {
    const shown = show(row);
    size += JSON.stringify(shown).length;
    if (size > pageSizeMax && page.length > 0) break;
    if (page.push(shown) === limit) break;
  }
  return page;
}
