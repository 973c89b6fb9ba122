/**
 * Prepares a checkout: npm packages, the pinned Node and the builds. Each step runs only if its inputs changed, judged by
 * content and not by modification time.
 */
import { createHash } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import { promisify } from "node:util";
import zlib from "node:zlib";
import { pinnedNode, root, systemProblem } from "../bootstrap.mjs";
import { attempt, run } from "./run.ts";
import { type OnStart, SetupLock } from "./setup-lock.ts";
import { step, UserError } from "./steps.ts";

/** Limits the controller's young generation. Node reports are short-lived, and with plenty of memory V8 would let them pile up. */
export const semiSpaceFlag = "--max-semi-space-size=16";

const stamps = path.join(root, "node_modules/.cache/bulkhead");

/** Free space for an installation and a first start, with some margin. */
const freeBytesMin = 2.5e9;

const setupLock = new SetupLock(path.join(root, ".set-up.json"));

export async function setUpPackages(): Promise<void> {
  const problem = systemProblem();
  if (problem !== null) throw new UserError(problem);
  const lock = digestOf(["package-lock.json"]);
  const isFresh = () =>
    readStamp("packages") === lock && fs.existsSync(path.join(root, "node_modules/typescript"));
  await setupLock.unlessFresh("packages", isFresh, async (onStart) => {
    checkSpace(root);
    await step("Install npm packages", () => installPackages(onStart));
    writeStamp("packages", lock);
  });
}

/** Builds the Prisma client, the agent bundle, the API description and the CLI. */
export async function setUpControllerBuilds(): Promise<void> {
  const bundling = "scripts/lib/bundling.mjs";
  const agentPackages = ["core", "protocol", "nft", "net", "runtime", "pacemaker"];
  const program: Build = {
    title: "Command line",
    sources: [bundling, "apps/cli", "apps/controller/src", "packages", "prisma/schema.prisma"],
    outputs: ["apps/cli/dist"],
    make: script("apps/cli/build.mjs"),
  };
  const agent: Build = {
    title: "Agent bundle",
    sources: [bundling, "agents", ...agentPackages.map((name) => `packages/${name}/src`)],
    outputs: ["agents/node/dist"],
    make: script("agents/node/build.mjs"),
  };
  const description: Build = {
    title: "API description",
    sources: ["packages/api", "packages/core/src", "package.json"],
    outputs: ["packages/api/dist/openapi.json"],
    make: script("packages/api/src/openapi/build-program.ts"),
  };
  // The command line's bundle contains the Prisma client.
  await build([prismaClient, program], [agent, description]);
}

const script =
  (file: string): Build["make"] =>
  (onStart) =>
    run(runtimeNode(), [file], { cwd: root, onStart });

const prismaClient: Build = {
  title: "Prisma client",
  sources: ["prisma/schema.prisma", "packages/db/generate.mjs"],
  outputs: ["packages/db/src/generated"],
  make: script("packages/db/generate.mjs"),
};

/** The only build that the source itself imports. */
export function setUpPrismaClient(): Promise<void> {
  return build([prismaClient]);
}

/** Installs the binaries of the embedded PostgreSQL. */
export async function setUpPostgres(): Promise<void> {
  const isFresh = () => fs.existsSync(path.join(readStamp("postgres") ?? "-", "postgres"));
  await setupLock.unlessFresh("postgres", isFresh, async (onStart) => {
    const program = ["packages/db/src/postgres/install-programs.ts"];
    const node = runtimeNode();
    const place = await step("PostgreSQL", () => run(node, program, { cwd: root, onStart }));
    writeStamp("postgres", place.trim());
  });
}

export async function setUpConsole(): Promise<void> {
  const sources = [
    "apps/console",
    "packages/ui/src",
    "packages/api/src",
    "packages/core/src",
    "packages/spec/src",
    "package-lock.json",
  ];
  const manual = "apps/console/out/manual";
  await build([{ title: "Console", sources, outputs: ["apps/console/out"], make: buildConsole }]);
  await build([
    {
      title: "Manual",
      sources: ["docs", "scripts/lib/manual", "scripts/interface/released"],
      outputs: [manual],
      async make() {
        const { buildManual } = await import("./manual/build-manual.ts");
        buildManual(path.join(root, manual));
      },
    },
  ]);
}

async function buildConsole(onStart: OnStart): Promise<void> {
  await run(runtimeNode(), [path.join(root, "node_modules/next/dist/bin/next"), "build"], {
    cwd: path.join(root, "apps/console"),
    onStart,
    env: { NEXT_TELEMETRY_DISABLED: "1", NODE_ENV: "production", CI: "1", PATH: pathWith(runtimeNode()) },
  });
  await compressAll(path.join(root, "apps/console/out"));
}

