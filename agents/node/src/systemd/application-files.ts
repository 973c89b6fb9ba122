/** The files with which systemd gives the application's units and workers their environment. */
import { existsSync } from "node:fs";
import { rm, rmdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { writeIfChanged } from "@bulkhead/runtime";
import { readSettings, type Settings, writeSettings } from "../base/application-settings.ts";
import type { NodePaths } from "../base/paths.ts";
import { filesIn } from "../base/system-files.ts";
import type { Systemctl } from "../machine/systemctl.ts";

export type ApplicationPaths = Pick<
  NodePaths,
  "units" | "wantedSettings" | "activeSettings" | "applicationEnvironment"
>;

const header = "# Written by bulkhead-agent from the fleet file. Changes are overwritten.\n";
/** It sorts late, because the last file with a variable wins. */
const dropInName = "90-bulkhead-application.conf";

/** Between double quotes, systemd keeps every character except these four, including line breaks. A shell does the same. */
export function environmentText(environment: Settings["environment"]): string {
  const line = ([name, value]: [string, string]): string =>
    `${name}="${value.replace(/["\\`$]/g, "\\$&")}"\n`;
  return header + Object.entries(environment).map(line).join("");
}

/** Each unit gets these settings at its next start. systemd reads the file as root, whatever the unit's user. */
export async function activate(paths: ApplicationPaths, settings: Settings): Promise<void> {
  await writeIfChanged(paths.applicationEnvironment, environmentText(settings.environment), 0o600);
  await writeSettings(paths.activeSettings, settings);
}

/** A unit that the policy no longer names keeps its environment until the host's restart. */
export async function updateDropIns(paths: ApplicationPaths, systemctl: Systemctl): Promise<void> {
  const [wanted, active] = [readSettings(paths.wantedSettings), readSettings(paths.activeSettings)];
  const units = [...(wanted?.units ?? []), ...(active?.units ?? []), ...((wanted ?? active)?.workers ?? [])];
  const files = new Set(units.map((unit) => join(paths.units, `${unit}.d`, dropInName)));
  const stale = dropIns(paths).filter((file) => !files.has(file));
  await removeDropIns(stale);
  const text = `${header}[Service]\nEnvironmentFile=${paths.applicationEnvironment}\n`;
  let isChanged = stale.length > 0;
  for (const file of files) isChanged = (await writeIfChanged(file, text, 0o644)) || isChanged;
  // An earlier attempt may have been interrupted between writing and reloading.
  const isOutdated = async (): Promise<boolean> =>
    units.length > 0 &&
    /^yes$/m.test(await systemctl("show", "--value", "--property=NeedDaemonReload", ...units));
  if (isChanged || (await isOutdated())) await systemctl("daemon-reload");
}

/** Running units keep their environment. Returns the removed files. */
export async function removeApplicationFiles(
  paths: ApplicationPaths,
  systemctl: Systemctl,
): Promise<string[]> {
  const records = [paths.applicationEnvironment, paths.activeSettings, paths.wantedSettings].filter(
    existsSync,
  );
  if (records.length === 0) return [];
  // The drop-ins go first, because a unit cannot start without the file that they name.
  const files = dropIns(paths);
  await removeDropIns(files);
  await systemctl("daemon-reload");
  for (const file of records) await rm(file, { force: true });
  return [...files, ...records];
}

function dropIns({ units }: ApplicationPaths): string[] {
  return filesIn(units)
    .map((name) => join(units, name, dropInName))
    .filter(existsSync);
}

async function removeDropIns(files: readonly string[]): Promise<void> {
  for (const file of files) {
    await rm(file, { force: true });
    if (filesIn(dirname(file)).length === 0) await rmdir(dirname(file));
  }
}
