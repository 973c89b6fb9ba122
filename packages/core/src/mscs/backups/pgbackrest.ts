/** Reads the output of `pgbackrest info --output=json` for one stanza. */

import * as z from "zod";
import type { StoredDatabase } from "./archive.ts";
import type { BackupReport } from "./report.ts";

const status = z.object({ code: z.number(), message: z.string() });
const database = z.object({ id: z.number(), "repo-key": z.number() });
const stanzas = z.tuple([
  z.object({
    name: z.string(),
    status,
    repo: z.array(z.object({ key: z.number(), status })).default([]),
    db: z.array(database.extend({ "system-id": z.string(), version: z.string() })),
    archive: z.array(z.object({ database, id: z.string(), max: z.string().nullable() })).default([]),
    backup: z.array(
      z.object({
        label: z.string(),
        database,
        error: z.boolean().nullish(),
        info: z.object({ size: z.number() }).optional(),
        lsn: z.object({ stop: z.string().nullable() }).optional(),
        timestamp: z.object({ stop: z.number() }),
        archive: z.object({ start: z.string().nullable(), stop: z.string().nullable() }),
      }),
    ),
  }),
]);

/** The status of a repository that could not be read. pgBackRest still exits with 0. */
const otherError = 99;

export interface LastBackup {
  report: BackupReport;
  /** Where its WAL is, and its first and last segment. Absent unless it is a backup of a running server. */
  wal?: { repository: number; path: string; start: string; stop: string };
}

function stanzaIn(json: string): z.infer<typeof stanzas>[0] {
  // With a wrong key, pgBackRest quotes what it has decrypted, and doesn't escape it.
  const escaped = json.replaceAll(/\p{Cc}/gu, " ");
  // A system identifier has 64 bits.
  return stanzas.parse(JSON.parse(escaped.replaceAll(/("system-id":\s*)(\d+)/g, '$1"$2"')))[0];
}

/**
 * Oldest first, so the stanza belongs to the last one. Empty if it doesn't exist. A string is the error of a repository that cannot be
 * read. Throws if the output has another format.
 */
export function databasesOfStanza(json: string): StoredDatabase[] | string {
  const stanza = stanzaIn(json);
  const broken = [...stanza.repo, stanza].find((one) => one.status.code === otherError);
  return broken ? broken.status.message : databasesIn(stanza);
}

function databasesIn(stanza: z.infer<typeof stanzas>[0]): StoredDatabase[] {
  return stanza.db
    .toSorted((a, b) => a.id - b.id)
    .map((db) => ({
      systemId: db["system-id"],
      major: db.version,
      path: `archive/${stanza.name}/${db.version}-${db.id}`,
      lastSegment: stanza.archive.find(({ database }) => database.id === db.id)?.max ?? null,
      backups: stanza.backup
        .filter(({ database }) => database.id === db.id)
        .map(({ label, timestamp, info, archive, lsn, error }) => ({
          label,
          finishedAt: timestamp.stop * 1000,
          bytes: info?.size ?? 0,
          firstSegment: archive.start ?? "",
          lastSegment: archive.stop ?? "",
          position: lsn?.stop ?? null,
          isDamaged: error === true,
        })),
    }));
}

/** pg_upgrade gives a database a new identifier, but continues its WAL. A new database begins at the start. */
export function isUpgradeOfStanza(
  json: string,
  { major, current }: { major: number; current: string },
): boolean {
  const stored = databasesIn(stanzaIn(json)).at(-1);
  return Boolean(
    stored?.lastSegment && major > Number(stored.major) && current.slice(8) > stored.lastSegment.slice(8),
  );
}

/** Throws if the output has another format. */
export function lastBackupIn(json: string, systemId: string): LastBackup {
  const stanza = stanzaIn(json);
  const own = stanza.db.filter((one) => one["system-id"] === systemId);
  const last = stanza.backup
    .flatMap((backup) =>
      own
        .filter((one) => one.id === backup.database.id && one["repo-key"] === backup.database["repo-key"])
        .map((db) => ({ ...backup, db })),
    )
    .toSorted((a, b) => a.timestamp.stop - b.timestamp.stop)
    .at(-1);
  const report = (result: BackupReport["result"], text: string): BackupReport => ({
    result,
    at: last ? last.timestamp.stop * 1000 : null,
    text,
  });
  const broken = [...stanza.repo, stanza].find((one) => one.status.code === otherError);
  if (broken) return { report: report("unreadable", broken.status.message) };
  if (!last)
    return {
      report: report(
        own.length === 0 && stanza.db.length > 0 ? "foreign" : "none",
        `pgBackRest stanza ${stanza.name}`,
      ),
    };
  const {
    db,
    archive: { start, stop },
  } = last;
  const path = `archive/${stanza.name}/${db.version}-${db.id}`;
  return {
    report: last.error
      ? report("failed", `pgBackRest found damaged pages in ${last.label}`)
      : report("ok", `pgBackRest ${last.label}`),
    ...(start && stop && { wal: { repository: db["repo-key"], path, start, stop } }),
  };
}
