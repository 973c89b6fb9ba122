/** Checks that this node could copy a source and serve its application, before any data is set aside. */
import { dirname } from "node:path";
import { formatList } from "@bulkhead/core/fleet";
import { bytes } from "@bulkhead/core/format";
import { compareWithSource, type DatabaseFinding, type Source, sourceName } from "@bulkhead/core/mscs";
import { error, trialFindings, warning } from "../declared/check-settings.ts";
import { type Trial, tryOnScratchServer } from "../declared/scratch-server.ts";
import { diskOf, type Location, type Machine, type Target } from "../server/database.ts";
import { errorOf, identifier } from "../server/sql.ts";
import { readInstallation } from "./installation.ts";
import { readSourceData } from "./source-data.ts";
import { type AskSource, readSourceHosts, type SourceHost, sourceAsker } from "./source-server.ts";

const sizeSql = `SET search_path = pg_catalog; SET statement_timeout = '3s';
SELECT sum(pg_database_size(oid)) FROM pg_database WHERE has_database_privilege(oid, 'CONNECT');`;

interface Subject {
  target: Target;
  /** With its password resolved. */
  source: Source;
  location: Location;
  /** The trial of the target's own settings. Nothing is compared unless its server has started. */
  trial: Trial;
}

interface Primary {
  host: string;
  facts: SourceHost;
  ask: AskSource;
}

export async function sourceFindings(machine: Machine, subject: Subject): Promise<DatabaseFinding[]> {
  const { node } = machine;
  const { source, location } = subject;
  const ask = sourceAsker(machine, location.programs, source);
  const answers = await readSourceHosts(ask, source.hosts);
  const primaries = answers.flatMap(({ host, facts }) => (facts?.isPrimary ? { host, facts, ask } : []));
  const [primary] = primaries;
  const failures = answers.flatMap((answer) =>
    answer.facts
      ? []
      : (primary ? warning : error)(
          `${node} cannot log in to ${answer.host} as ${source.user}: ${answer.error}.`,
          `Check the address, the password, that it has the database postgres, and that its pg_hba.conf admits ${node} to "all,replication".`,
        ),
  );
  if (!primary)
    return failures.length > 0
      ? failures
      : [
          error(
            `There is no primary on ${sourceName(source)}.`,
            "List every server that can be the source's primary.",
          ),
        ];
  if (primaries.length > 1) {
    const hosts = formatList(primaries.map(({ host }) => host));
    failures.push(warning(`${hosts} each take writes.`, "Check that they are addresses of the same server."));
  }
  return [
    ...failures,
    ...(await copyFindings(machine, subject, primary)),
    ...(primary.facts.major === location.major ? await differences(machine, subject, primary) : []),
  ];
}

async function copyFindings(
  machine: Machine,
  { source, location }: Subject,
  { host, facts, ask }: Primary,
): Promise<DatabaseFinding[]> {
  const { node } = machine;
  const replication = facts.mayReplicate ? await ask({ host, replication: "true" }, "IDENTIFY_SYSTEM") : null;
  const size = Number((await ask({ host }, sizeSql)).stdout) || 0;
  const disk = await diskOf(machine, dirname(location.data)).catch(() => null);
  return [
    facts.major !== location.major &&
      error(
        `The source has PostgreSQL ${facts.major}, but ${node} has ${location.major}.`,
        facts.major < 13
          ? "Upgrade the source to version 13 or newer first."
          : `Install version ${facts.major} on both nodes. If they then have several, set dataDir.`,
      ),
    replication === null &&
      error(
        `The source's user ${source.user} may not replicate.`,
        `On the source, run: ALTER ROLE ${identifier(source.user)} REPLICATION`,
      ),
    replication !== null &&
      replication.code !== 0 &&
      error(
        `${node} cannot replicate from ${host}: ${errorOf(replication)}.`,
        facts.freeSenders > 0
          ? `In its pg_hba.conf, admit ${source.user} from both nodes to the database replication.`
          : "Raise max_wal_senders on the source.",
      ),
    // Each node has one connection for the files, one for the WAL and one for a slot while it copies.
    facts.freeSenders > 0 &&
      facts.freeSenders < 6 &&
      warning(
        `The source has ${facts.freeSenders} of ${facts.maxSenders} WAL senders free, and both nodes need 6 to copy it at once.`,
        "Raise max_wal_senders on the source.",
      ),
    facts.tablespaces.length > 0 &&
      error(
        `The source has tablespaces, which cannot be copied: ${formatList(facts.tablespaces)}.`,
        "Move their tables to the default tablespace, and drop them.",
      ),
    disk !== null &&
      size > disk.freeBytes &&
      error(
        `The source has ${bytes(size)} of data, but ${node} has ${bytes(disk.freeBytes)} free.`,
        "Enlarge its data disk.",
      ),
  ].filter((finding) => finding !== false);
}

async function differences(
  machine: Machine,
  { target, source, location, trial }: Subject,
  { host, facts: { server }, ask }: Primary,
): Promise<DatabaseFinding[]> {
  if (trial.outcome !== "started") return [];
  const { data, orders } = await readSourceData((dbname, sql) => ask({ host, dbname }, sql), { sorts: true });
  const hbaFile = `${dirname(location.config)}/pg_hba.conf`;
  const installation = await readInstallation(machine, { ...trial.facts, hbaFile, data, orders });
  // The scratch server has turned off the TLS that it could not try.
  for (const setting of installation.settings)
    if (setting.name === "ssl" && !trial.hasTls) setting.value = "on";
  const { findings, settings } = compareWithSource({ ...target, source, server, data, installation });
  if (Object.keys(settings).length === 0) return findings;
  // They are declared after the copy, which is too late to find out that this node cannot run with them.
  const carried = { ...target, settings: { ...target.settings, ...settings } };
  const second = await tryOnScratchServer(machine, carried, location);
  if (second.outcome === "untried") throw new Error(`a temporary server cannot be created: ${second.cause}`);
  const obstacles = (await trialFindings(machine.node, carried, second)).filter(({ isError }) => isError);
  return [
    ...findings,
    ...obstacles.map(({ message }) =>
      error(
        `The source's settings cannot be carried over. ${message}`,
        "Install what the setting needs on both nodes. If the application doesn't need it, follow the source with --leave-behind setting:NAME.",
      ),
    ),
  ];
}
