/**
 * Bundles the CLI, with the controller next to it. In a checkout, `node apps/cli/build.mjs`
 * writes both to `dist` along with lists of their inputs. If an input changes, `bin/bulkhead.mjs` runs the
 * source instead.
 */
import fs from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { modulesOnlyDefine, requireBanner } from "../../scripts/lib/bundling.mjs";

const here = path.dirname(fileURLToPath(import.meta.url));
const root = path.resolve(here, "../..");

/**
 * @param {object} options
 * @param {string} options.outdir
 * @param {string} options.place  the checkout directory that corresponds to the bundle's location
 * @param {string} [options.version]  the version of an installed build; a checkout has none
 * @param {Record<string, string>} [options.others]  extra entry points that share the controller's chunks
 * @returns {Promise<{ commandLine: string[], server: string[] }>} the input files of each bundle
 */
export async function bundleProgram({ outdir, place, version, others }) {
  const common = {
    outdir,
    absWorkingDir: root,
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node26",
    outExtension: { ".js": ".mjs" },
    chunkNames: "[hash]",
    banner: { js: requireBanner },
    define: {
      ...(version === undefined ? {} : { bulkheadVersion: JSON.stringify(version) }),
      // These optional native addons are not bundled, so don't try to load them.
      "process.env.WS_NO_BUFFER_UTIL": '"1"',
      "process.env.WS_NO_UTF_8_VALIDATE": '"1"',
    },
    legalComments: "none",
    metafile: true,
    logLevel: "warning",
  };
  const [commandLine, server] = await Promise.all([
    build({
      ...common,
      entryPoints: { bulkhead: path.join(here, "src/main.ts") },
      minifyWhitespace: true,
      minifySyntax: true,
      lineLimit: 200,
      // Two thirds of the code is only for a few commands, and Node would parse it for all.
      splitting: true,
      plugins: [externalServer, preserveImportMetaUrl(place), modulesOnlyDefine],
    }),
    build({
      ...common,
      entryPoints: { server: serverModule, ...others },
      splitting: true,
      plugins: [preserveImportMetaUrl(place)],
    }),
  ]);
  const filesOf = ({ metafile }) => Object.keys(metafile.inputs);
  return { commandLine: filesOf(commandLine), server: filesOf(server) };
}

const serverModule = "@bulkhead/controller/server";

/** Keeps the server external. With shared chunks, every command would load the controller's code too. */
const externalServer = {
  name: "server-apart",
  setup(plugins) {
    plugins.onResolve({ filter: new RegExp(`^${serverModule}$`) }, () => ({
      path: "./server.mjs",
      external: true,
    }));
  },
};

/** Rewrites `import.meta.url` in our modules so that it still points at their original location. */
const preserveImportMetaUrl = (place) => ({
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
  for (const [part, files] of Object.entries(inputs)) {
    const sources = [...files.filter((name) => !name.includes("node_modules/")), "package-lock.json"];
    const facts = sources.map((name) => {
      const { size, mtimeMs } = fs.statSync(path.join(root, name));
      return [name, size, mtimeMs];
    });
    fs.writeFileSync(path.join(outdir, `${part}-sources.json`), JSON.stringify(facts));
  }
}
