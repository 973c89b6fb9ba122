#!/usr/bin/env node
/** Launches the CLI. This is JavaScript, so that an old Node can say what is needed. */
import { createRequire } from "node:module";

// `import` would also load the parts of these modules that Node otherwise loads lazily.
const require = createRequire(import.meta.url);
const fs = require("node:fs");
const { fileURLToPath } = require("node:url");

const resolvePath = (relative) => fileURLToPath(new URL(relative, import.meta.url));
const [built, source] = [resolvePath("../dist/bulkhead.mjs"), resolvePath("../src/main.ts")];
const isServer = process.argv.includes("server");

/** Prefers the bundle, which starts four times faster, unless the checkout's source is newer. */
function entryPoint() {
  const parts = isServer ? ["commandLine", "server"] : ["commandLine"];
  return !fs.existsSync(source) || parts.every(isCurrent) ? built : source;
}

function isCurrent(part) {
  try {
    const sources = JSON.parse(fs.readFileSync(resolvePath(`../dist/${part}-sources.json`), "utf8"));
    const root = resolvePath("../../../");
    return sources.every(([name, size, mtimeMs]) => {
      const file = fs.statSync(root + name);
      return file.size === size && file.mtimeMs === mtimeMs;
    });
  } catch {
    return false;
  }
}

if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`Bulkhead needs Node.js 26 or newer, but this is ${process.versions.node}.`);
  process.exit(1);
}

// The server needs its own Node options. The second one matches `semiSpaceFlag` in scripts/lib/setup.ts.
const serverOptions = ["--use-system-ca", "--max-semi-space-size=16"];
if (isServer)
  process.execve(process.execPath, [
    process.execPath,
    ...serverOptions,
    entryPoint(),
    ...process.argv.slice(2),
  ]);
await import(entryPoint());
