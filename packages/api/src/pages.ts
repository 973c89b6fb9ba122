/** Pages of lists. A client asks for the next page with the ID of the last row that it has, until a page is empty. */
import * as z from "zod";
import { idInput, limitInput } from "./inputs.ts";

export const pageInput = z.object({ limit: limitInput, before: idInput.nullable().default(null) });

/** Characters of JSON. One row can have megabytes, so a row count alone does not bound a response. */
const pageSizeMax = 4_000_000;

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
