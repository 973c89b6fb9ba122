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
