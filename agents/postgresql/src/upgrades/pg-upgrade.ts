/** Runs pg_upgrade into the staging directory, with production's settings but without its ports, clients and archive. */
import { mkdtemp, rm } from "node:fs/promises";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { settingLines } from "@bulkhead/core/mscs";
import { type Execute, executeOk } from "@bulkhead/runtime";
import { asOwner, readControl, untimed, withoutTimeouts, writeAsOwner } from "../backups/programs.ts";
import { dataOf } from "../restores/replay.ts";
import { stagingOf } from "../restores/staging.ts";
import { asPostgres } from "../server/access.ts";
import { findServer } from "../server/programs.ts";
import { optionsVariable } from "../server/psql.ts";
import { notesOf, pendingConfigOf, type UpgradePlace } from "./upgrade-place.ts";

/** The options that make a new cluster like this one. */
export const initdbOptionsSql = `SELECT to_json(ARRAY['--username=' || pg_get_userbyid(10),
  '--encoding=' || pg_encoding_to_char(encoding), '--lc-collate=' || datcollate, '--lc-ctype=' || datctype,
  '--wal-segsize=' || pg_size_bytes(current_setting('wal_segment_size')) / 1048576]) FROM pg_database WHERE datname = 'template0';`;

/** On the command line, because ALTER SYSTEM overrides every file. The resource agent sets wal_log_hints, and the WAL records it. */
const privately = (major: string): string[] =>
  [
    "archive_command=",
    Number(major) >= 15 ? "archive_library=" : "stats_temp_directory=pg_stat_tmp",
    "synchronous_standby_names=",
    "default_transaction_read_only=off",
    "shared_buffers=128MB",
    "huge_pages=off",
    "ssl=off",
    "logging_collector=off",
    "log_destination=stderr",
    "wal_log_hints=on",
  ].map((setting) => `-c ${setting}`);

/** Resolves with a directory that PostgreSQL's programs take in place of the data directory. */
async function configure(
  run: Execute,
  { from, declared }: UpgradePlace,
  { name, data, config }: Record<"name" | "data" | "config", string>,
): Promise<string> {
  const directory = join(stagingOf(from.data), name);
  const hba = join(directory, "pg_hba.conf");
  await asOwner(run, ["mkdir", "-p", "-m", "700", directory]);
  await writeAsOwner(run, hba, "local all all trust\n");
  const lines = settingLines([
    ["include", config],
    ["include_if_exists", declared],
    ["data_directory", data],
    ["hba_file", hba],
    ["ident_file", "/dev/null"],
    ["external_pid_file", join(directory, "pid")],
  ]);
  await writeAsOwner(run, join(directory, "postgresql.conf"), lines);
  return directory;
}

/** The sockets have their own directory, because their path may have only about 100 characters. */
async function withSockets(run: Execute, use: (sockets: string) => Promise<void>): Promise<void> {
  const sockets = await mkdtemp(join(tmpdir(), "bulkhead-upgrade-"));
  try {
    await executeOk(run, ["chown", "postgres", sockets]);
    await use(sockets);
  } finally {
    await rm(sockets, { recursive: true, force: true });
  }
}

/** pg_upgrade only names the files that have the cause, and those are removed with the staging directory. */
async function failureOf(run: Execute, staging: string, output: string): Promise<Error> {
  const script = `cd "$1" && find . data/pg_upgrade_output.d -maxdepth 3 ! -path './*/*' -type f \\( -name '*.txt' -exec head -n 10 {} + \\
    -o -name '*.log' -exec grep -hE '(FATAL|PANIC|ERROR): |LOG: +(unrecognized|invalid)' {} + \\) 2>/dev/null | head -n 12`;
  const details = await asOwner(run, ["sh", "-c", script, "sh", staging]);
  const lines = output.split("\n");
  const summary = lines.slice(lines.findLastIndex((line) => line.endsWith(" ok")) + 1).join(" ");
  const text = `${summary.replace(/(Consult the last|A list of).*/s, "")} ${details}`;
  return new Error(`PostgreSQL reports: ${text.replaceAll(/\s+/g, " ").trim().slice(0, 2_000)}`);
}

/** Replays the WAL of a base backup, and shuts it down cleanly. With -b, it starts no worker and no subscription. */
export function settle(run: Execute, place: UpgradePlace, data: string): Promise<void> {
  const { from } = place;
  const staging = stagingOf(from.data);
  return withSockets(run, async (sockets) => {
    const directory = await configure(run, place, { name: "old", data, config: from.config });
    const options = [
      "-b -c listen_addresses= -c archive_mode=off -c fsync=off -k",
      sockets,
      ...privately(from.major),
    ];
    for (const verb of ["start", "stop"]) {
      const words = [
        "-D",
        directory,
        "-t",
        "86400",
        "-l",
        join(staging, "copy.log"),
        "-o",
        options.join(" "),
        verb,
      ];
      const result = await asPostgres(run)(`${from.programs}/pg_ctl`, words, untimed);
      if (result.code !== 0) throw await failureOf(run, staging, result.stderr);
    }
  });
}

/** The new cluster shares the files of `data` through hard links, so the time doesn't depend on their size. */
export async function pgUpgrade(run: Execute, place: UpgradePlace, data: string): Promise<void> {
  const { from, to } = place;
  const programs = await findServer(run, to.major);
  if (programs === null) throw new Error(`PostgreSQL ${to.major} is not installed on ${place.node}.`);
  const staging = stagingOf(from.data);
  const created = dataOf({ directory: staging });
  const options = JSON.parse(await asOwner(run, ["cat", notesOf(place).initdb])) as string[];
  const hasChecksums = (await readControl(run, from.programs, data))("Data page checksum version") !== "0";
  const checksums = hasChecksums
    ? ["--data-checksums"]
    : Number(to.major) >= 18
      ? ["--no-data-checksums"]
      : [];
  await asOwner(run, [`${programs}/initdb`, "--no-sync", ...options, ...checksums, created]);
  const carryOver = `cd "$2" && rm postgresql.conf pg_hba.conf pg_ident.conf &&
    find "$1" -maxdepth 1 -regex '.*\\(auto[.]conf\\|[.]\\(crt\\|key\\|crl\\|pem\\)\\)' -exec cp -a -t . {} +`;
  await asOwner(run, ["sh", "-c", carryOver, "sh", data, created]);
  const words = [
    `${programs}/pg_upgrade`,
    "--link",
    `--jobs=${availableParallelism()}`,
    ...options.filter((option) => option.startsWith("--username=")),
    `--old-bindir=${from.programs}`,
    `--new-bindir=${programs}`,
    `--old-datadir=${await configure(run, place, { name: "old", data, config: from.config })}`,
    `--new-datadir=${await configure(run, place, { name: "new", data: created, config: pendingConfigOf(place) })}`,
    `--old-options=${privately(from.major).join(" ")}`,
    `--new-options=${[...privately(to.major), "-c archive_mode=off"].join(" ")}`,
  ];
  const session = optionsVariable([
    ...withoutTimeouts(Number(from.major)),
    "default_transaction_read_only=off",
    "role=none",
  ]);
  await withSockets(run, async (sockets) => {
    const result = await asPostgres(run)(
      "env",
      ["-C", staging, session, ...words, `--socketdir=${sockets}`],
      untimed,
    );
    if (result.code !== 0) throw await failureOf(run, staging, `${result.stdout}\n${result.stderr}`);
  });
}
