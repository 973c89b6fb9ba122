/** Decides which of the source's settings the pair must declare. */
import { error, warning } from "../../../fixes/finding.ts";
import { defineMessages, formatList, getOwn } from "../../../fleet/index.ts";
import { isSecretName } from "../../../secrets/index.ts";
import { isReservedSetting, settingNamePattern } from "../setting-names.ts";
import type { MoveIn, ServerSetting } from "./facts.ts";
import { type Difference, isLeftBehind, leaveBehindHint, sqlIdentifier } from "./findings.ts";

/**
 * They describe the old machine, its files, archive and standbys, or one session. Durability is the pair's own promise, and an admin
 * may make the source read-only for the cutover. New passwords use the pair's hash, which every line of its pg_hba.conf accepts.
 */
const staysBehind =
  /^(archive_\w+|restore_command|recovery_\w+|promote_trigger_file|ssl\w*|krb_\w+|bonjour\w*|cluster_name|log_(destination|directory|filename|file_mode|rotation_\w+|truncate_on_rotation|line_prefix|timezone)|logging_collector|syslog_\w+|event_source|stats_temp_directory|dynamic_library_path|extension_control_path|\w*shared_memory_type|huge_page\w+|io_method|jit_provider|wal_sync_method|fsync|full_page_writes|synchronous_commit|data_sync_retry|zero_damaged_pages|ignore_\w+|wal_keep_size|max_slot_wal_keep_size|wal_(sender|receiver|retrieve)_\w+|max_standby_\w+|hot_standby_feedback|vacuum_defer_cleanup_age|sync_replication_slots|transaction_(read_only|isolation|deferrable)|default_transaction_read_only|application_name|client_encoding|password_encryption)$/;

/** More does no harm. */
const limits =
  /^(max_(connections|worker_processes|wal_senders|prepared_transactions|replication_slots|logical_replication_workers)|max_(pred_)?locks_per_transaction|max_active_replication_origins)$/;

/** They depend on the machine's size, so a declared value stands. */
const sizes =
  /^(shared_buffers|effective_cache_size|(maintenance|autovacuum)_work_mem|(min|max)_wal_size|wal_buffers)$/;

/** They change results, so they matter even if the source has the built-in default. */
const changesResults =
  /^(timezone|timezone_abbreviations|datestyle|intervalstyle|lc_(monetary|numeric|time)|search_path|bytea_output|default_text_search_config|default_transaction_(isolation|deferrable)|extra_float_digits|standard_conforming_strings|backslash_quote|array_nulls|transform_null_equals|xmlbinary|xmloption|row_security|\w*(statement|lock|transaction|session)_timeout)$/;

const isLibraryList = (name: string): boolean => /^(shared|session|local)_preload_libraries$/.test(name);

/** Everyone who may see the fleet file would see the value. */
const isConfidential = (name: string): boolean => name.includes(".") && isSecretName(name);

const monitoringGrant = (user: string): string => `GRANT "pg_monitor" TO ${sqlIdentifier(user)};`;

const say = defineMessages({
  undeclarable: (name: string) =>
    error(
      `The source sets ${name}, which Bulkhead does not copy to the fleet file.`,
      `Store it with the data. On the source, run: ALTER ROLE ALL SET ${sqlIdentifier(name)} FROM CURRENT; If the application doesn't need it, ${leaveBehindHint("setting", name)}.`,
    ),
  "not-in-effect": (name: string, node: string) =>
    error(
      `The declared ${name} is not in effect on ${node}.`,
      "If bulkhead problems names an override, remove it. Otherwise restart the service.",
    ),
  "libraries-unknown": (prefixes: string[], user: string, node: string) =>
    error(
      `The source has loaded a library with the settings ${formatList(prefixes.map((prefix) => `${prefix}.*`))}, and ${node} has none of that name.`,
      `Install it on both nodes. To let Bulkhead read its name, run on the source: ${monitoringGrant(user)}`,
    ),
  "libraries-hidden": (user: string) =>
    warning(
      `The source hides its preloaded libraries and its clients' addresses from ${user}, so only libraries with settings of their own are found.`,
      `On the source, run: ${monitoringGrant(user)}`,
    ),
});

const isExplicit = ({ origin }: ServerSetting): boolean =>
  origin === "configuration file" || origin === "command line";

