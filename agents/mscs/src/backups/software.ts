/** Installs pgBackRest, and the PostgreSQL server that a backup machine needs for its restore tests. */
import { mkdir, rm, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { errorText } from "@bulkhead/core/fleet";
import { type Execute, executeOk, missingPrograms, thisDistribution } from "@bulkhead/pacemaker";
import { unsandboxed } from "../outside-sandbox.ts";

const noClusterFile = "/etc/postgresql-common/createcluster.d/bulkhead.conf";

async function install(run: Execute, packages: string): Promise<void> {
  const script = `${thisDistribution().installUnattended} ${packages}`;
  await executeOk(unsandboxed(run), ["sh", "-c", script], { timeoutMs: 900_000 });
}

/** Resolves with its minor version, such as 45 for 2.45. */
export async function ensurePgBackRest(run: Execute): Promise<number> {
  if ((await missingPrograms(["pgbackrest"])).length > 0) {
    const hint = thisDistribution().family === "redhat" ? " It is in the EPEL and PGDG repositories." : "";
    await install(run, "pgbackrest").catch((error: unknown) => {
      throw new Error(`pgBackRest could not be installed.${hint} ${errorText(error)}`);
    });
    // Debian enables the package's own server, which would fail at every boot because it has no certificate.
    await run("systemctl", ["disable", "pgbackrest.service"], { timeoutMs: 90_000 });
  }
  const output = await executeOk(run, ["pgbackrest", "version"]);
  const [, major = "0", minor = "0"] = /(\d+)\.(\d+)/.exec(output) ?? [];
  const version = (Number(major) - 2) * 1_000 + Number(minor);
  if (version < 37)
    throw new Error(`pgBackRest ${major}.${minor} has no TLS server. Install version 2.37 or newer.`);
  return version;
}

/** The directory of that version's programs, or null. */
export async function findServer(run: Execute, major: string): Promise<string | null> {
  const directories = [
    `/usr/lib/postgresql/${major}/bin`,
    `/usr/pgsql-${major}/bin`,
    `/usr/lib/postgresql${major}/bin`,
    "/usr/bin",
  ];
  for (const directory of directories) {
    if ((await missingPrograms([`${directory}/postgres`])).length > 0) continue;
    const { stdout } = await run(`${directory}/postgres`, ["-V"]);
    if (/\d+/.exec(stdout)?.[0] === major) return directory;
  }
  return null;
}

export async function installServer(run: Execute, major: string): Promise<string> {
  if (!/^\d+$/.test(major)) throw new Error(`${major} is not a major version of PostgreSQL.`);
  if ((await findServer(run, major)) !== null) return `PostgreSQL ${major} is installed.`;
  const fix = `Add a package repository that has PostgreSQL ${major} to the backup machine, or install that version there.`;
  await installPackagesOf(run, major).catch((error: unknown) => {
    throw new Error(`PostgreSQL ${major} could not be installed. ${fix} ${errorText(error)}`);
  });
  if ((await findServer(run, major)) === null)
    throw new Error(`The distribution has another version of PostgreSQL than ${major}. ${fix}`);
  return `Installed PostgreSQL ${major}.`;
}

/** With the sources of the locales, from which a restore test builds those of the database. */
async function installPackagesOf(run: Execute, major: string): Promise<void> {
  const { family, packages } = thisDistribution();
  if (family !== "debian") {
    const locales = family === "redhat" ? "glibc-locale-source" : "glibc-i18ndata";
    return install(run, `postgresql${major}-server postgresql${major}-contrib ${locales}`).catch(() =>
      install(run, `${packages.postgresql} ${locales}`),
    );
  }
  await mkdir(dirname(noClusterFile), { recursive: true });
  await writeFile(noClusterFile, "create_main_cluster = false\n");
  try {
    await install(run, `postgresql-${major} locales`);
  } finally {
    await rm(noClusterFile, { force: true });
  }
}
