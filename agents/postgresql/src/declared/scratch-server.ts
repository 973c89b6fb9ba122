/** Starts an empty, temporary server with the planned settings and clients, to see whether PostgreSQL accepts them. */
import { readFile } from "node:fs/promises";
import { configValue, hbaLines, settingLines } from "@bulkhead/core/mscs";
import type { Trial, TrialFacts } from "@bulkhead/core/mscs/database-agent";
import { unsandboxed } from "@bulkhead/runtime";
import { asPostgres } from "../server/access.ts";
import type { PairDatabase } from "../server/database.ts";
import type { Location } from "../server/layout.ts";
import type { Machine } from "../server/machine.ts";
import { psqlCommand } from "../server/psql.ts";
import { type SettingRow, type Software, settingsSql, softwareSql } from "../server/settings.ts";
import { sortedSettings } from "./files.ts";

type ScratchFacts = TrialFacts & { settings: SettingRow[]; software: Software };
export type ScratchTrial = Trial<ScratchFacts>;

/** These keep the server away from the real one's files, port, archive and huge pages, and run no command of the plan. */
const isolation = [
  "listen_addresses=",
  "port=5432",
  "unix_socket_group=",
  "archive_mode=off",
  "synchronous_standby_names=",
  "ssl_passphrase_command=",
  "logging_collector=off",
  "log_destination=stderr",
  "log_min_messages=warning",
  "log_line_prefix=",
  "lc_messages=C",
  "huge_pages=off",
  "autovacuum=off",
  "fsync=off",
  "bonjour=off",
  "cluster_name=bulkhead-check",
];

// The view shows an error for every setting that the command line overrides. The start has validated those.
const factsSql = `SELECT jsonb_build_object(
  'values', (SELECT json_object_agg(name, setting) FROM pg_settings
    WHERE name IN ('wal_level', 'max_wal_senders', 'max_replication_slots', 'ssl', 'ssl_ca_file')),
  'rejected', ARRAY(SELECT name FROM pg_file_settings WHERE error IS NOT NULL AND sourcefile LIKE '%/declared.conf'
    AND name NOT IN (SELECT name FROM pg_settings WHERE source IN ('command line', 'override'))),
  'invalidClients', ARRAY(SELECT json_build_object('line', line_number - 1, 'error', error) FROM pg_hba_file_rules WHERE error IS NOT NULL),
  'sharedBytes', (SELECT sum(allocated_size) FROM pg_shmem_allocations),
  'settings', (${settingsSql}),
  'software', ${softwareSql})`;

const rejectedExit = 10;

/**
 * Arguments: the programs, the real data directory, the version, the admin's file, the line that includes it, pg_hba.conf, and
 * then psql's command. The declared settings are on stdin.
 */
