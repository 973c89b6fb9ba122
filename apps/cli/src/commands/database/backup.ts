/** `bulkhead database backup`: takes a backup, or sets backups up if Bulkhead takes none yet. */

import {
  databaseSecretName,
  type S3Choice,
  withBackups,
  withStanza,
  witnessOf,
} from "@bulkhead/core/draft/database-edits";
import { readFleetData, withFleetData } from "@bulkhead/spec/document";
import { deployWithSecrets } from "../../deploy-with-secrets.ts";
import { Failure } from "../../failure.ts";
import { print } from "../../output.ts";
import { readSecret } from "../../secret-input.ts";
import type { Session } from "../../session.ts";
import { writeLine } from "../../terminal.ts";
import { backupKeyFor, secretsOfKey, showKey } from "./backup-key.ts";
import { type Database, findDatabase, idOf, targetOf } from "./find.ts";
import { askUnless, reportJob } from "./job.ts";
import { followFirstBackup } from "./waiting.ts";

export interface BackupOptions {
  machine?: string;
  directory?: string;
  keySecret?: string;
  stanza?: string;
  s3Endpoint?: string;
  s3Bucket?: string;
  s3Region?: string;
  s3AccessKey?: string;
  s3CaFile?: string;
  yes: boolean;
}

const usageError = (message: string): Failure => new Failure(message, { exitCode: 2, wantsHint: false });

export async function backUp(session: Session, service: string, options: BackupOptions): Promise<void> {
  const database = await findDatabase(session, service);
  const s3 = s3Choice(database.group, options);
  if (database.backup === null) return await setUp(session, database, { ...options, s3 });
  if (s3 ?? options.machine ?? options.directory ?? options.keySecret)
    throw usageError(
      `${database.backup.machine} already backs up ${idOf(database)}, in ${database.backup.place}. To take a backup now, omit the options. To change the setup, edit the group's backup in the fleet file.`,
    );
  if (options.stanza !== undefined)
    return await changeStanza(session, database, { stanza: options.stanza, yes: options.yes });
  const request = { ...targetOf(database), testOnly: false };
  await reportJob(session, await session.api().databases.backUp.mutate(request));
}

function s3Choice(group: string, options: BackupOptions): S3Choice | undefined {
  const {
    s3Endpoint,
    s3Bucket: bucket,
    s3Region: region,
    s3AccessKey: accessKey,
    s3CaFile: caFile,
  } = options;
  if ((s3Endpoint ?? bucket ?? region ?? accessKey ?? caFile) === undefined) return undefined;
  if (!s3Endpoint || !bucket || !accessKey)
    throw usageError("For S3 storage, specify --s3-endpoint, --s3-bucket and --s3-access-key.");
  // Providers show their endpoint as a URL.
  const endpoint = s3Endpoint.replace(/^https:\/\/|\/$/gi, "");
  return { endpoint, bucket, region, accessKey, caFile, keySecret: databaseSecretName("backup-s3", group) };
}

async function setUp(
  session: Session,
  database: Database,
  { s3, directory, keySecret, stanza, yes, ...options }: BackupOptions & { s3: S3Choice | undefined },
): Promise<void> {
  const api = session.api();
  const target = targetOf(database);
  const current = await api.intent.current.query();
  const file = readFleetData(current.yaml);
  const machine = options.machine ?? witnessOf(file, target);
  if (machine === "")
    throw usageError(`${target.cluster} has no witness. Name the machine for the backups with --machine.`);
  const key = keySecret ? { ...target, name: keySecret, value: null } : await backupKeyFor(api, target);
  const secrets = secretsOfKey(key);
  if (s3)
    secrets.push({ name: s3.keySecret, cluster: target.cluster, value: await readSecret("S3 secret key") });
  const changed = withBackups(file, target, { machine, keySecret: key.name, directory, s3 });
  const deployment = await deployWithSecrets(session, {
    yaml: withFleetData(current.yaml, stanza === undefined ? changed : withStanza(changed, target, stanza)),
    base: current.planHash,
    secrets,
    yes,
    async confirm(): Promise<void> {
      await askUnless(yes);
      showKey(key);
    },
  });
  await reportSetup(session, database, { deployment, keySecret: key.name });
}

async function changeStanza(
  session: Session,
  database: Database,
  { stanza, yes }: { stanza: string; yes: boolean },
): Promise<void> {
  const current = await session.api().intent.current.query();
  const deployment = await deployWithSecrets(session, {
    yaml: withFleetData(current.yaml, withStanza(readFleetData(current.yaml), targetOf(database), stanza)),
    base: current.planHash,
    secrets: [],
    yes,
    // The plan lists the earlier backups as a removal, which has its own question.
    confirm: () => Promise.resolve(),
  });
  await reportSetup(session, database, { deployment });
}

async function reportSetup(
  session: Session,
  database: Database,
  result: { deployment: Awaited<ReturnType<typeof deployWithSecrets>>; keySecret?: string },
): Promise<void> {
  const { deployment } = result;
  if (deployment === null) return;
  const isDone = deployment.state === "done";
  const jobs =
    isDone && !database.following
      ? await followFirstBackup(session, targetOf(database), deployment.startedAt)
      : [];
  if (session.json()) return print(true, { ...result, jobs }, String);
  if (isDone && database.following) writeLine("The first backup is taken after the cutover.", "stderr");
  if (isDone) writeLine("If you keep a copy of the fleet file, update it with bulkhead export.", "stderr");
}
