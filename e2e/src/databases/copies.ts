/** Checks of a client's rights in a database's copy. */
import { expect } from "vitest";
import { inNode } from "../system.ts";

/** Resolves with the output or the error. It runs on a database node, which the backup machine's firewall admits. */
export async function inCopy(uri: string, statements: string): Promise<string> {
  const { stdout, stderr } = await inNode("db-1", ["psql", "-XqAtw", uri], statements);
  return `${stdout}${stderr}`.trim();
}

/** The copy's superuser reaches neither production at `address`, nor the repository and its key. */
export async function expectIsolated(uri: string, address: string): Promise<void> {
  const link = `CREATE EXTENSION dblink; SELECT dblink_connect('host=${address} user=nobody')`;
  expect(await inCopy(uri, link)).toContain("Operation not permitted");
  expect(await inCopy(uri, "SELECT pg_ls_dir('/var/lib/bulkhead-backups')")).toMatch(/^copy-\S+$/);
  expect(await inCopy(uri, "SELECT pg_read_file('/etc/bulkhead-postgresql/pgbackrest.conf')")).toContain(
    "Permission denied",
  );
}
