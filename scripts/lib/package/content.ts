/**
 * Lays out the package: the bundled programs, and the files that they read at the same paths as in the checkout. A module
 * therefore finds its files by the same relative path, whether it runs from source or from the bundle.
 */
import fs from "node:fs";
import path from "node:path";
import { build } from "esbuild";
import { bundleProgram } from "../../../apps/cli/build.mjs";
import type rootManifest from "../../../package.json";
import { nodePackage, root } from "../../bootstrap.mjs";
import { requireBanner } from "../bundling.mjs";
import { sources } from "../product.ts";
import { run } from "../run.ts";
import { UserError } from "../steps.ts";
import { collectLicenses } from "./licenses.ts";

export const manifest = JSON.parse(
  fs.readFileSync(path.join(root, "package.json"), "utf8"),
) as typeof rootManifest;

/** Files that the programs read, and the documentation. */
const copied = [
  "CHANGELOG.md",
  "LICENSE",
  "README.md",
  "docs",
  "prisma/migrations",
  "packages/api/dist/openapi.json",
  "packages/db/postgres-package",
  "apps/lab/files",
  "apps/lab/fleet.yaml",
  "apps/lab/fleet-pair-2.yaml",
  "apps/lab/fleet-recommended.yaml",
  "apps/lab/fleet-replicated.yaml",
  "agents/node/install.sh.template",
  "agents/node/dist/agent.tgz",
  "agents/node/dist/manifest.json",
];

/** Writes the package's files into `directory`. `consoleDir` is the built console. */
export async function assemble(
  directory: string,
  consoleDir = path.join(root, "apps/console/out"),
): Promise<void> {
  fs.cpSync(consoleDir, path.join(directory, "apps/console/out"), { recursive: true });
  for (const name of copied)
    fs.cpSync(path.join(root, name), path.join(directory, name), { recursive: true, dereference: true });
  fs.mkdirSync(path.join(directory, "bin"));
  fs.copyFileSync(path.join(root, "apps/cli/bin/bulkhead.mjs"), path.join(directory, "bin/bulkhead.mjs"));
  fs.chmodSync(path.join(directory, "bin/bulkhead.mjs"), 0o755);
  const inputs = await bundleProgram({
    outdir: path.join(directory, "dist"),
    place: path.join(root, "dist"),
    version: manifest.version,
    // Node refuses to run TypeScript below node_modules, so the start script is bundled too.
    others: {
      ...sources,
      start: "scripts/start.ts",
      planning: "apps/controller/src/features/deployments/planning/thread-program.ts",
    },
  });
  await addLabPrograms(directory);
  fs.writeFileSync(
    path.join(directory, "third-party-licences.txt"),
    collectLicenses(Object.values(inputs).flat()),
  );
  writeManifest(directory);
  rejectCheckoutPath(directory);
}

/** Bundles the programs that run on lab nodes, under the file names that their systemd units use. */
async function addLabPrograms(directory: string): Promise<void> {
  await build({
    absWorkingDir: root,
    bundle: true,
    format: "esm",
    platform: "node",
    entryPoints: ["apps/lab/src/webapp.ts", "apps/lab/src/traffic.ts"],
    outdir: path.join(directory, "apps/lab/src"),
    outExtension: { ".js": ".ts" },
    banner: { js: requireBanner },
  });
}

/** Adds the pinned Node, for installations in which npm does not fetch it. It exists only for Linux. */
export function addRuntime(directory: string): void {
  if (process.platform !== "linux") return;
  for (const file of ["package.json", "LICENSE", "bin/node"])
    fs.cpSync(path.join(root, nodePackage, file), path.join(directory, nodePackage, file));
  writeManifest(directory, { bundleDependencies: manifest.bundleDependencies });
}

function writeManifest(directory: string, more: object = {}): void {
  fs.writeFileSync(
    path.join(directory, "package.json"),
    `${JSON.stringify({ ...packageManifest(), ...more }, null, 2)}\n`,
  );
}

/** A file with the checkout's path in it would work only on this machine, and would leak that path. */
function rejectCheckoutPath(directory: string): void {
  const names = fs
    .readdirSync(directory, { recursive: true, encoding: "utf8" })
    .map((name) => path.join(directory, name));
  const leaking = names.filter((name) => fs.statSync(name).isFile() && fs.readFileSync(name).includes(root));
  if (leaking.length > 0)
    throw new UserError(
      `The checkout's path ${root} appears in ${leaking.join(", ")}.`,
      "Find the build step that writes it.",
    );
}

function packageManifest(): object {
  const { name, version, description, license, type, engines, optionalDependencies } = manifest;
  return {
    name,
    version,
    description,
    license,
    type,
    engines,
    bin: { bulkhead: "bin/bulkhead.mjs" },
    optionalDependencies,
  };
}

/** Packs `directory` into `target` and returns the tarball's path. */
export async function packForNpm(directory: string, target: string): Promise<string> {
  const args = ["pack", "--json", "--ignore-scripts", "--pack-destination", target];
  const [{ filename }] = JSON.parse(await run("npm", args, { cwd: directory })) as [{ filename: string }];
  return path.join(target, filename);
}
