/** Installs pgBackRest, and the PostgreSQL server that a restore test, a copy or an upgrade needs. */

import { stat } from "node:fs/promises";
import { join } from "node:path";
import { errorText } from "@bulkhead/core/fleet";
import { firstVersionWith, hasFeature } from "@bulkhead/core/mscs";
import {
  type Execute,
  executeOk,
  missingPrograms,
  searchPath,
  thisDistribution,
  unsandboxed,
  withClusterSetting,
} from "@bulkhead/runtime";
import { findServer } from "../server/programs.ts";

async function install(run: Execute, packages: string): Promise<void> {
  const script = `${thisDistribution().installUnattended} ${packages}`;
  await executeOk(unsandboxed(run), ["sh", "-c", script], { timeoutMs: 900_000 });
}

/** Changes when the program is replaced. Null if it is not installed. */
export async function programStamp(): Promise<string | null> {
  for (const directory of searchPath) {
    const found = await stat(join(directory, "pgbackrest")).catch(() => null);
    if (found) return `${directory} ${found.ino} ${found.ctimeMs}`;
  }
  return null;
}

const versionIn = (text: string): string | null => /\d+\.\d+(\.\d+)?/.exec(text)?.[0] ?? null;

async function installedVersion(run: Execute): Promise<string> {
  return versionIn(await executeOk(run, ["pgbackrest", "version"])) ?? "0.0";
}

/** The installed version, or else the one in the package lists. Null if they don't say. */
export async function expectedVersion(run: Execute): Promise<string | null> {
  if ((await programStamp()) !== null) return installedVersion(run);
  const script = {
    debian: "apt-cache policy pgbackrest | grep Candidate:",
    redhat: "dnf -qC repoquery --latest-limit=1 --queryformat '%{version}' pgbackrest",
    suse: "zypper -q --no-refresh info pgbackrest | grep ^Version",
  }[thisDistribution().family];
  return versionIn((await unsandboxed(run)("sh", ["-c", script])).stdout);
}

/** Resolves with its version. */
export async function ensurePgBackRest(run: Execute): Promise<string> {
  if ((await missingPrograms(["pgbackrest"])).length > 0) {
    const hint = thisDistribution().family === "redhat" ? " It is in the EPEL and PGDG repositories." : "";
    await install(run, "pgbackrest").catch((error: unknown) => {
      throw new Error(`pgBackRest could not be installed.${hint} ${errorText(error)}`);
    });
    // Debian enables the package's own server, which would fail at every boot because it has no certificate.
    await run("systemctl", ["disable", "pgbackrest.service"], { timeoutMs: 90_000 });
  }
  const version = await installedVersion(run);
  if (!hasFeature(version, "tlsServer"))
    throw new Error(
      `pgBackRest ${version} has no TLS server. Install version ${firstVersionWith("restores")} or newer.`,
    );
  return version;
}

/** `like` is the version whose extensions the new one gets. */
export async function installServer(run: Execute, major: string, like?: string): Promise<string> {
  if (!/^\d+$/.test(major)) throw new Error(`${major} is not a major version of PostgreSQL.`);
  const result = await ensureServer(run, major);
  // An extension may be unused, or have no package. An upgrade's rehearsal names those that the data needs.
  for (const name of like === undefined ? [] : await extensionPackagesOf(run, like))
    await install(run, `postgresql-${major}-${name}`).catch(() => {});
  return result;
}

async function extensionPackagesOf(run: Execute, major: string): Promise<string[]> {
  const { stdout } = await run("dpkg-query", [
    "-W",
    "-f",
    "${db:Status-Abbrev}${Package}\n",
    `postgresql-${major}-*`,
  ]);
  return stdout.match(/(?<=^ii postgresql-\d+-)[\w.+-]+$/gm) ?? [];
}

async function ensureServer(run: Execute, major: string): Promise<string> {
  if ((await findServer(run, major)) !== null) return `PostgreSQL ${major} is installed.`;
  const fix = `Add a package repository that has PostgreSQL ${major} to that machine, or install that version there.`;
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
  await withClusterSetting("create_main_cluster = false", () => install(run, `postgresql-${major} locales`));
}
