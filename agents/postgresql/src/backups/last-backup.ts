/** Handles `mscs.backup`. It runs only pgBackRest, or the program in the node's signed policy. */

import { errorText, escapeControls } from "@bulkhead/core/fleet";
import {
  type BackupReport,
  droppedWalFile,
  groupPolicyOf,
  isArchived,
  type MscsPolicy,
  type WalPosition,
  walGap,
} from "@bulkhead/core/mscs";
import { isUpgradeOfStanza, lastBackupIn } from "@bulkhead/core/mscs/pgbackrest";
import type { CommandResult } from "@bulkhead/protocol";
import { type Execute, execute, unsandboxed } from "@bulkhead/runtime";
import { layoutsOf } from "../server/layout.ts";
import { queryOrNull } from "../server/psql.ts";
import { listCommand, parseListing } from "./archive-listing.ts";

type Run = (command: string[]) => ReturnType<Execute>;

interface ArchivingServer extends WalPosition {
  systemId: string;
  major: number;
  archiveCommand: string;
  /** The path of the file that says that WAL was dropped, if it exists. */
  droppedFile: string | null;
}

const timeoutMs = 30_000;

/** An exit code of pgBackRest. */
const invalidOption = 31;

// It fails on a replica.
export const serverQuery: string = `SELECT json_build_object(
  'systemId', (SELECT system_identifier::text FROM pg_control_system()),
  'archiveCommand', current_setting('archive_command'),
  'major', current_setting('server_version_num')::int / 10000,
  'droppedFile', (SELECT path FROM concat(current_setting('data_directory'), '/pg_wal/${droppedWalFile}') path WHERE (pg_stat_file(path, true)).size IS NOT NULL),
  'segmentBytes', pg_size_bytes(current_setting('wal_segment_size')),
  'current', segment,
  'waiting', (SELECT left(min(name), 24) FROM pg_ls_archive_statusdir() WHERE name ~ '^[0-9A-F]{24}[.]ready$'),
  'history', coalesce(pg_read_file('pg_wal/' || left(segment, 8) || '.history', 0, 1000000, true), ''))
FROM pg_walfile_name(pg_current_wal_flush_lsn()) segment`;

/** `source` is the command or stanza that the controller expects, because a new policy may not have arrived yet. */
export async function readBackup(
  policy: MscsPolicy,
  { group = "", source }: Record<string, string>,
): Promise<CommandResult> {
  const {
    stanza = null,
    command = null,
    args = null,
    user = "postgres",
  } = groupPolicyOf(policy, group)?.backup ?? {};
  if (source !== (command ?? stanza ?? ""))
    return { code: "failed", message: "The node has not applied the deployed policy." };
  // SSH keys and tools are often in directories that the sandbox hides.
  const run: Run = (words) => unsandboxed(execute)("runuser", ["-u", user, "--", ...words], { timeoutMs });
  if (command !== null) return resultOf([fromCommand(run, [command, ...(args ?? [])])]);
  const layouts = await layoutsOf(policy, group);
  const servers = await Promise.all(
    layouts.map(
      async (layout) => layout && queryOrNull<ArchivingServer>(execute, layout, ["postgres", serverQuery]),
    ),
  );
  if (!servers.every((server) => server !== null))
    return { code: "failed", message: `The primary of ${group} cannot be queried on this node.` };
  return resultOf(servers.map((server) => fromPgBackRest(run, server, stanza)));
}

const found = (result: BackupReport["result"], text = ""): BackupReport => ({ result, at: null, text });

/** The worst of a group's servers. */
async function resultOf(reading: Promise<BackupReport>[]): Promise<CommandResult> {
  const reports = await Promise.all(
    reading.map((one) => one.catch((error: unknown) => found("unreadable", errorText(error)))),
  );
  const [worst = found("unconfigured")] = reports.toSorted(
    (a, b) => Number(a.result === "ok") - Number(b.result === "ok") || (a.at ?? 0) - (b.at ?? 0),
  );
  return {
    code: "ok",
    message: "",
    data: { ...worst, text: escapeControls(worst.text.trim().replace(/\n.*/s, "")).slice(0, 300) },
  };
}

