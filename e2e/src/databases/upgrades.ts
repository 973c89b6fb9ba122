/** The data and the queries of both upgrade tests. */
import { expect } from "vitest";
import { nodes, protectedPair, sql } from "../replicated/pair.ts";

export async function fill(primary: string, megabytes: number): Promise<void> {
  const rows = `SELECT n, repeat(md5(n::text), 30) AS text FROM generate_series(1, ${megabytes * 1000}) n`;
  expect(
    await sql(primary, `DROP TABLE IF EXISTS bulk; CREATE TABLE bulk AS ${rows}; CHECKPOINT`),
  ).not.toContain("ERROR");
}

export async function expectVersion(major: number): Promise<void> {
  await protectedPair();
  for (const node of nodes)
    expect(await sql(node, "SELECT current_setting('server_version_num')::int / 10000"), node).toBe(
      `${major}`,
    );
}
