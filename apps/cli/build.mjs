/**
 * Builds the command line, and the controller that it can start, as one program whose parts are loaded when a command needs them. In a
 * checkout, `node apps/cli/build.mjs` puts it into `dist`, with a list of the files that it is made of: when one of them has changed,
 * `bin/bulkhead.mjs` runs the source.
 */
import fs from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const here = path.dirname(fileURLToPath(import.meta.url));
const root = path.resolve(here, "../..");

/** CommonJS packages inside the bundle still ask for Node's own modules with `require`. */
export const requireBanner =
  'import { createRequire as bulkheadRequire } from "node:module"; const require = bulkheadRequire(import.meta.url);';

/**
 * @param {object} options
 * @param {string} options.outdir
 * @param {string} options.place  folder of the checkout in whose place it will be
 * @param {string} [options.version]  of an installed program; in a checkout it has none
 * @param {Record<string, string>} [options.others]  more programs that share its parts: name and source
 * @returns {Promise<string[]>} the files of the checkout that are in it
 */
export async function bundleProgram({ outdir, place, version, others }) {
  const { metafile } = await build({
    entryPoints: { bulkhead: path.join(here, "src/main.ts"), ...others },
    outdir,
    absWorkingDir: root,
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "node",
    target: "node22.18",
    outExtension: { ".js": ".mjs" },
    chunkNames: "[hash]",
    banner: { js: requireBanner },
    define: {
      ...(version === undefined ? {} : { bulkheadVersion: JSON.stringify(version) }),
      // Optional native helpers: not in the bundle, so not to be looked for.
      "process.env.WS_NO_BUFFER_UTIL": '"1"',
      "process.env.WS_NO_UTF_8_VALIDATE": '"1"',
    },
    legalComments: "none",
    plugins: [keepsItsPlace(place)],
    metafile: true,
    logLevel: "warning",
  });
  return Object.keys(metafile.inputs);
}

/** `import.meta.url` of our own modules stays what it is in the checkout, seen from the one folder of the bundle. */
const keepsItsPlace = (place) => ({
  name: "keeps-its-place",
  setup(plugins) {
    plugins.onLoad({ filter: /\/(apps|packages)\/[^/]+\/src\/.*\.ts$/ }, ({ path: file }) => {
      const text = fs.readFileSync(file, "utf8");
      if (!text.includes("import.meta.url")) return null;
      const own = JSON.stringify(path.relative(place, file));
      return {
        contents: text.replaceAll("import.meta.url", `new URL(${own}, import.meta.url).href`),
        loader: "ts",
      };
    });
  },
});

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const outdir = path.join(here, "dist");
  fs.rmSync(outdir, { recursive: true, force: true });
  const inputs = await bundleProgram({ outdir, place: outdir });
  const sources = [...inputs.filter((name) => !name.includes("node_modules/")), "package-lock.json"];
  const facts = sources.map((name) => {
    const { size, mtimeMs } = fs.statSync(path.join(root, name));
    return [name, size, mtimeMs];
  });
  fs.writeFileSync(path.join(outdir, "sources.json"), JSON.stringify(facts));
}
