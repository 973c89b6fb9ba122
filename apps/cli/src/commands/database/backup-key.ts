/** The encryption key of a database's backups. */

import { randomBytes } from "node:crypto";
import type { DatabaseTarget } from "@bulkhead/api";
import { databaseSecretName } from "@bulkhead/core/draft/database-edits";
import type { Api } from "../../connect.ts";
import type { NewSecret } from "../../deploy-with-secrets.ts";
import { writeLine } from "../../terminal.ts";
import { idOf } from "./find.ts";

export interface BackupKey extends DatabaseTarget {
  /** The name of its secret. */
  name: string;
  /** Null if the secret exists. */
  value: string | null;
}

/** A key from an earlier attempt is never replaced, because a repository may be encrypted with it. */
export async function backupKeyFor(api: Api, { cluster, group }: DatabaseTarget): Promise<BackupKey> {
  const name = databaseSecretName("backup-key", group);
  const stored = await api.secrets.list.query();
  const exists = stored.some(
    (one) => one.name === name && [null, cluster.toLowerCase()].includes(one.cluster),
  );
  return { cluster, group, name, value: exists ? null : randomBytes(32).toString("hex") };
}

export function secretsOfKey({ name, cluster, value }: BackupKey): NewSecret[] {
  return value === null ? [] : [{ name, cluster, value }];
}

/** Goes to stderr, even with --json, so that the admin has the key whatever happens next. */
export function showKey(key: BackupKey): void {
  const advice =
    "Keep a copy outside these machines, such as in a password manager. If they are lost, no backup can be restored without it.";
  writeLine(
    key.value === null
      ? `\nThe backups of ${idOf(key)} are encrypted with the existing secret ${key.name}. ${advice}\n`
      : `\nThe backups of ${idOf(key)} are encrypted with this key, which is shown only once:\n\n  ${key.value}\n\n${advice}\n`,
    "stderr",
  );
}
