/** Reads a server's settings, and those of a copied postgresql.conf. */
import type { ServerSetting } from "@bulkhead/core/mscs";

/** It must run before the session sets anything, so every name is qualified. */
export const settingsSql = `SELECT pg_catalog.jsonb_agg(pg_catalog.jsonb_build_array(name, pg_catalog.current_setting(name), setting, source, context))
  FROM pg_catalog.pg_settings`;

export type SettingRow = [name: string, value: string, setting: string, origin: string, context: string];

export interface Settings {
  settings: ServerSetting[];
  loadedPrefixes: string[];
}

export function settingsIn(rows: readonly SettingRow[]): Settings {
  const settings = rows
    .filter(([, , , , context]) => context !== "internal")
    .map(([name, value, setting, origin]): ServerSetting => {
      const amount = /^-?\d+$/.test(setting) ? Number(setting) : null;
      return { name: name.toLowerCase(), value, amount, origin };
    });
  const prefixes = settings.flatMap(({ name }) => /^(\w+)\./.exec(name)?.[1] ?? []);
  return { settings, loadedPrefixes: [...new Set(prefixes)] };
}

/** The names and values in the text of a postgresql.conf, in their order. */
export function assignmentsIn(text: string): [string, string][] {
  const assignments = text.matchAll(
    /^[ \t]*([\w$.]+)[ \t]*=?[ \t]*(?:'((?:[^'\\\n]|\\.|'')*)'|([^\s#']+))/gm,
  );
  const escapes = new Map(Object.entries({ n: "\n", r: "\r", t: "\t" }));
  return [...assignments].map(([, name = "", quoted, bare = ""]) => [
    name,
    quoted?.replaceAll(/''|\\(.)/g, (_, escaped: string = "'") => escapes.get(escaped) ?? escaped) ?? bare,
  ]);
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