const script = `programs=$1 data=$2 major=$3 config=$4 include=$5 hba=$6
shift 6
{ echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null
scratch=$(mktemp -d /tmp/bulkhead-check.XXXXXX) && cd "$scratch" || exit 1
server=
trap '[ -z "$server" ] || { kill -QUIT "$(head -n 1 data/postmaster.pid)" || kill "$server"; wait "$server"; } 2>/dev/null; cd /; rm -rf "$scratch"' EXIT
trap 'exit 1' TERM INT HUP
cat >declared.conf && printf '%s\\n' "$hba" >hba.conf || exit 1
timeout 20 "$programs/initdb" --no-sync --no-locale -E UTF8 -A trust -U postgres -D data >/dev/null || exit 1
{ [ ! -e "$config" ] || printf '%s\\n' "$include"; echo "include 'declared.conf'"; } >all.conf
postgres() {
  exec timeout -s QUIT 15 "$programs/postgres" "$@" -D "$scratch/data" "--config_file=$scratch/all.conf" "--data_directory=$scratch/data" \\
    "--hba_file=$scratch/hba.conf" "--ident_file=$scratch/data/pg_ident.conf" "--external_pid_file=$scratch/pid" -k "$scratch"
}
setting() { (postgres -C "$1" --lc_messages=C --log_line_prefix=) 2>/dev/null; }
# An unknown name would hide every wrong value, and both would hide what fails later in the start.
: >wrong
setting work_mem >/dev/null || {
  while IFS= read -r line; do
    printf '%s\\n' "$line" >one.conf
    said=$("$programs/postgres" -C work_mem -D data "--config_file=$scratch/one.conf" --lc_messages=C --log_line_prefix= 2>&1 </dev/null) &&
      cat one.conf || printf '%s\\n' "$said" >>wrong
  done <declared.conf >valid.conf
  mv valid.conf declared.conf
}
start() {
  [ "$major" -ge 15 ] || set -- "$@" --stats_temp_directory=pg_stat_tmp
  tls=$(setting ssl) kinds='cert key ca crl dh_params' key=made
  if [ "$tls" != on ] && ! grep -Eq '^ssl(_cert_file|_key_file)? ' declared.conf; then
    # The real server gets the fleet's certificate.
    tls=on kinds='ca crl dh_params'
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=check -keyout key -out cert 2>/dev/null || key=
    set -- "$@" --ssl=on "--ssl_cert_file=$scratch/cert" "--ssl_key_file=$scratch/key"
  fi
  if [ "$tls" = on ]; then
    [ -n "$key" ] && [ -z "$(setting ssl_passphrase_command)" ] || tls=off
    for kind in $kinds; do
      file=$(setting "ssl_$kind"_file)
      case "$file" in '' | /*) continue ;; esac
      [ -e "$data/PG_VERSION" ] || tls=off
      set -- "$@" "--ssl_$kind""_file=$data/$file"
    done
    [ "$tls" = on ] || { set -- "$@" --ssl=off; : >untried-tls; }
  fi
  postgres "$@"
}
start ${isolation.map((setting) => `--${setting}`).join(" ")} >log 2>&1 </dev/null &
server=$!
until grep -qs '^ready' data/postmaster.pid; do
  [ -e "/proc/$server/cwd" ] || {
    wait "$server"; status=$? server=
    [ "$status" != 124 ] || { echo "the start took too long" >&2; exit 1; }
    { cat wrong; tail -n 40 log; } >&2; exit ${rejectedExit}
  }
  sleep 0.05
done
[ ! -s wrong ] || { cat wrong >&2; exit ${rejectedExit}; }
[ -e untried-tls ] && echo off || echo on
env "$@" -h "$scratch" </dev/null || exit ${rejectedExit}`;

export async function tryOnScratchServer(
  machine: Machine,
  target: PairDatabase,
  location: Location,
): Promise<ScratchTrial> {
  const { programs, data, major, config } = location;
  const hba = ["local all postgres trust", ...hbaLines(target.clients)].join("\n");
  const options = ["statement_timeout=10s", "exit_on_error=off"];
  const psql = [
    ...psqlCommand({ programs, port: 5432, socketDirectory: "" }, "postgres", options),
    "-c",
    factsSql,
  ];
  const args = [programs, data, major, config, `include ${configValue(config)}`, hba, ...psql];
  const { code, stdout, stderr } = await asPostgres(unsandboxed(machine.run))(
    "nice",
    ["-n", "10", "sh", "-c", script, "sh", ...args],
    { stdin: settingLines(sortedSettings(target.settings)), timeoutMs: 40_000 },
  );
  if (code === rejectedExit) return { outcome: "rejected", cause: causeIn(stderr) };
  if (code !== 0) return { outcome: "untried", cause: stderr.trim().split("\n")[0] || "it took too long" };
  const [tls, json] = stdout.split("\n");
  if (!json) return { outcome: "untried", cause: "psql has printed nothing" };
  const facts = JSON.parse(json) as Omit<ScratchFacts, "hasTls" | "memory">;
  return { outcome: "started", facts: { ...facts, hasTls: tls === "on", memory: await readMemory() } };
}

async function readMemory(): Promise<TrialFacts["memory"]> {
  const text = await readFile("/proc/meminfo", "utf8");
  const sizeOf = (name: string): number =>
    Number(new RegExp(`^${name}: +(\\d+)`, "m").exec(text)?.[1] ?? 0) * 1024;
  return { totalBytes: sizeOf("MemTotal"), hugePageBytes: sizeOf("Hugetlb") };
}

/** PostgreSQL's own words, without the temporary files and the lines of a normal start and stop. */
function causeIn(log: string): string {
  const lines = log
    .split("\n")
    .map((line) => line.replace(/^.*?\b(LOG|FATAL|ERROR|WARNING|HINT|DETAIL): +|^(postgres|psql): |^\s+/, ""))
    .filter(
      (line) =>
        !/^$|^(starting Postgre|listening on|database system|configuration file .* contains errors)/.test(
          line,
        ),
    )
    .map((line) =>
      line.replaceAll(/ in file "\/tmp\/bulkhead-check[^"]*"( line \d+)?/g, "").replace(/\.$/, ""),
    );
  return [...new Set(lines)].slice(0, 20).join("; ").slice(0, 3000) || "it exits without a message";
}
