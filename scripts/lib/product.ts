/** The differences between `npm start` in a checkout and `bulkhead lab` in the installed package. */
import fs from "node:fs";
import path from "node:path";
import { root } from "../bootstrap.mjs";

const manifest = JSON.parse(fs.readFileSync(path.join(root, "package.json"), "utf8")) as {
  workspaces?: string[];
};

/** In the installed package everything is already built, and nothing may be written. */
export const isInstalled = manifest.workspaces === undefined;

export const startCommand = isInstalled ? "bulkhead lab" : "npm start --";

/** The programs that the start script runs. The package bundles them under these names. */
export const sources = {
  controller: "apps/controller/src/main.ts",
  lab: "apps/lab/src/main.ts",
  check: "apps/lab/src/check-program.ts",
};

/** The environment in which those programs keep their compiled code, so that the next start loads them faster. */
export const compileCache = (dataDir: string): NodeJS.ProcessEnv => ({
  NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE ?? path.join(dataDir, "compile-cache"),
});

/** Relative to the root. */
export const programFile = (name: keyof typeof sources): string =>
  isInstalled ? `dist/${name}.mjs` : sources[name];
