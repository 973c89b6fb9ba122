/** Restores a database beside its repository, and cuts it off from production before anybody can log in. */
import { join } from "node:path";
import type { DatabaseTask } from "@bulkhead/core/mscs";
import { copyUser } from "@bulkhead/core/mscs/database-agent";
import { asOwner, emptyDirectory, type Progress, type Stanza, writeAsOwner } from "../backups/programs.ts";
import { withOutdatedIndexes } from "../facts/queries.ts";
import { provideLocales } from "../restores/locales.ts";
import { configure, databasesIn, type Query, type ReplayCopy, rollBackPrepared } from "../restores/replay.ts";
import { copyOf, openRestore, prepareRestore, type TaskResult } from "../restores/restore.ts";
import { scramVerifier } from "../server/logins.ts";
import { findServer } from "../server/programs.ts";

export interface CopyPlace {
  /** The copy is staged beside this path, which never exists. */
  data: string;
  port: number;
  password: string;
}

/** Its one login is a superuser, who could otherwise read production's password hashes. */
const isolate = (password: string): string => `UPDATE pg_authid SET rolpassword = NULL;
UPDATE pg_subscription SET subenabled = false, subconninfo = '';
CREATE ROLE ${copyUser} SUPERUSER LOGIN PASSWORD '${scramVerifier(password)}';`;

/** The backup machine can have another version of glibc or ICU than the nodes. */
const reindex = (hasVersion: boolean): string =>
  `${withOutdatedIndexes(hasVersion)} SELECT 'REINDEX INDEX ' || name FROM outdated JOIN pg_class ON oid = name::regclass
    WHERE relkind = 'i' AND relpersistence <> 't' \\gexec`;

async function adapt(query: Query, major: number, password: string): Promise<void> {
  await query("postgres", isolate(password));
  for (const database of await databasesIn(query))
    await query(database, `${rollBackPrepared}\n${reindex(major >= 15)}\n`);
}

async function configureServing(copy: ReplayCopy, port: number): Promise<void> {
  const { run, directory } = copy;
  const [hba, cert, key] = [
    join(directory, "clients.conf"),
    join(directory, "tls.crt"),
    join(directory, "tls.key"),
  ];
  const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj /CN=copy";
  await asOwner(run, ["openssl", ...request.split(" "), "-keyout", key, "-out", cert]);
  await writeAsOwner(run, hba, `hostssl all ${copyUser} all scram-sha-256\n`);
  await configure(copy, "", {
    listen_addresses: "*",
    port: `${port}`,
    hba_file: hba,
    ssl: "on",
    ssl_cert_file: cert,
    ssl_key_file: key,
    autovacuum: "on",
    // It doesn't survive a reboot anyway.
    fsync: "off",
    restore_command: "",
  });
}

export async function restoreAsCopy(
  stanza: Stanza,
  { at, major, locales, data, port, password }: Extract<DatabaseTask, { kind: "prepare-copy" }> & CopyPlace,
  report: Progress,
): Promise<TaskResult> {
  const programs = await findServer(stanza.run, major);
  if (programs === null) throw new Error(`PostgreSQL ${major} is not installed on the backup machine.`);
  const installation = { data, programs, major };
  const copy = copyOf(stanza, installation);
  const restored = await prepareRestore(stanza, { ...installation, at, backup: null }, report);
  try {
    await report("Opening the copy.");
    const environment = await provideLocales(copy, locales);
    const notes = await openRestore({ ...copy, environment }, data, (query) =>
      adapt(query, copy.major, password),
    );
    await configureServing(copy, port);
    return { ...restored, message: `Restored the copy, and replayed its WAL.${notes}` };
  } catch (error) {
    await emptyDirectory(copy.run, copy.directory);
    throw error;
  }
}
