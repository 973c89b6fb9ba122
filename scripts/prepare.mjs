/**
 * `npm install -g git+URL`: npm clones the repository into its cache, runs this, and installs what it then finds there. So the clone is
 * built, and replaced by the package. In any other checkout this does nothing.
 */
import fs from "node:fs";
import path from "node:path";
import { root, setUpConsole, setUpControllerBuilds, setUpPackages } from "./lib/setup.mjs";
import { Halt, report } from "./lib/steps.mjs";

const { env } = process;
const isClone = /\/_cacache\/tmp\/git-clone[^/]+$/.test(root);
/** npm runs this twice: in an `npm install` of its own in the clone, and before it packs. */
const isFirstRun = fs.realpathSync(env.INIT_CWD ?? root) === root;
const isGlobal = env.npm_config_global === "true" || env.npm_config_location === "global";

async function main() {
  const prefix = isGlobal ? env.npm_config_global_prefix : undefined;
  if (prefix) makeRoom(prefix);
  // They are meant for the installation, and would reach the npm of the build.
  for (const name of ["global", "location", "prefix"]) delete env[`npm_config_${name}`];
  await setUpPackages();
  await setUpControllerBuilds();
  await setUpConsole();
  await becomePackage();
  if (prefix) linkCommand(prefix);
}

/** npm's install in the clone inherits -g, and puts a link to the clone where the package is to be unpacked. */
function makeRoom(prefix) {
  const place = path.join(prefix, "lib/node_modules/bulkhead");
  if (!fs.existsSync(place) || fs.realpathSync(place) !== root) return;
  fs.unlinkSync(place);
  fs.mkdirSync(place);
}

/** With its Node inside (`bundleDependencies`): that link has replaced whatever npm had fetched for the package. */
async function becomePackage() {
  const { layOut, addRuntime } = await import("./lib/package/content.mjs");
  const former = fs.readdirSync(root);
  const content = fs.mkdtempSync(path.join(root, "content-"));
  await layOut(content);
  addRuntime(content);
  for (const name of former) fs.rmSync(path.join(root, name), { recursive: true });
  for (const name of fs.readdirSync(content)) fs.renameSync(path.join(content, name), path.join(root, name));
}

/**
 * npm links the commands that the repository's package.json names, and that has none: with one, `npx bulkhead` in a checkout would read
 * all of node_modules at each call. `npm uninstall` goes by the package's own, and removes the link.
 */
function linkCommand(prefix) {
  const link = path.join(prefix, "bin/bulkhead");
  const target = "../lib/node_modules/bulkhead/bin/bulkhead.mjs";
  const found = fs.lstatSync(link, { throwIfNoEntry: false });
  if (found?.isSymbolicLink() && fs.readlinkSync(link) === target) return;
  if (found)
    throw new Halt(`${link} belongs to another installation.`, "Remove that one, then install again.");
  fs.mkdirSync(path.dirname(link), { recursive: true });
  fs.symlinkSync(target, link);
}

if (isClone && !isFirstRun) await main().catch((error) => process.exit(report(error)));
