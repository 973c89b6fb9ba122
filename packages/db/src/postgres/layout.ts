/** Directories, password and port of the embedded server. */

import { createHash, randomBytes } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:net";
import { dirname, join, resolve } from "node:path";
import { NoEmbeddedServer } from "../errors.ts";
import { type Account, canReach } from "./account.ts";
import { systemStateDir } from "./programs.ts";

/**
 * Returns `wanted`, or a directory under the system state directory if the server account cannot access
 * `wanted`.
 */
export function chooseDataDir(wanted: string, account: Account | null): string {
  const path = resolve(wanted);
  mkdirSync(dirname(path), { recursive: true });
  const real = join(realpathSync(dirname(path)), path.slice(dirname(path).length + 1));
  if (canReach(dirname(real), account)) return real;
  const mark = createHash("sha256").update(real).digest("hex").slice(0, 12);
  return join(systemStateDir, `bulkhead-pg-${mark}`);
}

const ownerFile = "pg.password";

/** Reads the database owner's password, or the one in file `name`. Returns null before the first start. */
export function readPassword(secretsDir: string, name = ownerFile): string | null {
  const file = join(secretsDir, name);
  // A full disk leaves an empty file.
  return (existsSync(file) && readFileSync(file, "utf8").trim()) || null;
}

/** Generates a password and stores it with mode 0600 in a 0700 directory. */
export function generatePassword(secretsDir: string, name = ownerFile): string {
  mkdirSync(secretsDir, { recursive: true, mode: 0o700 });
  const password = randomBytes(24).toString("hex");
  writeFileSync(join(secretsDir, name), `${password}\n`, { mode: 0o600 });
  return password;
}

/**
 * Handles a database whose password file was deleted. If the database is in the data directory, the admin
 * must decide what to do. Under the system state directory it is left over from a deleted data directory, so
 * it is moved aside.
 */
export function moveAside(dataDir: string, wanted: string, log: (line: string) => void): void {
  if (dataDir === resolve(wanted)) {
    throw new NoEmbeddedServer(
      `The password for the database in ${dataDir} is missing (secrets/pg.password). Restore the file from a backup, or move the database elsewhere to start over.`,
    );
  }
  rmSync(`${dataDir}.old`, { recursive: true, force: true });
  renameSync(dataDir, `${dataDir}.old`);
  log(`moved the database of a deleted data directory to ${dataDir}.old`);
}

/**
 * Reuses the previous port if it is still free, so that saved URLs stay valid. Otherwise picks any free port.
 */
export async function choosePort(dataDir: string): Promise<number> {
  const file = join(dataDir, "bulkhead.port");
  const kept = existsSync(file) ? Number(readFileSync(file, "utf8")) : 0;
  const port = (await isFree(kept)) ? kept : await anyFreePort();
  writeFileSync(file, `${port}\n`, { mode: 0o600 });
  return port;
}

async function isFree(port: number): Promise<boolean> {
  if (!Number.isInteger(port) || port < 1024 || port > 65_535) return false;
  return (await tryListen(port)) === port;
}

export async function anyFreePort(): Promise<number> {
  const port = await tryListen(0);
  if (port === null) throw new NoEmbeddedServer("No free TCP port on 127.0.0.1 for the embedded Postgres.");
  return port;
}

function tryListen(port: number): Promise<number | null> {
  return new Promise((resolvePort) => {
    const server = createServer();
    server.once("error", () => resolvePort(null));
    server.listen(port, "127.0.0.1", () => {
      const address = server.address();
      server.close(() => resolvePort(typeof address === "object" && address ? address.port : null));
    });
  });
}