/** A standby runs with its source's limits, a role's or database's value hides the server's, and a Unix socket shows no TCP settings. */
const isOwnValue = ({ name, origin }: ServerSetting): boolean =>
  ["default", "configuration file", "environment variable", "override"].includes(origin) &&
  !name.startsWith("tcp_");

const itemsOf = (list: string): string[] =>
  list
    .split(",")
    .map((item) => item.trim())
    .filter(Boolean);

const libraryName = (item: string): string =>
  item.replaceAll(/^"|"$/g, "").replaceAll(/^\$libdir\/|\.so$/g, "");

/** The value that the pair needs. Null if its own will do. */
function neededValue(
  theirs: ServerSetting,
  ours: ServerSetting | undefined,
  declared?: string,
): string | null {
  const { name, value, amount } = theirs;
  const current = ours?.value ?? declared;
  if (current === value) return null;
  if (isLibraryList(name)) {
    const lacking = (list = ""): string[] =>
      itemsOf(value).filter((item) => !itemsOf(list).map(libraryName).includes(libraryName(item)));
    const base = declared ?? current ?? "";
    if (lacking(current).length === 0) return null;
    // Some libraries must be the first, so the source's order stays.
    const own = itemsOf(base).filter((item) => !itemsOf(value).map(libraryName).includes(libraryName(item)));
    return lacking(base).length === 0 ? base : [...itemsOf(value), ...own].join(",");
  }
  if (name === "wal_level") return value === "logical" ? value : null;
  if (limits.test(name)) return Number(current ?? 0) >= Number(value) ? null : value;
  if (sizes.test(name))
    return declared === undefined && isExplicit(theirs) && (amount ?? 0) > (ours?.amount ?? 0) ? value : null;
  return isExplicit(theirs) || (declared === undefined && changesResults.test(name)) ? value : null;
}

/** A loaded library shows in the settings that it defines, which any user may list. */
function inferLibraries({ source, server, installation }: MoveIn): {
  found: string[];
  differences: Difference[];
} {
  if (server.showsAllSettings || isLeftBehind(source, "setting", "shared_preload_libraries"))
    return { found: [], differences: [] };
  const known = ["plpgsql", ...installation.loadedPrefixes];
  const prefixes = server.loadedPrefixes.filter((prefix) => !known.includes(prefix));
  const libraryOf = (prefix: string): string | undefined =>
    [prefix, `pg_${prefix}`].find((name) => installation.libraries.includes(name));
  const unknown = prefixes.filter((prefix) => libraryOf(prefix) === undefined);
  return {
    found: prefixes.flatMap((prefix) => libraryOf(prefix) ?? []),
    differences: [
      unknown.length > 0
        ? say("libraries-unknown", unknown, source.user, installation.node)
        : say("libraries-hidden", source.user),
    ],
  };
}

function withLibraries(settings: readonly ServerSetting[], found: readonly string[]): ServerSetting[] {
  const name = "shared_preload_libraries";
  const listed = itemsOf(settings.find((setting) => setting.name === name)?.value ?? "");
  const value = [...listed, ...found.filter((one) => !listed.map(libraryName).includes(one))].join(",");
  return [
    ...settings.filter((setting) => setting.name !== name),
    { name, value, amount: null, origin: "configuration file" },
  ];
}

export function compareSettings(setup: MoveIn): {
  settings: Record<string, string>;
  differences: Difference[];
} {
  const { source, server, data, installation } = setup;
  const own = new Map(installation.settings.filter(isOwnValue).map((setting) => [setting.name, setting]));
  const { found, differences } = inferLibraries(setup);
  const needed = new Map<string, string>();
  for (const theirs of withLibraries(server.settings, found)) {
    const { name } = theirs;
    const isOurs = isReservedSetting(name) || staysBehind.test(name) || isLeftBehind(source, "setting", name);
    if (isOurs || data.globalSettings.includes(name)) continue;
    const declared = getOwn(setup.settings, name);
    // The admin has declared it, usually as a named secret, whose value cannot be compared here.
    if (declared !== undefined && (isConfidential(name) || declared.includes("${"))) continue;
    const value = neededValue(theirs, own.get(name), declared);
    if (value === null) continue;
    if (value === declared) differences.push(say("not-in-effect", name, installation.node));
    else if (!settingNamePattern.test(name) || isConfidential(name) || /[\n\r]|\$\{/.test(value))
      differences.push(say("undeclarable", name));
    else needed.set(name, value);
  }
  return { settings: Object.fromEntries(needed), differences };
}
