/** Reads the output of `pgbackrest info --output=json` for one stanza. */
import * as z from "zod";
import type { BackupReport } from "./report.ts";

const status = z.object({ code: z.number(), message: z.string() });
const database = z.object({ id: z.number(), "repo-key": z.number() });
const stanzas = z.tuple([
  z.object({
    name: z.string(),
    status,
    repo: z.array(z.object({ key: z.number(), status })).default([]),
    db: z.array(database.extend({ "system-id": z.string(), version: z.string() })),
    backup: z.array(
      z.object({
        label: z.string(),
        database,
        error: z.boolean().nullish(),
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
  /** Where its WAL is, and its first and last segment. Absent unless it is a good backup of a running server. */
  wal?: { repository: number; path: string; start: string; stop: string };
}

/** Throws if the output has another format. */
export function lastBackupIn(json: string, systemId: string): LastBackup {
  // A system identifier has 64 bits.
  const [stanza] = stanzas.parse(JSON.parse(json.replaceAll(/("system-id":\s*)(\d+)/g, '$1"$2"')));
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
  if (last.error) return { report: report("failed", `pgBackRest found damaged pages in ${last.label}`) };
  const {
    db,
    archive: { start, stop },
  } = last;
  const path = `archive/${stanza.name}/${db.version}-${db.id}`;
  return {
    report: report("ok", `pgBackRest ${last.label}`),
    ...(start && stop && { wal: { repository: db["repo-key"], path, start, stop } }),
  };
}
