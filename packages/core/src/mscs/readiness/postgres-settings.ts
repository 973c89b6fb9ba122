/** The PostgreSQL settings that clients depend on. Agents report the values of only these, because others may contain passwords. */
import type { PostgresFacts } from "./facts.ts";

interface ComparedSetting {
  /**
   * `equal`: any difference affects clients. `limit`: a lower value does. `timeout`: a shorter one does. `feature`: only
   * the loss of a value other than the default does. `list`: a missing item does. `special`: it has its own rule.
   */
  rule: "equal" | "limit" | "timeout" | "feature" | "list" | "special";
  /** PostgreSQL's default, in canonical form. */
  fallback: string;
}

const withRule = (rule: ComparedSetting["rule"], defaults: Record<string, string>) =>
  Object.entries(defaults).map(([name, fallback]) => [name, { rule, fallback }] as const);

export const postgresSettings: ReadonlyMap<string, ComparedSetting> = new Map([
  ...withRule("equal", {
    array_nulls: "on",
    bytea_output: "hex",
    client_encoding: "sql_ascii",
    datestyle: "iso,mdy",
    default_tablespace: "",
    default_text_search_config: "simple",
    default_transaction_isolation: "read committed",
    default_transaction_read_only: "off",
    extra_float_digits: "1",
    intervalstyle: "postgres",
    krb_caseins_users: "off",
    lc_monetary: "c",
    lc_numeric: "c",
    lc_time: "c",
    lo_compat_privileges: "off",
    row_security: "on",
    search_path: "$user,public",
    standard_conforming_strings: "on",
    timezone: "utc",
    transform_null_equals: "off",
  }),
  ...withRule("limit", {
    max_connections: "100",
    max_locks_per_transaction: "64",
    max_prepared_transactions: "0",
    max_replication_slots: "10",
    max_wal_senders: "10",
    max_worker_processes: "8",
  }),
  ...withRule("timeout", {
    idle_in_transaction_session_timeout: "0",
    idle_session_timeout: "0",
    lock_timeout: "0",
    statement_timeout: "0",
    transaction_timeout: "0",
  }),
  ...withRule("feature", {
    archive_command: "",
    archive_library: "",
    archive_mode: "off",
    ssl: "off",
    track_commit_timestamp: "off",
  }),
  ...withRule("list", {
    local_preload_libraries: "",
    session_preload_libraries: "",
    shared_preload_libraries: "",
  }),
  ...withRule("special", {
    fsync: "on",
    hot_standby_feedback: "off",
    listen_addresses: "localhost",
    ssl_min_protocol_version: "tlsv1.2",
    sync_replication_slots: "off",
    synchronous_commit: "on",
    wal_level: "replica",
  }),
]);

export function settingOf({ settings }: PostgresFacts, name: string): string {
  return settings[name] ?? postgresSettings.get(name)?.fallback ?? "";
}

/** A replica cannot run with less than its primary has of these, so its resource agent raises them. */
export function isRaisedOnReplica(name: string): boolean {
  return postgresSettings.get(name)?.rule === "limit" && name !== "max_replication_slots";
}

/** Stands for a value that stays on its node. */
export const withheldValue = "(set)";

const unitMs: Record<string, number> = {
  us: 0.001,
  ms: 1,
  s: 1000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/** The value to report, in one spelling. Null if the setting is not compared, or has its default. */
export function reportedSetting(name: string, written: string): string | null {
  if (name.includes(".") || name === "archive_command") return written === "" ? null : withheldValue;
  const setting = postgresSettings.get(name);
  if (setting === undefined) return null;
  const unquoted = written.toLowerCase().replaceAll('"', "");
  const value = canonical(name, unquoted.replaceAll(/\s*,\s*/g, ",").trim(), setting);
  return value === setting.fallback ? null : value.slice(0, 500);
}

function canonical(name: string, value: string, { rule, fallback }: ComparedSetting): string {
  if (fallback === "on" || fallback === "off")
    return value
      .replace(/^(t|tr|tru|true|y|ye|yes|1)$/, "on")
      .replace(/^(f|fa|fal|fals|false|n|no|of|0)$/, "off");
  if (rule === "timeout") {
    const [, amount, unit = "ms"] = /^([\d.]+)\s*([a-z]+)?$/.exec(value) ?? [];
    return Number(amount) > 0 ? `${Number(amount) * (unitMs[unit] ?? 1)}ms` : "0";
  }
  if (rule === "list") return value.replaceAll(/[^,]*\/|\.so\b/g, "");
  if (name.startsWith("lc_")) return value.replace("utf-8", "utf8").replace(/^(posix|c\.utf8)$/, "c");
  if (name === "timezone") return value.replace(/^(etc\/)?(utc|gmt|uct|universal|zulu)$/, "utc");
  if (name === "wal_level") return value.replace(/^(archive|hot_standby)$/, "replica");
  if (name === "datestyle") return value.replace(/^iso$/, fallback);
  return value.replace(/^pg_catalog\./, "");
}
