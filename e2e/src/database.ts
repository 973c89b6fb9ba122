/** Direct access to the running controller's database, bypassing the product. */
import { createHash } from "node:crypto";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import pg from "pg";
import { data } from "./system.ts";

/** The database is in the data directory, or in /var/lib if the server's account cannot access that. */
function databaseDir(): string {
  const own = join(realpathSync(data), "postgres");
  const mark = createHash("sha256").update(own).digest("hex").slice(0, 12);
  return existsSync(own) ? own : `/var/lib/bulkhead-pg-${mark}`;
}

export function ownerUrl(): string {
  const port = readFileSync(join(databaseDir(), "postmaster.pid"), "utf8").split("\n")[3] ?? "";
  const password = readFileSync(join(data, "secrets/pg.password"), "utf8").trim();
  return `postgresql://bulkhead:${encodeURIComponent(password)}@127.0.0.1:${port}/bulkhead`;
}

export async function connectAsOwner(): Promise<pg.Client> {
  const client = new pg.Client(ownerUrl());
  await client.connect();
  return client;
}
