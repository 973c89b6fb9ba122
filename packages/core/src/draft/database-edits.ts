/** Edits of a replicated database in a fleet file: its backups, and the source that it follows. */

import { findName } from "../fleet/index.ts";
import { secretReference } from "../fleet/secret-reference.ts";
import {
  entriesAt,
  listAt,
  mapAt,
  type Path,
  type PlainMap,
  setAt,
  textAt,
  unlessEmpty,
} from "./plain-data.ts";

export interface GroupName {
  cluster: string;
  group: string;
}

/** An optional value that is empty is omitted from the file. */
export interface BackupChoice {
  machine: string;
  /** The name of the secret with the encryption key. */
  keySecret: string;
  directory?: string | undefined;
  s3?: S3Choice | undefined;
}

export interface S3Choice {
  endpoint: string;
  bucket: string;
  region?: string | undefined;
  accessKey: string;
  /** The name of the secret with the secret access key. */
  keySecret: string;
  caFile?: string | undefined;
}

export interface SourceChoice {
  hosts: string[];
  port?: number | undefined;
  user: string;
  /** The name of the secret with the password. */
  passwordSecret: string;
  tlsCaFile?: string | undefined;
  allowClearText?: boolean | undefined;
  willReindex?: boolean | undefined;
  leaveBehind?: string[] | undefined;
}

/** The usual name of a database's secret, which is stored for its pair. */
export function databaseSecretName(use: "backup-key" | "backup-s3" | "source", group: string): string {
  return `${use}-${group}`.slice(0, 63);
}

/** With the names as the file spells them. */
export function groupPath(file: PlainMap, { cluster, group }: GroupName): Path {
  const spelled = (name: string, ...parent: Path): string =>
    findName(Object.keys(mapAt(file, ...parent)), name) ?? name;
  const pair = spelled(cluster, "mscs");
  return ["mscs", pair, "groups", spelled(group, "mscs", pair, "groups")];
}

/** The path of the group's replicated PostgreSQL, or null if it has none. */
export function databasePath(file: PlainMap, name: GroupName): Path | null {
  const resources = [...groupPath(file, name), "resources"];
  const found = entriesAt(file, ...resources).find(
    ([, one]) => textAt(one, "type") === "replicatedPostgresql",
  );
  return found ? [...resources, found[0]] : null;
}

/** Empty unless Bulkhead takes the group's backups. */
export function backupMachineOf(file: PlainMap, name: GroupName): string {
  return textAt(file, ...groupPath(file, name), "backup", "machine");
}

/** The usual backup machine. Empty if the pair has no witness. */
export function witnessOf(file: PlainMap, name: GroupName): string {
  return textAt(file, ...groupPath(file, name).slice(0, 2), "witness");
}

/** Replaces the check of the admin's own tool, if there is one. A schedule and the stanza of Bulkhead's own backups are kept. */
export function withBackups(file: PlainMap, name: GroupName, choice: BackupChoice): PlainMap {
  const { machine, keySecret, directory, s3 } = choice;
  const path = [...groupPath(file, name), "backup"];
  return setAt(file, path, {
    ...(backupMachineOf(file, name) === "" ? {} : mapAt(file, ...path)),
    machine,
    encryptionKey: secretReference(keySecret),
    directory: directory || undefined,
    s3: s3 && {
      endpoint: s3.endpoint,
      bucket: s3.bucket,
      region: s3.region || undefined,
      accessKey: s3.accessKey,
      secretKey: secretReference(s3.keySecret),
      caFile: s3.caFile || undefined,
    },
  });
}

export function withStanza(file: PlainMap, name: GroupName, stanza: string): PlainMap {
  return setAt(file, [...groupPath(file, name), "backup", "stanza"], stanza);
}

/** With null, the database no longer names a source. A group without a replicated PostgreSQL stays as it is. */
export function withSource(file: PlainMap, name: GroupName, source: SourceChoice | null): PlainMap {
  const path = databasePath(file, name);
  if (path === null) return file;
  if (source === null) return setAt(file, [...path, "follow"], undefined);
  return setAt(file, [...path, "follow"], {
    hosts: source.hosts,
    port: source.port,
    user: source.user,
    password: secretReference(source.passwordSecret),
    tlsCaFile: source.tlsCaFile || undefined,
    requireTls: source.allowClearText ? false : undefined,
    willReindex: source.willReindex || undefined,
    leaveBehind: source.leaveBehind,
  });
}

/** Adds to what the admin has accepted about the declared source. */
export function withAccepted(
  file: PlainMap,
  name: GroupName,
  { willReindex, leaveBehind = [] }: Pick<SourceChoice, "willReindex" | "leaveBehind">,
): PlainMap {
  const path = [...(databasePath(file, name) ?? []), "follow"];
  return setAt(file, path, {
    ...mapAt(file, ...path),
    ...(willReindex && { willReindex }),
    leaveBehind: unlessEmpty([...new Set([...listAt(file, ...path, "leaveBehind"), ...leaveBehind])]),
  });
}

interface CarryOver {
  settings: Record<string, string>;
  clients: string[] | null;
}

export function hasCarryOver({ settings, clients }: CarryOver): boolean {
  return clients !== null || Object.keys(settings).length > 0;
}

/** Declares what a source has. A setting that the file already names keeps its spelling. */
export function withCarryOver(file: PlainMap, name: GroupName, { settings, clients }: CarryOver): PlainMap {
  const path = databasePath(file, name);
  if (path === null) return file;
  const declared = Object.keys(mapAt(file, ...path, "settings"));
  return Object.entries(settings).reduce(
    (edited, [setting, value]) =>
      setAt(edited, [...path, "settings", findName(declared, setting) ?? setting], value),
    clients === null ? file : setAt(file, [...path, "clients"], clients),
  );
}
