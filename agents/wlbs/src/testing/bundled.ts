/** Bundles test agents to save CPU time: the tests start dozens, and each would load hundreds of modules twice. */
import { cpSync } from "node:fs";
import { basename, join } from "node:path";
import { buildSync } from "esbuild";

/** Writes `NAME.mjs` into the directory for the program and its thread, and returns the program's path. */
export function bundled(program: string, thread: string, directory: string): string {
  buildSync({
    entryPoints: [program, thread],
    outdir: directory,
    outExtension: { ".js": ".mjs" },
    bundle: true,
    format: "esm",
    platform: "node",
    banner: {
      js: 'import { createRequire as requireFor } from "node:module"; const require = requireFor(import.meta.url);',
    },
    logLevel: "error",
  });
  cpSync(new URL("../../../mscs/ocf/.tickle", import.meta.url), join(directory, "ocf/.tickle"));
  return join(directory, `${basename(program, ".ts")}.mjs`);
}
