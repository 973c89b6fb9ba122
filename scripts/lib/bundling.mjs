/** What the bundles of agent and command line share, so that each loads no more than it uses. */

/** CommonJS packages inside the bundle still ask for Node's own modules with `require`. */
export const requireBanner =
  'import { createRequire as bulkheadRequire } from "node:module"; const require = bulkheadRequire(import.meta.url);';

/**
 * No module of a package does anything but define things, so a module that nobody uses is left out. Without this
 * word an entry would carry every module that its packages mention, the other half's among them.
 */
export const modulesOnlyDefine = {
  name: "modules-only-define",
  setup(plugins) {
    plugins.onResolve({ filter: /^(@bulkhead\/|\.)/ }, async (args) => {
      if (
        args.pluginData === "resolved" ||
        (!args.importer.includes("/packages/") && args.path.startsWith("."))
      )
        return null;
      const { path, errors } = await plugins.resolve(args.path, {
        importer: args.importer,
        resolveDir: args.resolveDir,
        kind: args.kind,
        pluginData: "resolved",
      });
      return errors.length > 0 ? { errors } : { path, sideEffects: false };
    });
  },
};

/** Those of Node's modules that are plain objects, and that no bundled code writes to. */
const plainBuiltins =
  /^node:(child_process|crypto|fs|http|https|net|os|readline|tls|util|zlib|\w+\/promises)$/;

/**
 * Loads such a module when one of its names is first used. An `import` would load it at the start and read all of its exports; for
 * `node:http` that includes all of `fetch` and HTTP/2. The proxy is the prototype, because esbuild keeps that and copies own names.
 */
export const lazyBuiltins = {
  name: "lazy-builtins",
  setup(plugins) {
    plugins.onResolve({ filter: plainBuiltins }, ({ path }) => ({
      path,
      namespace: "builtin",
      sideEffects: false,
    }));
    plugins.onLoad({ filter: /./, namespace: "builtin" }, ({ path }) => ({
      contents: `let loaded;
        const get = (_, name) => name === "__esModule" ? false : (loaded ??= process.getBuiltinModule("${path}"))[name];
        module.exports = Object.create(new Proxy({}, { get }));`,
    }));
  },
};
