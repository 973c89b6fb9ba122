/** Finds the programs of the PostgreSQL server on this node. */

import { readdir } from "node:fs/promises";
import { installCommand } from "@bulkhead/core/fleet";
import type { MscsPolicy, MscsResource } from "@bulkhead/core/mscs";
import { missingPrograms, thisDistribution } from "@bulkhead/runtime";

/** Versioned server directories, as used by Debian and by PostgreSQL's own RPM repository. */
const versionedServers = [
  { parent: "/usr/lib/postgresql", form: /^\d+$/ },
  { parent: "/usr", form: /^pgsql-\d+$/ },
];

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
  if ((await missingPrograms(["/usr/bin/pg_ctl"])).length === 0) return "/usr/bin";
  const versions = await Promise.all(
    versionedServers.map(async ({ parent, form }) => {
      const names = await readdir(parent).catch(() => []);
      return names.filter((name) => form.test(name)).map((name) => `${parent}/${name}/bin`);
    }),
  );
  const directories = versions.flat();
  const missing = await missingPrograms(directories.map((path) => `${path}/pg_ctl`));
  const found = directories.filter((path) => !missing.includes(`${path}/pg_ctl`));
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
