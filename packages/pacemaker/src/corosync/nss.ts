/**
 * Creates the NSS certificate databases for corosync-qdevice and corosync-qnetd from existing certificates.
 * File names, nicknames and trust flags match those of Corosync's own `certutil` scripts.
 */

import { createHash } from "node:crypto";
import { chmod, chown, mkdtemp, readdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type Execute, executeOk, makeDirectory } from "@bulkhead/runtime/machine";

/** All values are PEM-encoded. */
export interface TlsKeys {
  caCert: string;
  cert: string;
  /** PKCS #8. */
  key: string;
}

export interface NssLocation {
  /** The `nssdb` directory. */
  directory: string;
  /** The nickname under which the daemon looks up its own certificate. */
  nickname: "Cluster Cert" | "QNetd Cert";
}

/** Stores a digest of the keys in a database, so that it is rebuilt only when they change. */
const markerFile = "bulkhead.sha256";

/**
 * Returns true if the database was rebuilt. The marker is written last, so an interrupted run is repeated.
 */
export async function installKeys(run: Execute, location: NssLocation, keys: TlsKeys): Promise<boolean> {
  const { directory } = location;
  const digest = createHash("sha256")
    .update(JSON.stringify([location.nickname, keys]))
    .digest("hex");
  const mark = await readMarker(directory);
  if (mark === digest) return false;
  if (await makeDirectory(directory)) await chownToDaemon(run, location);
  const fresh = await mkdtemp(join(dirname(directory), "nssdb-"));
  try {
    await fillDatabase(run, fresh, { keys, nickname: location.nickname });
    await chownFiles(fresh, await stat(directory));
    if (mark !== null) await removeFiles(directory);
    else if ((await readdir(directory)).length > 0) await moveFiles(directory, backupPath(directory));
    await moveFiles(fresh, directory);
    await writeFile(join(directory, markerFile), digest, { mode: 0o644 });
  } finally {
    await rm(fresh, { recursive: true, force: true });
  }
  return true;
}

/** Removes a database that Bulkhead created and restores the previous one. Other databases are left alone. */
export async function removeKeys(directory: string): Promise<void> {
  if ((await readMarker(directory)) === null) return;
  await removeFiles(directory);
  const theirs = backupPath(directory);
  if ((await readdir(theirs).catch(() => [])).length > 0) await moveFiles(theirs, directory);
  else await rm(directory, { recursive: true, force: true });
  await rm(theirs, { recursive: true, force: true });
}

/** Returns null if Bulkhead did not create the database. */
function readMarker(directory: string): Promise<string | null> {
  return readFile(join(directory, markerFile), "utf8").catch(() => null);
}

/** Backup location for the database that the qnetd package creates on installation. */
function backupPath(directory: string): string {
  return `${directory}.before-bulkhead`;
}

/**
 * Moves files individually, because some overlay file systems cannot rename a directory from a lower layer.
 */
async function moveFiles(from: string, to: string): Promise<void> {
  await makeDirectory(to);
  for (const name of await readdir(from)) await rename(join(from, name), join(to, name));
}

async function removeFiles(directory: string): Promise<void> {
  for (const name of await readdir(directory))
    await rm(join(directory, name), { recursive: true, force: true });
}

async function fillDatabase(
  run: Execute,
  directory: string,
  { keys, nickname }: { keys: TlsKeys; nickname: string },
): Promise<void> {
  const file = (name: string) => join(directory, name);
  const texts = { "ca.pem": keys.caCert, "cert.pem": keys.cert, "key.pem": keys.key, "pwdfile.txt": "" };
  for (const [name, text] of Object.entries(texts)) await writeFile(file(name), text, { mode: 0o600 });
  const database = ["-d", directory] as const;
  const password = ["-f", file("pwdfile.txt")] as const;
  const trust = nickname === "QNetd Cert" ? "CT,," : "CT,c,c";
  const authority = ["-n", "QNet CA", "-t", trust, "-a", "-i", file("ca.pem")] as const;
  const pair = ["-in", file("cert.pem"), "-inkey", file("key.pem"), "-name", nickname] as const;
  const container = ["-i", file("own.p12"), "-W", "", "-k", file("pwdfile.txt")] as const;
  await executeOk(run, ["certutil", "-N", ...database, ...password]);
  await executeOk(run, ["certutil", "-A", ...database, ...password, ...authority]);
  await executeOk(run, [
    "openssl",
    "pkcs12",
    "-export",
    ...pair,
    "-out",
    file("own.p12"),
    "-passout",
    "pass:",
  ]);
  await executeOk(run, ["pk12util", ...database, ...container]);
  for (const name of ["ca.pem", "cert.pem", "key.pem", "own.p12"]) await rm(file(name), { force: true });
}

/**
 * Debian's qnetd package creates the directory with the right owner. On other distributions, we have to set
 * it.
 */
async function chownToDaemon(run: Execute, { directory, nickname }: NssLocation): Promise<void> {
  if (nickname !== "QNetd Cert") return;
  const ids = ["-u", "-g"].map(async (flag) => Number(await executeOk(run, ["id", flag, "coroqnetd"])));
  const [uid = 0, gid = 0] = await Promise.all(ids);
  await chown(directory, uid, gid);
  await chmod(directory, 0o770);
}

/** Gives the files the same owner as the database directory. */
async function chownFiles(directory: string, { uid, gid }: { uid: number; gid: number }): Promise<void> {
  for (const name of await readdir(directory)) {
    await chown(join(directory, name), uid, gid);
    await chmod(join(directory, name), 0o660);
  }
}
