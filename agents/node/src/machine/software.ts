/** Finds the cluster software and the PostgreSQL servers that are installed below a root directory. */
import { accessSync, constants, globSync } from "node:fs";
import { join } from "node:path";
import type { Tier } from "@bulkhead/core/firewall";
import { nodePurposes } from "@bulkhead/core/fleet";
import { textOf } from "../base/system-files.ts";

/** The programs by which each purpose's packages are detected. */
const programs = {
  wlbs: ["nft"],
  mscs: ["corosync", "pacemakerd", "corosync-qdevice", "crm_mon"],
  witness: ["corosync-qnetd"],
};

export function preparedServices(root: string): Tier[] {
  return nodePurposes
    .map(({ service }) => service)
    .filter((service) => programs[service].every((program) => isInstalled(program, root)));
}

function isInstalled(program: string, root: string): boolean {
  return ["usr/sbin", "usr/bin", "sbin", "bin"].some((folder) => {
    try {
      accessSync(join(root, folder, program), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

export function postgresPrograms(root: string): string[] {
  return globSync("usr/{lib/postgresql/*/,pgsql-*/,}bin/postgres", { cwd: root }).map((file) =>
    join(root, file),
  );
}

/** The major version of each database cluster in the distributions' default places. */
export function postgresClusters(root: string): string[] {
  const debian = globSync("etc/postgresql/*/*/postgresql.conf", { cwd: root }).map(
    (file) => file.split("/")[2] ?? "",
  );
  const others = globSync("var/lib/pgsql/{,*/}data/PG_VERSION", { cwd: root });
  return [...debian, ...others.map((file) => textOf(join(root, file)).trim())];
}
