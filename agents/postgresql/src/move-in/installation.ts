/** Reads what this node's PostgreSQL offers of the things that a source uses. */
import { networkInterfaces } from "node:os";
import { collationsOf, type Installation, type SourceData } from "@bulkhead/core/mscs";
import { asPostgres, shell } from "../server/access.ts";
import { type Machine, runnerFor } from "../server/database.ts";
import { type SettingRow, settingsIn } from "./server-settings.ts";
import { otherOrders, type SortOrder } from "./sort-orders.ts";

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

interface Reading {
  software: Software;
  settings: readonly SettingRow[];
  hbaFile: string;
  data: SourceData;
  orders: readonly SortOrder[];
}

export async function readInstallation(machine: Machine, reading: Reading): Promise<Installation> {
  const { node, run } = machine;
  const { software, data, orders } = reading;
  const [version, missingFiles, missingLocales, hbaLines] = await Promise.all([
    run("getconf", ["GNU_LIBC_VERSION"]),
    findMissingFiles(machine, software, data),
    findMissingLocales(machine, data),
    readHbaLines(machine, reading.hbaFile),
  ]);
  const comparable = orders.filter(({ locale }) => !missingLocales.includes(locale));
  return {
    node,
    glibc: /^glibc (\S+)/.exec(version.stdout)?.[1] ?? null,
    icu: software.icu,
    ...settingsIn(reading.settings),
    extensions: software.extensions,
    libraries: software.libraries,
    missingFiles,
    missingLocales,
    otherOrders: await otherOrders(run, comparable),
    hbaLines,
    networks: Object.values(networkInterfaces()).flatMap((rows = []) =>
      rows.flatMap(({ cidr }) => cidr ?? []),
    ),
  };
}

async function findMissingLocales({ run }: Machine, data: SourceData): Promise<string[]> {
  const missing: string[] = [];
  for (const name of new Set(collationsOf(data).flatMap(({ systemLocales }) => systemLocales)))
    if (!/^(C|POSIX)$/.test(name) && (await run("env", [`LC_ALL=${name}`, "locale"])).stderr !== "")
      missing.push(name);
  return missing;
}

async function findMissingFiles({ run }: Machine, software: Software, data: SourceData): Promise<string[]> {
  const files = [...new Set(data.databases.flatMap(({ catalog }) => catalog?.files ?? []))];
  const placesOf = (file: string): string[] =>
    (file.includes("/") ? [file] : software.libraryPath.split(":").map((directory) => `${directory}/${file}`))
      .map((path) => path.replace(/^\$libdir/, software.libraryDirectory))
      .map((path) => path.replace(/^\$sharedir/, software.shareDirectory))
      .flatMap((path) => [path, `${path}.so`]);
  if (files.length === 0) return [];
  const script = 'for path; do [ ! -f "$path" ] || printf "%s\\n" "$path"; done';
  const present = (await shell(asPostgres(run), script, files.flatMap(placesOf))).split("\n");
  return files.filter((file) => !placesOf(file).some((path) => present.includes(path)));
}

async function readHbaLines(machine: Machine, path: string): Promise<string[] | null> {
  const { code, stdout } = await asPostgres(runnerFor(machine, path))("cat", ["--", path]);
  if (code !== 0) return null;
  return stdout
    .split("\n")
    .filter((line) => !line.endsWith("# Managed by Bulkhead"))
    .map((line) => line.replace(/#.*/, "").trim().replaceAll(/\s+/g, " "))
    .filter((line) => line !== "" && !line.startsWith("local "));
}
