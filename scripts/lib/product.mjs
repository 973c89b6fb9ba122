/** The start runs in a checkout, as `npm start`, and in the package, as `bulkhead lab`. Here is what differs. */
import fs from "node:fs";
import path from "node:path";
import { root } from "./setup.mjs";

/** Then everything is built, and nothing may be written beside it. */
export const isInstalled = !JSON.parse(fs.readFileSync(path.join(root, "package.json"), "utf8")).workspaces;

export const startCommand = isInstalled ? "bulkhead lab" : "npm start --";

/** The programs that the start runs. The package has them in its bundle, under these names. */
export const sources = { controller: "apps/controller/src/main.ts", lab: "apps/lab/src/main.ts" };

/** @param {keyof typeof sources} name  @returns {string} relative to the root */
export const programFile = (name) => (isInstalled ? `dist/${name}.mjs` : sources[name]);
