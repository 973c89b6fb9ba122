/** The queries for a server's settings, extensions and libraries, which a move-in compares. */
import type { ServerSetting, SourceServer } from "@bulkhead/core/mscs";

/** It must run before the session sets anything, so every name is qualified. */
export const settingsSql = `SELECT pg_catalog.jsonb_agg(pg_catalog.jsonb_build_array(name, pg_catalog.current_setting(name), setting, source, context))
  FROM pg_catalog.pg_settings`;

export type SettingRow = [name: string, value: string, setting: string, origin: string, context: string];

export function settingsIn(rows: readonly SettingRow[]): Pick<SourceServer, "settings" | "loadedPrefixes"> {
  const settings = rows
    .filter(([, , , , context]) => context !== "internal")
    .map(([name, value, setting, origin]): ServerSetting => {
      const amount = /^-?\d+$/.test(setting) ? Number(setting) : null;
      return { name: name.toLowerCase(), value, amount, origin };
    });
  const prefixes = settings.flatMap(({ name }) => /^(\w+)\./.exec(name)?.[1] ?? []);
  return { settings, loadedPrefixes: [...new Set(prefixes)] };
}

/** Adds what pg_settings doesn't list: the application's own settings, and those that it hides. The last assignment wins. */
export function withAssignments(
  settings: readonly ServerSetting[],
  assignments: readonly (readonly [string, string])[],
): ServerSetting[] {
  const listed = new Set(settings.map(({ name }) => name));
  const added = new Map(assignments.map(([name, value]) => [name.toLowerCase(), value]));
  return [
    ...settings,
    ...[...added].flatMap(([name, value]) =>
      !listed.has(name) && /\.|_preload_libraries$/.test(name)
        ? { name, value, amount: null, origin: "configuration file" }
        : [],
    ),
  ];
}

export const icuSql =
  "(SELECT pg_collation_actual_version(oid) FROM pg_collation WHERE collname = 'und-x-icu' LIMIT 1)";

export interface Software {
  /** The version of ICU's root collation. Null without ICU. */
  icu: string | null;
  libraryDirectory: string;
  shareDirectory: string;
  libraryPath: string;
  libraries: string[];
  extensions: { name: string; version: string }[];
}

// A script's name has the version that it installs, or the two between which it updates.
export const softwareSql = `(SELECT jsonb_build_object('icu', ${icuSql}, 'libraryDirectory', lib, 'shareDirectory', share,
    'libraryPath', current_setting('dynamic_library_path'),
    'libraries', ARRAY(SELECT left(file, -3) FROM pg_ls_dir(lib) file WHERE file LIKE '%.so'),
    'extensions', ARRAY(SELECT jsonb_build_object('name', name, 'version', default_version) FROM pg_available_extensions
      UNION SELECT jsonb_build_object('name', parts[1], 'version', version)
        FROM pg_ls_dir(share || '/extension') file, string_to_array(left(file, -4), '--') parts, unnest(parts[2:]) version
        WHERE file LIKE '%.sql'))
  FROM (SELECT setting AS lib FROM pg_config WHERE name = 'PKGLIBDIR') l, (SELECT setting AS share FROM pg_config WHERE name = 'SHAREDIR') s)`;
