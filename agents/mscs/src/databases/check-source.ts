/** Checks that this node could copy and follow a source, before anything is copied. */
import { dirname } from "node:path";
import { formatList } from "@bulkhead/core/fleet";
import { bytes } from "@bulkhead/core/format";
import { type DatabaseFinding, type Source, sourceName } from "@bulkhead/core/mscs";
import type { Execution } from "@bulkhead/pacemaker";
import { error, warning } from "./check-settings.ts";
import { sourceConnection } from "./declared-files.ts";
import { icuSql } from "./scratch-server.ts";
import { type Connection, errorOf, runRemotely } from "./sql.ts";
import { diskOf, type Location, type Machine, runnerFor } from "./target.ts";

interface Facts {
  major: number;
  isPrimary: boolean;
  mayReplicate: boolean;
  maxSenders: number;
  freeSenders: number;
  tablespaces: string[];
  /** Those of its databases, without C and POSIX. */
  locales: string[];
  /** Null if no database sorts with that library. */
  glibc: string | null;
  icu: string | null;
}

// Any user may read all of this. Columns that only some versions have are read through to_jsonb.
const factsSql = `SET search_path = pg_catalog; SET statement_timeout = '3s';
WITH databases AS (SELECT datcollate, datctype, coalesce(j ->> 'datlocprovider', 'c') AS provider, j ->> 'datcollversion' AS recorded
  FROM pg_database d, to_jsonb(d) j WHERE datallowconn)
SELECT jsonb_build_object('major', current_setting('server_version_num')::int / 10000, 'isPrimary', NOT pg_is_in_recovery(),
  'mayReplicate', (SELECT rolreplication OR rolsuper FROM pg_roles WHERE rolname = session_user),
  'maxSenders', current_setting('max_wal_senders')::int,
  'freeSenders', current_setting('max_wal_senders')::int - (SELECT count(*) FROM pg_stat_replication),
  'tablespaces', ARRAY(SELECT spcname FROM pg_tablespace WHERE spcname !~ '^pg_' ORDER BY 1 LIMIT 10),
  'locales', ARRAY(SELECT DISTINCT name FROM databases, unnest(ARRAY[datcollate, datctype]) name WHERE name !~ '^(C|POSIX)$' LIMIT 20),
  'glibc', (SELECT min(coalesce(recorded, (SELECT pg_collation_actual_version(oid) FROM pg_collation
      WHERE collprovider = 'c' AND collcollate !~ '^(C|POSIX)([.]|$)' LIMIT 1)))
    FROM databases WHERE provider = 'c' AND datcollate !~ '^(C|POSIX)([.]|$)'),
  'icu', CASE WHEN EXISTS (SELECT FROM databases WHERE provider = 'i') THEN ${icuSql} END);
SELECT sum(pg_database_size(oid)) FROM pg_database WHERE has_database_privilege(oid, 'CONNECT');`;

interface Subject {
  /** With its password resolved. */
  source: Source;
  location: Location;
  /** This node's version of ICU's root collation. Undefined if that is unknown. */
  icu: string | null | undefined;
}

export async function sourceFindings(machine: Machine, subject: Subject): Promise<DatabaseFinding[]> {
  const { node } = machine;
  const { source, location } = subject;
  const ask = (extra: Connection, sql: string): Promise<Execution> => {
    const connection = { ...sourceConnection(source), ...extra };
    const login = { programs: location.programs, connection, password: source.password };
    return runRemotely(runnerFor(machine, source.tlsCaFile ?? ""), login, sql);
  };
  const answers = await Promise.all(
    source.hosts.map(async (host) => {
      const result = await ask({ host }, factsSql);
      const [row, size] = result.stdout.split("\n");
      return { host, result, facts: row ? (JSON.parse(row) as Facts) : null, size: Number(size) || 0 };
    }),
  );
  const primaries = answers.filter(({ facts }) => facts?.isPrimary);
  const [primary] = primaries;
  const failures = answers
    .filter(({ facts }) => facts === null)
    .map(({ host, result }) =>
      (primary ? warning : error)(
        `${node} cannot log in to ${host} as ${source.user}: ${errorOf(result)}.`,
        `Check the address, the password, and that its pg_hba.conf admits ${node} to the database postgres.`,
      ),
    );
  if (!primary?.facts)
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
  const { host, facts, size } = primary;
  const replication = facts.mayReplicate ? await ask({ host, replication: "true" }, "IDENTIFY_SYSTEM") : null;
  const disk = await diskOf(machine, dirname(location.data)).catch(() => null);
  return [
    ...failures,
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
        `On the source, run: ALTER ROLE "${source.user}" REPLICATION`,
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
    ...(await collationFindings(machine, subject, facts)),
  ].filter((finding) => finding !== false);
}

async function collationFindings(
  { node, run }: Machine,
  { source, icu }: Subject,
  facts: Facts,
): Promise<DatabaseFinding[]> {
  const findings: DatabaseFinding[] = [];
  for (const name of facts.locales)
    if ((await run("env", [`LC_ALL=${name}`, "locale"])).stderr !== "")
      findings.push(
        error(
          `The source uses the locale ${name}, which ${node} lacks.`,
          "Install that locale on both nodes.",
        ),
      );
  if (facts.icu !== null && icu === null)
    findings.push(
      error(
        `The source sorts text with ICU, which PostgreSQL on ${node} lacks.`,
        "Install a build with ICU.",
      ),
    );
  const glibc = facts.glibc && /^glibc (\S+)/.exec((await run("getconf", ["GNU_LIBC_VERSION"])).stdout)?.[1];
  const versions = [
    { library: "glibc", theirs: facts.glibc, ours: glibc },
    { library: "ICU collation", theirs: facts.icu, ours: icu },
  ];
  for (const { library, theirs, ours } of versions) {
    if (!theirs || !ours || theirs === ours) continue;
    const message = `Indexes on text could return wrong results: the source sorts with ${library} ${theirs}, and ${node} with ${ours}.`;
    findings.push(
      source.willReindex
        ? warning(message, "Run REINDEX in every database right after the cutover.")
        : error(
            message,
            "Use the source's operating system release, or set willReindex and run REINDEX after the cutover.",
          ),
    );
  }
  return findings;
}
