/** Where a node has its old version of PostgreSQL, where it gets the new one, and whether that is possible. */
import { readdir, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import type { UpgradeFacts } from "@bulkhead/core/mscs";
import type { BackupContext } from "../backups/context.ts";
import { exists } from "../backups/programs.ts";
import { shortageIn, sizeOfData } from "../backups/room.ts";
import { readDependents } from "../restores/restore-plan.ts";
import { type DatabaseNames, pairOf, requireDatabase } from "../server/database.ts";
import type { Location } from "../server/layout.ts";
import type { LocalServer } from "../server/psql.ts";

/** The records of tasks store it. */
export interface UpgradePlace {
  node: string;
  from: Location;
  to: Omit<Location, "programs">;
  /** The running server, and the file with its declared settings. */
  server: LocalServer;
  declared: string;
  /** Ends the names of the old version's data and postgresql.conf. */
  suffix: string;
}

/** Debian's tools and the resource agent know a cluster by its postgresql.conf, so the file has this name until the switch. */
export const pendingConfigOf = ({ to }: UpgradePlace): string => `${to.config}.bulkhead`;
export const retiredConfigOf = ({ from, suffix }: UpgradePlace): string => `${from.config}.old-${suffix}`;
export const keptDataOf = ({ from, suffix }: UpgradePlace): string => `${from.data}.old-${suffix}`;

/** The rehearsal's findings for initdb, and the new control file after pg_upgrade. */
export const notesOf = ({ to }: UpgradePlace): Record<"initdb" | "control", string> => ({
  initdb: join(dirname(to.config), "bulkhead-initdb.json"),
  control: join(dirname(to.config), "bulkhead-control"),
});

/** The directory of VERSION/NAME, with another version. */
const besideOf = (cluster: string, major: string): string =>
  join(dirname(dirname(cluster)), major, basename(cluster));

const isOfVersion = (cluster: string, major: string): boolean => basename(dirname(cluster)) === major;

/** The data keeps its path, unless that names the version, is not declared, and can be renamed within its file system. */
async function newDataOf({ data, major }: Location, next: string, isDeclared: boolean): Promise<string> {
  if (isDeclared || !isOfVersion(data, major)) return data;
  const moved = besideOf(data, next);
  const parent = await stat(dirname(moved)).catch(() => stat(dirname(dirname(moved))));
  return parent.dev === (await stat(dirname(data))).dev ? moved : data;
}

export async function placeUpgrade(
  host: BackupContext,
  { major, suffix, ...names }: DatabaseNames & { major: string; suffix: string },
): Promise<UpgradePlace> {
  const { node, paths } = host;
  const { resource, id } = requireDatabase(node, pairOf(host.policy), names);
  const from = await host.locate(names);
  const data = await newDataOf(from, major, Boolean(resource.dataDir));
  return {
    node,
    from,
    to: { data, major, config: join(besideOf(dirname(from.config), major), basename(from.config)) },
    server: { programs: from.programs, port: resource.port, socketDirectory: paths.sockets },
    declared: join(paths.config, id, "settings.conf"),
    suffix,
  };
}

export async function readUpgradeFacts(
  host: BackupContext,
  request: DatabaseNames & { major: string },
): Promise<UpgradeFacts> {
  const { run } = host;
  const { from, to, server } = await placeUpgrade(host, { ...request, suffix: "" });
  const needed = [to.config, ...(to.data === from.data ? [] : [to.data])];
  const found = await Promise.all(needed.map((path) => exists(run, path)));
  return {
    major: from.major,
    isDebianCluster:
      from.config.startsWith("/etc/postgresql/") && isOfVersion(dirname(from.config), from.major),
    hasTablespaces: (await readdir(join(from.data, "pg_tblspc"))).length > 0,
    occupied: needed[found.indexOf(true)] ?? null,
    shortage: await shortageIn(dirname(from.data), await sizeOfData(run, from.data)),
    ...(await readDependents(run, server)),
  };
}
