/** Formats a replicated database for `bulkhead show`. */

import type { DatabaseServer } from "@bulkhead/api";
import { shellWord } from "@bulkhead/core/fleet";
import { bytes, count, duration, percent, rangesText, rate, shortHash } from "@bulkhead/core/format";
import { mayOmitDatabases, omittedDatabasesText } from "@bulkhead/core/mscs/database-text";
import { ago, table, timeText } from "../../output.ts";
import { type Database, idOf } from "./find.ts";

export function databaseText(database: Database, now: number): string {
  const { servers, connections } = database;
  // The primary comes first, but the replica has the same version and databases.
  const status = servers.find((server) => server.status)?.status;
  const rows = (status?.databases ?? []).map(({ name, owner, bytes: size }) => [name, owner, bytes(size)]);
  const connect = connections.map(({ uri }) => `Connect: ${uri}`);
  const create = `To create a database: bulkhead database create ${shellWord(idOf(database))} NAME`;
  const hasOwn = database.following || !status || connections.some((one) => one.database !== "postgres");
  return [
    [
      `PostgreSQL ${status?.version ?? "(version unknown)"}, port ${database.port}`,
      ...connect,
      ...(hasOwn ? [] : [create]),
      ...followingLines(database),
      ...activityLines(database),
      ...backupLines(database, now),
      ...servers.flatMap(noteLines),
    ].join("\n"),
    table(["server", "role", "connections", "data disk", "running for"], servers.map(serverRow(now))),
    ...(rows.length > 0 ? [table(["database", "owner", "size"], rows)] : []),
    ...(mayOmitDatabases(rows) ? [omittedDatabasesText] : []),
  ].join("\n\n");
}

const serverRow =
  (now: number) =>
  ({ node, role, status }: DatabaseServer): string[] => {
    if (status === null) return [node, role ?? "unknown", "–", "–", "–"];
    const { disk, connections, connectionLimit, startedAt } = status;
    return [
      node,
      role ?? "unknown",
      `${count(connections)} of ${count(connectionLimit)}`,
      `${percent(disk.bytes - disk.freeBytes, disk.bytes)} of ${bytes(disk.bytes)}`,
      duration(Math.max(0, now - startedAt)),
    ];
  };

function followingLines({ following }: Database): string[] {
  if (following === null) return [];
  const { source, state, lagBytes } = following;
  const lag = lagBytes === null ? "" : `, ${bytes(lagBytes)} behind`;
  return [`Following: ${source} (${state}${lag}). It takes no writes until you cut over.`];
}

function activityLines({ servers, transactionsPerSecond }: Database): string[] {
  const status = servers.find(({ role }) => role === "primary")?.status;
  if (!status) return [];
  const oldest = status.oldestTransaction;
  return [
    `Transactions per second: ${rate(transactionsPerSecond)}`,
    `Oldest transaction: ${oldest ? `${duration(oldest.seconds * 1_000)} (${oldest.user} in ${oldest.database})` : "none"}`,
  ];
}

function backupLines(database: Database, now: number): string[] {
  if (database.backup === null)
    return [`To let Bulkhead back it up: bulkhead database backup ${shellWord(idOf(database))}`];
  const { machine, place, lastTest, lastFailure, restorable, obstacle, runningJob } = database.backup;
  const test = lastTest && `passed ${ago(lastTest.passedAt, now)}, and took ${duration(lastTest.durationMs)}`;
  return [
    `Backups: by ${machine}, in ${place}`,
    `Restore test: ${test ?? "none has passed yet"}`,
    ...(restorable ? rangesText(restorable, timeText).map((range) => `Restorable: ${range}`) : []),
    ...(obstacle ? [obstacle] : []),
    ...(lastFailure
      ? [`Job ${shortHash(lastFailure.job)} failed ${ago(lastFailure.at, now)}: ${lastFailure.message}`]
      : []),
    ...(runningJob ? [`Running now: bulkhead jobs show ${shellWord(shortHash(runningJob))}`] : []),
  ];
}

function noteLines({ node, status, error }: DatabaseServer): string[] {
  if (status === null) return error === null ? [] : [`No status from ${node}: ${error}`];
  return [
    ...(status.pendingRestart.length > 0
      ? [`Waiting for a restart on ${node}: ${status.pendingRestart.join(", ")}`]
      : []),
    ...status.overrides.map(({ name, by }) => `Overridden on ${node}: ${name}, by ${by}`),
  ];
}
