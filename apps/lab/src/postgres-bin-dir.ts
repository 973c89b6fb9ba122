/** Finds the PostgreSQL binaries. The version varies: Debian 12 has 15, and Ubuntu 24.04 has 16. */
import { existsSync, readdirSync } from "node:fs";

const versions = "/usr/lib/postgresql";

/** The bin directory of the newest installed version, or null if there is none. */
export function postgresBinDir(): string | null {
  if (!existsSync(versions)) return null;
  const found = readdirSync(versions)
    .filter((version) => /^\d+$/.test(version) && existsSync(`${versions}/${version}/bin/initdb`))
    .sort((a, b) => Number(b) - Number(a));
  return found[0] === undefined ? null : `${versions}/${found[0]}/bin`;
}

/** The major version of those programs. */
export function postgresVersion(): string {
  return postgresBinDir()?.split("/").at(-2) ?? "";
}
