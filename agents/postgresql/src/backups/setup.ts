/** Brings pgBackRest's files and units in line with the repositories in the machine's policy. */

import { mkdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Repository } from "@bulkhead/core/fleet";
import { archiveScript } from "@bulkhead/core/mscs";
import {
  backupTlsFiles,
  directoriesStoredOn,
  pgBackRestClients,
  pgBackRestConfig,
  type StanzaMember,
  stanzaNodesConfig,
} from "@bulkhead/core/mscs/database-agent";
import { resolveSecrets, secretsUsedBy } from "@bulkhead/core/secrets";
import type { BundleSecrets } from "@bulkhead/protocol";
import { readOrNull, unsandboxed, writeIfChanged } from "@bulkhead/runtime";
import { writePrivate } from "../server/machine.ts";
import { archiveScriptText } from "./archive-script.ts";
import { resultsDirectory } from "./back-up.ts";
import { type BackupContext, repositoryOfStanza } from "./context.ts";
import { backupConfigFile, configFile, outputOf } from "./programs.ts";
import { ensurePgBackRest } from "./software.ts";
import { installUnits, type ServerNeeds, serverFiles, timerFiles } from "./units.ts";

/** Only an empty directory changes its owner, so a mistyped path cannot hand other files to postgres. */
const claimScript = `umask 022
mkdir -p -- "$1" || exit
[ "$(stat -L -c %U -- "$1")" != postgres ] || exit 0
if ls -A -- "$1/" | grep -qvxF lost+found; then
  echo "$1 has other files. Choose an empty directory, or give it to the user postgres if it is a backup repository." >&2
  exit 1
fi
chown postgres: -- "$1" && chmod 750 -- "$1"`;

const scheduleFile = ({ stateDir }: BackupContext): string => join(stateDir, "backup-schedules.json");

/** `full` are the directories of the repositories without room. Resolves with null if the machine has no part in any backups. */
export async function setUp(
  host: BackupContext,
  secrets: BundleSecrets,
  full: readonly string[],
): Promise<ServerNeeds | null> {
  const { run, paths, node, policy } = host;
  const named = secrets.named ?? {};
  const listed = policy.repositories ?? [];
  if (listed.length === 0) return remove(host).then(() => null);
  const tls = secrets.backupTls;
  if (tls === undefined) throw new Error("The policy has backups, but no certificate for pgBackRest.");
  const missing = secretsUsedBy(listed).find((id) => !Object.hasOwn(named, id));
  if (missing !== undefined) throw new Error(`The backups need the secret ${missing}, which was not sent.`);
  const version = await ensurePgBackRest(run);
  const members: StanzaMember[] = [];
  for (const repository of resolveSecrets(listed, named))
    members.push({
      repository,
      database: repository.machine.node === node ? null : await databaseOf(host, repository),
    });
  const text = pgBackRestConfig(host, members, version);
  for (const directory of [paths.work, ...directoriesStoredOn(listed, node)])
    outputOf("Creating a directory", await unsandboxed(run)("sh", ["-c", claimScript, "sh", directory]));
  const files = backupTlsFiles(paths);
  for (const part of ["caCert", "cert", "key"] as const) await writePrivate(host.run, files[part], tls[part]);
  await writePrivate(host.run, configFile(paths), text);
  await writeIfChanged(join(paths.config, archiveScript), archiveScriptText, 0o644);
  await mkdir(resultsDirectory(host), { recursive: true });
  const majors = members.flatMap(({ database }) => database?.major ?? []);
  const server = { version, major: majors.length > 0 ? Math.min(...majors) : 0, full };
  await applySchedules(host, server, await readSchedules(host));
  return server;
}

async function databaseOf(host: BackupContext, { group }: Repository): Promise<StanzaMember["database"]> {
  // The resource agent reports an unusable installation. Once that is fixed, the archiver runs in the data directory.
  const { data, major } = await host.locate({ group }).catch(() => ({
    data: "/proc/self/cwd",
    major: 0,
  }));
  return { data, major: Number(major) };
}

/** The nodes' data directories, by stanza. */
export async function readSchedules(host: BackupContext): Promise<Map<string, string>> {
  const text = (await readOrNull(scheduleFile(host)))?.toString() ?? "[]";
  return new Map(JSON.parse(text) as [string, string][]);
}

export async function schedule(
  host: BackupContext,
  server: ServerNeeds,
  { stanza, dataDir }: Record<"stanza" | "dataDir", string>,
): Promise<void> {
  repositoryOfStanza(host, stanza);
  if (!dataDir.startsWith("/")) throw new Error("The data directory must be an absolute path.");
  await applySchedules(host, server, (await readSchedules(host)).set(stanza, dataDir));
}

async function applySchedules(
  host: BackupContext,
  needs: ServerNeeds,
  directories: ReadonlyMap<string, string>,
): Promise<void> {
  const { paths, node, policy } = host;
  const repositories = policy.repositories ?? [];
  const scheduled = repositories.flatMap((repository) => {
    const data = directories.get(repository.stanza);
    return repository.machine.node === node && data !== undefined ? [{ repository, data }] : [];
  });
  const nodes = scheduled.map(({ repository, data }) => stanzaNodesConfig(repository, data, paths)).join("");
  if (scheduled.length === 0) await rm(backupConfigFile(paths), { force: true });
  else
    await writePrivate(
      host.run,
      backupConfigFile(paths),
      (await readFile(configFile(paths), "utf8")) + nodes,
    );
  // Those of removed stanzas stay, so that the timers return if that deployment is rolled back.
  await writeIfChanged(scheduleFile(host), JSON.stringify([...directories]), 0o600);
  const units = scheduled.flatMap(({ repository }) => Object.entries(timerFiles(host, repository)));
  const server = pgBackRestClients(repositories, node).size > 0 ? serverFiles(paths, needs) : {};
  await installUnits(host, { ...server, ...Object.fromEntries(units) });
}

async function remove(host: BackupContext): Promise<void> {
  const { paths } = host;
  if ((await readOrNull(backupTlsFiles(paths).caCert)) === null) return;
  await installUnits(host, {});
  const { caCert, cert, key } = backupTlsFiles(paths);
  // The CA's certificate is written first and removed last, so it shows that something is left.
  for (const path of [
    resultsDirectory(host),
    join(paths.config, archiveScript),
    backupConfigFile(paths),
    configFile(paths),
    key,
    cert,
    caCert,
  ])
    await rm(path, { force: true, recursive: true });
}
