/** Installs versions of PostgreSQL on the pair's nodes, and leaves this machine's own as it is. */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { nodes, sh } from "../replicated/pair.ts";
import { labData, runProgram } from "../system.ts";

const debianRoot = "/usr/lib/postgresql";
/** Where a node keeps the versions that it has inherited, out of the resource agent's sight. */
const inherited = "/usr/lib/postgresql.inherited";

/** The version of this machine's Debian package. */
export const packagedVersion = Math.max(
  ...readdirSync(debianRoot)
    .filter((version) => existsSync(join(debianRoot, version, "bin/postgres")))
    .map(Number),
);

export const isMissing = (program: string): boolean =>
  spawnSync("sh", ["-c", `command -v ${program}`]).status !== 0;

export async function onBoth(script: string): Promise<string[]> {
  return Promise.all(nodes.map((node) => sh(node, script)));
}

/** Leaves only a psql for the tests. */
export async function removePrograms(): Promise<void> {
  await onBoth(`[ -d ${inherited} ] || mv ${debianRoot} ${inherited}
    rm -rf ${debianRoot} /usr/pgsql-*; mkdir ${debianRoot}
    ln -sf ${inherited}/${packagedVersion}/bin/psql /usr/local/bin/psql`);
}

/** Uses Debian's package if it belongs in `prefix`, and otherwise conda-forge's build. */
export async function installPrograms(version: number, prefix = `${debianRoot}/${version}`): Promise<void> {
  if (prefix === `${debianRoot}/${packagedVersion}`) {
    await onBoth(`cp -a ${inherited}/${version} ${prefix}`);
    return;
  }
  // Nodes cannot download anything, but each sees a directory of this machine as /run/lab.
  const name = `programs${prefix.replaceAll("/", "-")}`;
  const shared = (node: string) => join(labData, "lab/nodes", node, "share", name);
  if (!existsSync(shared("db-2"))) {
    const source = ["--override-channels", "--channel", "conda-forge", `postgresql=${version}`, "tzdata"];
    await run("micromamba", [
      "create",
      "--yes",
      "--prefix",
      shared("db-1"),
      "--relocate-prefix",
      prefix,
      ...source,
    ]);
    await run("cp", ["-al", shared("db-1"), shared("db-2")]);
  }
  await onBoth(`ln -s /run/lab/${name} ${prefix}`);
}

async function run(file: string, args: string[]): Promise<void> {
  const { code, stderr } = await runProgram(file, args);
  expect(code, stderr).toBe(0);
}
