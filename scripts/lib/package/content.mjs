/**
 * The files of the package: the programs as one bundle, and beside it what they read, in the folders of the checkout. So a module finds
 * its files by the same way from its own place, whether it runs from source or from the bundle.
 */
import fs from "node:fs";
import path from "node:path";
import { build } from "esbuild";
import { bundleProgram } from "../../../apps/cli/build.mjs";
import { requireBanner } from "../bundling.mjs";
import { sources } from "../product.mjs";
import { run } from "../run.mjs";
import { root } from "../setup.mjs";
import { Halt } from "../steps.mjs";
import { licences } from "./licences.mjs";

const manifest = JSON.parse(fs.readFileSync(path.join(root, "package.json"), "utf8"));

/** What the programs read, and what people do. */
const copied = [
  "LICENSE",
  "README.md",
  "docs",
  "prisma/migrations",
  "packages/db/postgres-package",
  "apps/lab/files",
  "apps/lab/fleet.yaml",
  "apps/lab/fleet-pair-2.yaml",
  "agents/node/install.sh.template",
  "agents/node/dist/agent.tgz",
  "agents/node/dist/manifest.json",
];

/**
 * @param {string} directory  where the package begins
 * @param {string} [consoleDir]  the built console
 */
export async function layOut(directory, consoleDir = path.join(root, "apps/console/out")) {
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
    others: { ...sources, planning: "apps/controller/src/planning/thread-program.ts" },
  });
  await addLab(directory);
  fs.writeFileSync(path.join(directory, "third-party-licences.txt"), licences(Object.values(inputs).flat()));
  writeManifest(directory);
  refuseOwnPlace(directory);
}

/** Its start, with the modules that this imports, and the programs of its nodes, each in one file under the name that its unit has. */
async function addLab(directory) {
  const common = { absWorkingDir: root, bundle: true, format: "esm", platform: "node" };
  const start = await build({ ...common, entryPoints: ["scripts/start.mjs"], write: false, metafile: true });
  for (const name of Object.keys(start.metafile.inputs))
    fs.cpSync(path.join(root, name), path.join(directory, name));
  await build({
    ...common,
    entryPoints: ["apps/lab/src/webapp.ts", "apps/lab/src/traffic.ts"],
    outdir: path.join(directory, "apps/lab/src"),
    outExtension: { ".js": ".ts" },
    banner: { js: requireBanner },
  });
}

export const runtime = `node_modules/node-linux-${process.arch}`;

/** For a package whose Node npm does not fetch. Only Linux has one. @param {string} directory */
export function addRuntime(directory) {
  if (process.platform !== "linux") return;
  for (const file of ["package.json", "LICENSE", "bin/node"])
    fs.cpSync(path.join(root, runtime, file), path.join(directory, runtime, file));
  writeManifest(directory, { bundleDependencies: manifest.bundleDependencies });
}

function writeManifest(directory, more = {}) {
  fs.writeFileSync(
    path.join(directory, "package.json"),
    `${JSON.stringify({ ...packageManifest(), ...more }, null, 2)}\n`,
  );
}

/** What names this checkout works on this machine alone, and tells others about it. */
function refuseOwnPlace(directory) {
  const names = fs.readdirSync(directory, { recursive: true }).map((name) => path.join(directory, name));
  const telling = names.filter((name) => fs.statSync(name).isFile() && fs.readFileSync(name).includes(root));
  if (telling.length > 0)
    throw new Halt(`${telling.join(", ")} would name ${root}.`, "Find out what writes it there.");
}

function packageManifest() {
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

/** @returns {Promise<string>} the file */
export async function packForNpm(directory, target) {
  const args = ["pack", "--json", "--ignore-scripts", "--pack-destination", target];
  const [{ filename }] = JSON.parse(await run("npm", args, { cwd: directory }));
  return path.join(target, filename);
}
