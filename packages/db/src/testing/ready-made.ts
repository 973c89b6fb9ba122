/**
 * To make and migrate a database takes two seconds of processor time, and some fifty test files need one. `npm test` names a directory in
 * which the first of them leaves a copy for the others.
 */
import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { migrate, startEmbeddedPostgres } from "../index.ts";

/** Puts `postgres` and `secrets` into the directory. Outside of `npm test` it does nothing, and the server makes its own. */
export async function copyReadyDatabase(directory: string): Promise<void> {
  const template = process.env["BULKHEAD_TEST_DATABASE"];
  if (!template) return;
  if (!existsSync(template)) await make(template);
  // Node's own copy would not keep the owner.
  execFileSync("cp", ["-a", join(template, "postgres"), join(template, "secrets"), directory]);
}

async function make(template: string): Promise<void> {
  const fresh = mkdtempSync(`${template}-`);
  chmodSync(fresh, 0o755);
  const places = { dataDir: join(fresh, "postgres"), secretsDir: join(fresh, "secrets") };
  const server = await startEmbeddedPostgres({ ...places, isDurable: false, log: () => {} });
  try {
    await migrate(server.url);
  } finally {
    await server.stop();
  }
  // Each copy chooses a port of its own.
  rmSync(join(server.dataDir, "bulkhead.port"));
  try {
    renameSync(fresh, template);
  } catch (error) {
    // Another test file may have been quicker.
    if (!existsSync(template)) throw error;
  }
}
