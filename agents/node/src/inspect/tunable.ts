/** Reads what decides the settings that `init` proposes for this machine's PostgreSQL, which need not be running. */
import { existsSync, globSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { dirname, join } from "node:path";
import { assignmentsIn, chosenSettings } from "@bulkhead/core/fleet/postgresql";
import type { Survey } from "@bulkhead/core/proposal";
import { readTextOrEmpty, usableMemoryBytes } from "@bulkhead/runtime";

/** Undefined unless there is one cluster. Also if it includes other files than those in conf.d, which may have the admin's own settings. */
export async function surveyTunable(root: string): Promise<Survey["tunable"]> {
  const find = (pattern: string): string[] =>
    globSync(pattern, { cwd: root }).map((file) => join(root, file));
  const [config, ...others] = find(
    "{etc/postgresql/*/*,var/lib/pgsql/data,var/lib/pgsql/*/data}/postgresql.conf",
  );
  if (config === undefined || others.length > 0) return undefined;
  const read = async (files: string[]): Promise<[string, string][]> =>
    assignmentsIn((await Promise.all(files.map(readTextOrEmpty))).join("\n"));
  const directory = dirname(config);
  const own = await read([
    config,
    ...globSync("conf.d/*.conf", { cwd: directory }).map((file) => join(directory, file)),
  ]);
  if (own.some(([name, value]) => name.startsWith("include") && value !== "conf.d")) return undefined;
  const elsewhere = own.findLast(([name]) => name === "data_directory")?.[1];
  const data = elsewhere === undefined ? directory : join(root, elsewhere);
  const [major] = (await readTextOrEmpty(join(data, "PG_VERSION"))).split("\n");
  const disk = await statfs(join(data, "pg_wal")).catch(() => null);
  if (!major || disk === null) return undefined;
  const libraries = [
    `usr/lib/postgresql/${major}/lib`,
    `usr/pgsql-${major}/lib`,
    `usr/lib/postgresql${major}/lib64`,
    "usr/lib64/pgsql",
  ];
  return {
    memoryBytes: await usableMemoryBytes(),
    freeBytes: disk.bavail * disk.bsize,
    hasStatements: libraries.some((path) => existsSync(join(root, path, "pg_stat_statements.so"))),
    chosen: chosenSettings([...own, ...(await read([join(data, "postgresql.auto.conf")]))]),
  };
}
