/**
 * Builds the agent bundle: `dist/agent.mjs`, one file per service module, shared code in `dist/chunks`, and our
 * Pacemaker resource agents in `dist/ocf`. All of it is packed into `dist/agent.tgz`, with version and digest in
 * `dist/manifest.json`. The build is reproducible and takes about a second; the caller decides whether it is needed.
 * Usage: `node agents/node/build.mjs [--out DIR]`.
 */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { chmodSync, cpSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { build } from "esbuild";
import { modulesOnlyDefine, requireBanner } from "../../scripts/lib/bundling.mjs";
import { joinScript } from "../mscs/src/join-script.ts";

const here = dirname(fileURLToPath(import.meta.url));
const checkout = resolve(here, "../..");

/**
 * Entry points. Service modules are loaded by name at run time, which keeps them out of the agent core. Two entries
 * run in worker threads: the WLBS driver, and "mscs-foreign", which inspects a cluster that Bulkhead does not manage.
 */
const entryPoints = {
  agent: join(here, "src/main.ts"),
  pools: join(here, "src/pools/pool-program.ts"),
  wlbs: join(checkout, "agents/wlbs/src/index.ts"),
  "wlbs-policy": join(checkout, "agents/wlbs/src/read-policy.ts"),
  "wlbs-driver": join(checkout, "agents/wlbs/src/driver/thread-program.ts"),
  mscs: join(checkout, "agents/mscs/src/index.ts"),
  "mscs-policy": join(checkout, "agents/mscs/src/read-policy.ts"),
  "mscs-foreign": join(checkout, "agents/mscs/src/foreign/foreign-program.ts"),
  "mscs-terms": join(checkout, "agents/mscs/src/witness/term-program.ts"),
  postgresql: join(checkout, "agents/postgresql/src/index.ts"),
  // The units of the scheduled backups name this file.
  "mscs-backup-task": join(checkout, "agents/postgresql/src/tasks/task-program.ts"),
};

/** The agent needs only counters. All of prom-client (push gateway, `cluster`, OpenTelemetry) costs 5 MB per host. */
const countersOnly = {
  name: "counters-only",
  setup(plugins) {
    plugins.onResolve({ filter: /^prom-client$/ }, ({ path }) => ({ path, namespace: "counters" }));
    plugins.onLoad({ filter: /./, namespace: "counters" }, () => ({
      contents: ["Counter", "Gauge", "Registry"]
        .map((name) => `export { default as ${name} } from "prom-client/lib/${name.toLowerCase()}.js";`)
        .join("\n"),
      resolveDir: join(checkout, "packages/net"),
    }));
  },
};

/** The PostgreSQL client's bindings for libpq and Cloudflare are optional, and not installed. */
const plainPg = {
  name: "plain-pg",
  setup(plugins) {
    plugins.onResolve({ filter: /^pg-(native|cloudflare)$/ }, ({ path }) => ({ path, namespace: "absent" }));
    plugins.onLoad({ filter: /./, namespace: "absent" }, () => ({ contents: "" }));
  },
};

/** Bundles into `outDir` and returns esbuild's metafile, which tests use to check the contents of each file. */
export async function bundleAgent(outDir) {
  const { version } = JSON.parse(readFileSync(join(here, "package.json"), "utf8"));
  const result = await build({
    entryPoints,
    outdir: outDir,
    absWorkingDir: checkout,
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "node",
    // An update keeps the node's runtime, and 0.6.0 was installed on this version or newer.
    target: "node22.18",
    outExtension: { ".js": ".mjs" },
    chunkNames: "chunks/[hash]",
    banner: { js: requireBanner },
    define: {
      bulkheadAgentVersion: JSON.stringify(version),
      // The optional native helpers of the WebSocket package are not bundled, so don't search the node for them.
      "process.env.WS_NO_BUFFER_UTIL": '"1"',
      "process.env.WS_NO_UTF_8_VALIDATE": '"1"',
    },
    legalComments: "none",
    plugins: [modulesOnlyDefine, countersOnly, plainPg],
    metafile: true,
    logLevel: "warning",
  });
  return { metafile: result.metafile, version };
}

/** Uses a fixed owner, mode and date, so that the archive's digest depends only on its content. */
function pack(outDir) {
  const names = [...Object.keys(entryPoints).map((name) => `${name}.mjs`), "chunks", "ocf"];
  const fixed = ["--sort=name", "--mtime=@0", "--owner=0", "--group=0", "--numeric-owner", "--mode=a=rX,u+w"];
  execFileSync("tar", [...fixed, "-C", outDir, "-I", "gzip -n", "-cf", join(outDir, "agent.tgz"), ...names]);
}

/** Pacemaker runs this agent every second, so an upgrade must replace all its parts at once. */
function joinReplicatedAgent(directory) {
  writeFileSync(join(directory, "replicated-postgresql"), joinScript(directory, "replicated-postgresql"));
  rmSync(join(directory, "replicated"), { recursive: true });
}

async function main() {
  const { values } = parseArgs({ options: { out: { type: "string" } } });
  const outDir = resolve(values.out ?? join(here, "dist"));
  rmSync(outDir, { recursive: true, force: true });
  mkdirSync(join(outDir, "chunks"), { recursive: true });
  const { version } = await bundleAgent(outDir);
  // Shipped next to the MSCS module, which installs them in Pacemaker's resource agent directory.
  cpSync(join(checkout, "agents/mscs/ocf"), join(outDir, "ocf"), { recursive: true });
  joinReplicatedAgent(join(outDir, "ocf"));
  pack(outDir);
  const archive = join(outDir, "agent.tgz");
  chmodSync(archive, 0o644);
  const sha256 = createHash("sha256").update(readFileSync(archive)).digest("hex");
  const manifest = { formatVersion: 1, version, sha256, size: statSync(archive).size };
  writeFileSync(join(outDir, "manifest.json"), `${JSON.stringify(manifest, null, 2)}\n`);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await main();
