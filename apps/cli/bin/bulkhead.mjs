#!/usr/bin/env node
/** Starts the command line, on this Node or on the one that Bulkhead brings along; any Node can run this file. In the package it is in `bin/`. */
import { createRequire } from "node:module";

// An import would also load the parts of these modules that Node keeps for their first use.
const require = createRequire(import.meta.url);
const fs = require("node:fs");
const path = require("node:path");
const { fileURLToPath } = require("node:url");

const at = (place) => fileURLToPath(new URL(place, import.meta.url));
const [built, source] = [at("../dist/bulkhead.mjs"), at("../src/main.ts")];
const isServer = process.argv.includes("server");

/** What was built starts in a quarter of the time. In a checkout it may be older than the source. */
function program() {
  const parts = isServer ? ["commandLine", "server"] : ["commandLine"];
  return !fs.existsSync(source) || parts.every(isCurrent) ? built : source;
}

function isCurrent(part) {
  try {
    const sources = JSON.parse(fs.readFileSync(at(`../dist/${part}-sources.json`), "utf8"));
    const root = at("../../../");
    return sources.every(([name, size, mtimeMs]) => {
      const file = fs.statSync(root + name);
      return file.size === size && file.mtimeMs === mtimeMs;
    });
  } catch {
    return false;
  }
}

/** Null where npm has left out the package for this processor. */
function pinnedNode() {
  try {
    const manifest = require.resolve(`node-linux-${process.arch}/package.json`);
    const node = path.join(path.dirname(manifest), "bin/node");
    return fs.existsSync(node) ? node : null;
  } catch {
    return null;
  }
}

const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
const isAble = major > 24 || (major === 24 && minor >= 5) || (major === 22 && minor >= 19);
// The server is a process by itself, with its own options of Node.
if (isAble && !isServer) await import(program());
else startAnother();

function startAnother() {
  const pinned = pinnedNode();
  if (pinned === null && (major < 22 || (major === 22 && minor < 18))) {
    console.error(
      `Bulkhead needs Node 22.18 or newer, and this is ${process.versions.node}. npm brings the right one on Linux unless optional packages are left out; elsewhere install it.`,
    );
    process.exit(1);
  }
  // The certificate authorities in the machine's store are trusted, as by the agents; a Node that cannot do it goes without.
  const knowsStore = pinned !== null || process.allowedNodeEnvironmentFlags.has("--use-system-ca");
  // The second flag matches `semiSpaceFlag` in scripts/lib/setup.ts.
  const argv = [
    ...(knowsStore ? ["--use-system-ca"] : []),
    "--max-semi-space-size=16",
    program(),
    ...process.argv.slice(2),
  ];
  const child = require("node:child_process").spawn(pinned ?? process.execPath, argv, { stdio: "inherit" });
  // A terminal tells both; a service manager or a script tells this process alone.
  process.on("SIGINT", () => process.stdin.isTTY || child.kill("SIGINT"));
  for (const signal of ["SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));
  child.on("error", (error) => {
    console.error(`Node does not start (${error.message}). Run npm start once; it installs what is missing.`);
    process.exit(1);
  });
  child.on("close", (code) => process.exit(code ?? 1));
}