export async function fromCommand(run: Run, command: string[]): Promise<BackupReport> {
  const { code, stdout, stderr } = await run(command);
  if (code !== 0)
    return found(
      "failed",
      `${command[0]} exited with ${code}: ${stderr.trim() || stdout.trim() || "no output"}`,
    );
  const line = stdout.trim().replace(/^.*\n/s, "").trim();
  if (line === "") return found("none", `${command[0]} printed no time`);
  const at = readBackupTime(line);
  // A time in the future would never become too old.
  if (at >= 0 && at < Date.now() + 3_600_000) return { result: "ok", at: Math.round(at), text: "" };
  return found(
    "unreadable",
    `${command[0]} must print a past time in ISO 8601 or Unix seconds, but printed: ${line}`,
  );
}

export async function fromPgBackRest(
  run: Run,
  server: ArchivingServer,
  named: string | null,
): Promise<BackupReport> {
  const report = await fromRepository(run, server, named);
  if (!server.droppedFile || report.result === "wal-gap") return report;
  if (report.result === "unreadable")
    return {
      ...report,
      result: "wal-gap",
      isUnreachable: true,
      text: `the primary has dropped WAL to keep its disk from filling up, and cannot read the repository: ${report.text}`,
    };
  await run(["rm", "-f", "--", server.droppedFile]);
  return report;
}

async function fromRepository(
  run: Run,
  server: ArchivingServer,
  named: string | null,
): Promise<BackupReport> {
  const [, program = "pgbackrest", words = ""] =
    /(?:^|[\s"'])((?:\/[\w./-]*\/)?pgbackrest)["']?(\s.*)/.exec(server.archiveCommand) ?? [];
  const option = (name: string): string | undefined =>
    new RegExp(`\\s--${name}[= ]+["']?([^\\s"';&|]+)`).exec(words)?.[1];
  const stanza = named ?? option("stanza");
  if (stanza === undefined) return found("unconfigured");
  const paths = ["config", "config-path", "config-include-path"].flatMap((name) =>
    option(name) ? `--${name}=${option(name)}` : [],
  );
  const command = [
    program,
    ...paths,
    `--stanza=${stanza}`,
    "--io-timeout=10",
    "--log-level-console=off",
    "--log-level-stderr=error",
  ];
  const ask = (): ReturnType<Run> => run([...command, "--output=json", "info"]);
  let info = await ask();
  // From version 2.59, pgBackRest refuses root even for commands that only read.
  if (info.code === invalidOption) {
    command.unshift("env", "PGBACKREST_ALLOW_ROOT=y");
    const again = await ask();
    if (again.code === 0) info = again;
  }
  if (info.code !== 0) return found("unreadable", info.stderr || "pgBackRest did not answer");
  const { report, wal } = lastBackupIn(info.stdout, server.systemId);
  if (report.result === "foreign") return { ...report, isUpgraded: isUpgradeOfStanza(info.stdout, server) };
  if (!wal) return report;
  const list = await run(listCommand([...command, `--repo=${wal.repository}`], wal.path));
  const listing = parseListing(list.stdout);
  if (listing === null)
    return { ...report, result: "unreadable", text: list.stderr || "pgBackRest did not list the archive" };
  const has = (name: string): boolean =>
    name.endsWith(".history") ? listing.histories.includes(name) : isArchived(listing.runs, name);
  const gap = walGap(wal, server, { has });
  return gap === null ? report : { ...report, result: "wal-gap", text: gap };
}

const iso8601 =
  /^(\d{4})-?(\d\d)-?(\d\d)(?:[T ](\d\d)(?::?(\d\d)(?::?(\d\d)(?:[.,](\d+))?)?)? ?(?:(Z|UTC|GMT)|([+-]\d\d)(?::?(\d\d))?)?)?$/i;

/**
 * Epoch milliseconds, or NaN. Takes Unix seconds, and ISO 8601 in its extended or basic format. A time without a zone is local, and a
 * date alone is its start in UTC.
 */
export function readBackupTime(line: string): number {
  const [
    ,
    year,
    month,
    day,
    hour,
    minute = "00",
    second = "00",
    fraction = "0",
    utc,
    zone,
    zoneMinutes = "00",
  ] = iso8601.exec(line) ?? [];
  if (year === undefined) {
    if (/^\d{1,10}(\.\d+)?$/.test(line)) return Number(line) * 1000;
    // For example, a date and time with the name of a zone.
    return /^\d{4}-\d\d-\d\d/.test(line) ? Date.parse(line) : Number.NaN;
  }
  const date = `${year}-${month}-${day}`;
  const offset = utc ? "Z" : zone ? `${zone}:${zoneMinutes}` : "";
  return Date.parse(hour === undefined ? date : `${date}T${hour}:${minute}:${second}.${fraction}${offset}`);
}
