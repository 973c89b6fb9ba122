/** Checks that this node could copy a source and serve its application, before any data is set aside. */

import { dirname } from "node:path";
import type { Finding } from "@bulkhead/core/finding";
import { compareWithSource, type Source } from "@bulkhead/core/mscs";
import {
  type CopyAttempt,
  carryOverFindings,
  copyFindings,
  type SourceHost,
  sourceLoginFindings,
  trialFindings,
} from "@bulkhead/core/mscs/database-agent";
import { type ScratchTrial, tryOnScratchServer } from "../declared/scratch-server.ts";
import type { PairDatabase } from "../server/database.ts";
import type { Location } from "../server/layout.ts";
import { diskOf, type Machine } from "../server/machine.ts";
import { errorOf } from "../server/psql.ts";
import { readInstallation } from "./installation.ts";
import { readSourceData } from "./source-data.ts";
import { type AskSource, readSourceHosts, sourceAsker } from "./source-server.ts";

const sizeSql = `SET search_path = pg_catalog; SET statement_timeout = '3s';
SELECT sum(pg_database_size(oid)) FROM pg_database WHERE has_database_privilege(oid, 'CONNECT');`;

interface PlannedCopy {
  target: PairDatabase;
  /** With its password resolved. */
  source: Source;
  location: Location;
  /** The trial of the target's own settings. Nothing is compared unless its server has started. */
  trial: ScratchTrial;
}

interface Primary {
  host: string;
  facts: SourceHost;
  ask: AskSource;
}

export async function sourceFindings(machine: Machine, copy: PlannedCopy): Promise<Finding[]> {
  const { node } = machine;
  const { source, location } = copy;
  const ask = sourceAsker(machine, location.programs, source);
  const answers = await readSourceHosts(ask, source.hosts);
  const logins = sourceLoginFindings(node, source, answers);
  const [primary] = answers.flatMap(({ host, facts }) => (facts?.isPrimary ? { host, facts, ask } : []));
  if (!primary) return logins;
  const attempt = await attemptCopy(machine, location, primary);
  return [
    ...logins,
    ...copyFindings(node, source, attempt),
    ...(primary.facts.major === attempt.major ? await differences(machine, copy, primary) : []),
  ];
}

async function attemptCopy(
  machine: Machine,
  { data, major }: Location,
  { host, facts, ask }: Primary,
): Promise<CopyAttempt> {
  const replication = facts.mayReplicate ? await ask({ host, replication: "true" }, "IDENTIFY_SYSTEM") : null;
  const dataBytes = Number((await ask({ host }, sizeSql)).stdout) || 0;
  const disk = await diskOf(machine, dirname(data)).catch(() => null);
  const replicationError = replication && replication.code !== 0 ? errorOf(replication) : null;
  return {
    host,
    facts,
    replicationError,
    dataBytes,
    major: Number(major),
    freeBytes: disk?.freeBytes ?? null,
  };
}

async function differences(
  machine: Machine,
  { target, source, location, trial }: PlannedCopy,
  { host, facts: { server }, ask }: Primary,
): Promise<Finding[]> {
  if (trial.outcome !== "started") return [];
  const { data, orders } = await readSourceData((dbname, sql) => ask({ host, dbname }, sql), { sorts: true });
  const hbaFile = `${dirname(location.config)}/pg_hba.conf`;
  const installation = await readInstallation(machine, { ...trial.facts, hbaFile, data, orders });
  // The scratch server has turned off the TLS that it could not try.
  for (const setting of installation.settings)
    if (setting.name === "ssl" && !trial.facts.hasTls) setting.value = "on";
  const { findings, settings } = compareWithSource({ ...target, source, server, data, installation });
  if (Object.keys(settings).length === 0) return findings;
  // They are declared after the copy, which is too late to find out that this node cannot run with them.
  const carried = { ...target, settings: { ...target.settings, ...settings } };
  const second = await tryOnScratchServer(machine, carried, location);
  if (second.outcome === "untried") throw new Error(`a temporary server cannot be created: ${second.cause}`);
  return [...findings, ...carryOverFindings(trialFindings(machine.node, carried, second))];
}
