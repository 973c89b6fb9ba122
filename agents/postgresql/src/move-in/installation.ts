/** Reads what this node's PostgreSQL offers of the things that a source uses. */

import { collationsOf, type Installation, type SourceData } from "@bulkhead/core/mscs";
import { asPostgres, shell } from "../server/access.ts";
import { type Machine, ownAddresses, runnerFor } from "../server/machine.ts";
import { type SettingRow, type Software, settingsIn } from "../server/settings.ts";
import { otherOrders, type SortOrder } from "./sort-orders.ts";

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
    networks: ownAddresses(),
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
