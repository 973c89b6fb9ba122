/** Compares this node with its source before a cutover. The copy shows every role and database, also once the source has stopped. */

import { adminFindings, assignmentsIn, type Comparison, compareWithSource } from "@bulkhead/core/mscs";
import { waitUntil } from "@bulkhead/runtime";
import { asPostgres, shell } from "../server/access.ts";
import { type PairDatabase, requireSource, runningLayout } from "../server/database.ts";
import type { Layout } from "../server/layout.ts";
import { type Machine, runnerFor } from "../server/machine.ts";
import { literal, queryLocally, runLocally } from "../server/psql.ts";
import {
  type SettingRow,
  type Software,
  settingsSql,
  softwareSql,
  withAssignments,
} from "../server/settings.ts";
import { readInstallation } from "./installation.ts";
import { type AskDatabase, readSourceData } from "./source-data.ts";
import type { SourceWatch } from "./source-watch.ts";

const replayLimitMs = 15_000;

export async function checkOwnCopy(
  machine: Machine,
  target: PairDatabase,
  watch: SourceWatch,
): Promise<Comparison> {
  const { node, run } = machine;
  const source = requireSource(target);
  const layout = await runningLayout(machine, target);
  const report = await watch.read(target);
  if (report === null) throw new Error(`${node} has not read the source's settings and slots.`);
  const received = await queryLocally<string | null>(run, layout, receivedSql).catch((error: unknown) => {
    if (adminFindings(report).length === 0) throw error;
  });
  // Without its role, the agent cannot query the copy.
  if (received === undefined) return { findings: adminFindings(report), settings: {}, clients: null };
  if (received === null) throw new Error(`${node} has the primary, so it no longer follows the source.`);
  await awaitReplay(machine, layout, received);
  const ask: AskDatabase = (database, sql) => runLocally(run, layout, { sql, database, timeoutMs: 8000 });
  const [{ data }, own, settings, files] = await Promise.all([
    readSourceData(ask, { sorts: false }),
    queryLocally<{ software: Software; hbaFile: string }>(run, layout, ownSql),
    queryLocally<SettingRow[]>(run, layout, { sql: settingsSql, hasServerSettings: true }),
    readCopiedSettings(machine, layout),
  ]);
  const unread = data.databases.find(({ catalog }) => catalog === null);
  const installation = await readInstallation(machine, { ...own, settings, data, orders: [] });
  if (unread && installation.missingLocales.length === 0)
    throw new Error(`${node} cannot read its copy of the database ${unread.name}: ${unread.error}.`);
  const server = {
    ...report.server,
    settings: withAssignments(report.server.settings, files),
    // The source's standbys stop before it does, and then their slots look like any other.
    slots: report.server.slots.filter(({ isLogical }) => isLogical),
  };
  return compareWithSource({ ...target, source, server, data, installation });
}

const receivedSql = `SELECT coalesce(to_json(CASE WHEN pg_is_in_recovery()
  THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) END), 'null')`;

const ownSql = `SELECT jsonb_build_object('software', ${softwareSql}, 'hbaFile', current_setting('hba_file'))`;

/** The WAL of a crashed source can end in a part of a record, which is never replayed. The server then waits for more. */
async function awaitReplay({ node, clock, run }: Machine, layout: Layout, position: string): Promise<void> {
  const sql = `SELECT to_json(pg_last_wal_replay_lsn() >= ${literal(position)} OR EXISTS (SELECT FROM pg_stat_activity
    WHERE backend_type = 'startup' AND wait_event IN ('RecoveryRetrieveRetryInterval', 'RecoveryWalStream')))`;
  const isReplayed = (): Promise<boolean> => queryLocally<boolean>(run, layout, sql);
  if (!(await waitUntil({ clock, isStopped: () => false }, replayLimitMs, isReplayed)))
    throw new Error(`${node} is still replaying the source's WAL.`);
}

/** The resource agent has renamed the files that came with the source's data directory. */
async function readCopiedSettings(machine: Machine, { data }: Layout): Promise<[string, string][]> {
  const script = 'for file; do [ ! -e "$file" ] || { cat -- "$file" && echo; } || exit; done';
  const files = ["postgresql.conf", "postgresql.auto.conf"].map((name) => `${data}/${name}.source`);
  return assignmentsIn(await shell(asPostgres(runnerFor(machine, data)), script, files));
}