/** Precompresses the console's text files, so that the controller does not compress them per request. */
async function compressAll(directory: string): Promise<void> {
  const names = fs
    .readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((name) => /\.(js|css|html|svg|txt)$/.test(name));
  await Promise.all(
    names.map(async (name) => {
      const file = path.join(directory, name);
      const content = fs.readFileSync(file);
      const params = { [zlib.constants.BROTLI_PARAM_QUALITY]: 9 };
      fs.writeFileSync(`${file}.br`, await promisify(zlib.brotliCompress)(content, { params }));
      fs.writeFileSync(`${file}.gz`, await promisify(zlib.gzip)(content, { level: 9 }));
    }),
  );
}

/** The Node that runs Bulkhead's programs: the pinned one if it works on this system, otherwise the current one. */
export function runtimeNode(): string {
  return pinnedNode() ?? process.execPath;
}

/** Runs a program of the checkout with its output on the terminal. Returns its exit code, or 1 if a signal killed it. */
export async function runProgram(args: string[], env: NodeJS.ProcessEnv = {}): Promise<number> {
  const { code } = await attempt(runtimeNode(), args, { cwd: root, inherit: true, env });
  return typeof code === "number" ? code : 1;
}

/** Throws a UserError if the file system of `directory` is nearly full. */
export function checkSpace(directory: string, bytesMin = freeBytesMin): void {
  const { bavail, bsize } = fs.statfsSync(directory);
  const free = bavail * bsize;
  if (free >= bytesMin) return;
  const gigabytes = (bytes: number) => `${(bytes / 1e9).toFixed(1)} GB`;
  throw new UserError(
    `Only ${gigabytes(free)} is free on the file system of ${directory}, but ${gigabytes(bytesMin)} is needed.`,
    "Free some space, or use another disk.",
  );
}

async function installPackages(onStart: OnStart): Promise<void> {
  // No package needs its install script: the build steps do that work.
  const args = [
    "ci",
    "--ignore-scripts",
    "--include=dev",
    "--include=optional",
    "--no-audit",
    "--no-fund",
    "--loglevel=error",
  ];
  const fix =
    "Check the network and the npm registry, then run the command again; nothing is half-installed.";
  const env = {
    PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD: "1",
    NODE_ENV: "development",
    PATH: pathWith(process.execPath),
  };
  const options = { cwd: root, env, fix, onStart };
  const script = process.env.npm_execpath;
  if (script?.endsWith(".js")) await run(process.execPath, [script, ...args], options);
  else await run("npm", args, options);
}

/** A PATH in which `node` is the given one. */
const pathWith = (node: string): string => [path.dirname(node), process.env.PATH].join(path.delimiter);

interface Build {
  title: string;
  /** Files and directories, relative to the root. */
  sources: string[];
  outputs: string[];
  make(onStart: OnStart): Promise<unknown>;
}

/** Runs the stale builds of each chain in order, and the chains at the same time. */
async function build(...chains: Build[][]): Promise<void> {
  const digests = new Map(chains.flat().map((one) => [one, digestOf(one.sources)]));
  const stampOf = ({ title }: Build) => title.toLowerCase().replaceAll(" ", "-");
  const isFresh = (one: Build) =>
    readStamp(stampOf(one)) === digests.get(one) &&
    one.outputs.every((output) => fs.existsSync(path.join(root, output)));
  const runChain = async (chain: Build[], onStart: OnStart) => {
    for (const one of chain.filter((each) => !isFresh(each))) {
      await step(`Build: ${one.title}`, () => one.make(onStart));
      writeStamp(stampOf(one), digests.get(one) ?? "");
    }
  };
  await setupLock.unlessFresh(
    chains.flat().map(stampOf).join(),
    () => chains.flat().every(isFresh),
    async (onStart) => {
      const running = chains.map((chain) => runChain(chain, onStart));
      // After a failure, the lock is held until the other builds have ended.
      await Promise.allSettled(running);
      await Promise.all(running);
    },
  );
}

const skipped = new Set([
  "node_modules",
  "dist",
  "out",
  ".next",
  "generated",
  ".turbo",
  "next-env.d.ts",
  "tsconfig.tsbuildinfo",
  "testdata",
]);

/** SHA-256 of the names and contents of files and directories, given relative to the root. */
function digestOf(names: string[]): string {
  const hash = createHash("sha256");
  const add = (name: string): void => {
    const full = path.join(root, name);
    if (!fs.existsSync(full)) return;
    if (fs.statSync(full).isDirectory()) {
      for (const entry of fs.readdirSync(full).sort()) if (!skipped.has(entry)) add(path.join(name, entry));
    } else if (!/\.(test|fuzz)\.tsx?$/.test(name))
      hash.update(`${name}\0`).update(fs.readFileSync(full)).update("\0");
  };
  for (const name of names) add(name);
  return hash.digest("hex");
}

function readStamp(name: string): string | null {
  try {
    return fs.readFileSync(path.join(stamps, name), "utf8");
  } catch {
    return null;
  }
}

function writeStamp(name: string, digest: string): void {
  fs.mkdirSync(stamps, { recursive: true });
  fs.writeFileSync(path.join(stamps, name), digest);
}
