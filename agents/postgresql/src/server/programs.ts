/** Finds the programs of the PostgreSQL server on this node. */

import { readdir } from "node:fs/promises";
import { installCommand } from "@bulkhead/core/fleet";
import type { MscsPolicy, MscsResource } from "@bulkhead/core/mscs";
import { type Execute, missingPrograms, thisDistribution } from "@bulkhead/runtime";

/** The versioned directories of Debian, of PostgreSQL's own RPM repository and of SUSE, and then that of the other distributions. */
async function directoriesWith(program: string): Promise<string[]> {
  const versions = await Promise.all(
    Object.entries({
      "/usr/lib/postgresql": /^\d+$/,
      "/usr": /^pgsql-\d+$/,
      "/usr/lib": /^postgresql\d+$/,
    }).map(async ([parent, form]) => {
      const names = await readdir(parent).catch(() => []);
      return names.filter((name) => form.test(name)).map((name) => `${parent}/${name}/bin`);
    }),
  );
  const directories = [...versions.flat(), "/usr/bin"];
  const missing = await missingPrograms(directories.map((path) => `${path}/${program}`));
  return directories.filter((path) => !missing.includes(`${path}/${program}`));
}

/** The directory of that version's programs, or null. */
export async function findServer(run: Execute, major: string): Promise<string | null> {
  for (const directory of await directoriesWith("postgres"))
    if (/\d+/.exec((await run(`${directory}/postgres`, ["-V"])).stdout)?.[0] === major) return directory;
  return null;
}

/**
 * Fills in every missing `binDir`. Debian and Ubuntu install servers in versioned directories and have no
 * /usr/bin/pg_ctl, unlike other distributions. Both nodes must get the same result, because they share one
 * CIB.
 */
export async function withPostgresPrograms(policy: MscsPolicy): Promise<MscsPolicy> {
  const needed = policy.groups.some((group) => group.resources.some(lacksBinDir));
  if (!needed) return policy;
  const binDir = await findPostgres();
  const groups = policy.groups.map((group) => ({
    ...group,
    resources: group.resources.map((resource) =>
      lacksBinDir(resource) ? { ...resource, binDir } : resource,
    ),
  }));
  return { ...policy, groups };
}

function lacksBinDir(resource: MscsResource): resource is Extract<MscsResource, { type: "postgresql" }> {
  return resource.type === "postgresql" && resource.binDir === null;
}

async function findPostgres(): Promise<string> {
  const found = await directoriesWith("pg_ctl");
  if (found.includes("/usr/bin")) return "/usr/bin";
  const [only, ...others] = found;
  if (only === undefined)
    throw new Error(
      `No PostgreSQL server is installed on this node. Run: ${installCommand(thisDistribution(), ["postgresql"])}`,
    );
  if (others.length > 0) {
    throw new Error(
      `More than one PostgreSQL server is installed (${found.join(", ")}). Set binDir in the fleet file`,
    );
  }
  return only;
}
