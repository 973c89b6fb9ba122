/** Types, lint, format, unused code and shell lint. */
import fs from "node:fs";
import path from "node:path";
import { root } from "../../bootstrap.mjs";
import { attempt } from "../run.ts";
import { runtimeNode } from "../setup.ts";
import { print, step, UserError } from "../steps.ts";
import { hasPrograms, type Programs } from "./programs.ts";
import { type ShellFile, shellFiles } from "./shell-files.ts";
import type { TestRun } from "./test-run.ts";

type Command = [file: string, ...args: string[]];

const bin = (name: string): string => path.join(root, "node_modules/.bin", name);

/** Turbo skips a task whose inputs have not changed (turbo.json). "//" is the root project. */
const turbo = (task: string, ...projects: string[]): Command => [
  bin("turbo"),
  "run",
  task,
  ...projects.map((name) => `--filter=${name}`),
  "--output-logs=errors-only",
  "--log-prefix=none",
  "--no-update-notifier",
];

/** Empty lines, and what Turbo and npm print around a tool's output. */
const noise = /^\s*($|•|> |cache miss|Tasks:|Cached:|Time:)/;

export const shellCheck: Programs = { shellcheck: "shellcheck" };

export async function staticChecks(run: TestRun): Promise<void> {
  const knip = path.join(root, "node_modules/knip/bin/knip.js");
  // The root is all code that runs in Node. Core is also checked without Node's types, and the UI with the browser's.
  const types = turbo("types", "//", "@bulkhead/core", "@bulkhead/ui", "@bulkhead/console");
  const others = async () => {
    // Every checker thread computes the same types, so one thread is as fast and takes half the CPU time.
    await check(run, "Types", [[...types, "--", "--checkers", "1"]]);
    await check(run, "Format", [[bin("biome"), "ci", "--reporter=summary", "."]]);
    await checkShell(run, await shellFiles());
    await check(run, "Unused code", [[runtimeNode(), knip, "--no-progress", "--no-config-hints"]]);
  };
  // The lint takes as long as all the others.
  await Promise.all([others(), check(run, "Lint", [turbo("lint", "//")])]);
}

/** Checks only these files. Their `importers` are type-checked too, because a changed export can break them. */
export async function checkFiles(
  run: TestRun,
  files: readonly string[],
  importers: readonly string[],
): Promise<void> {
  // The prefix keeps a name from being read as an option.
  const paths = files.map((name) => `./${name}`);
  const code = paths.filter((name) => /\.(tsx?|m?js)$/.test(name));
  const lint: Command = [bin("oxlint"), "--type-aware", "--deny-warnings", "--quiet", ...code];
  const format: Command = [bin("biome"), "ci", "--reporter=summary", "--no-errors-on-unmatched", ...paths];
  const shell = (await shellFiles()).filter(({ name }) => files.includes(name));
  await Promise.all([
    check(run, "Types", typeCommands(run, [...new Set([...files, ...importers])])),
    check(run, "Lint", code.length > 0 ? [lint] : []),
    check(run, "Format", paths.length > 0 ? [format] : []),
    checkShell(run, shell),
  ]);
}

/** Each file is checked with the options that the whole check uses for it. */
function typeCommands({ work }: TestRun, files: readonly string[]): Command[] {
  const inBrowser = ["apps/console", "packages/ui"];
  const projectOf = (name: string): string =>
    inBrowser.find((folder) => name.startsWith(`${folder}/`)) ?? ".";
  const typed = files.filter((name) =>
    /^(agents|apps|packages|e2e|scripts)\/.*\.tsx?$|^scripts\/.*\.mjs$/.test(name),
  );
  return [...new Set(typed.map(projectOf))].map((project, index) => {
    const config = path.join(work, `tsconfig-${index}.json`);
    const content = {
      extends: path.join(root, project, "tsconfig.json"),
      compilerOptions: { incremental: false, typeRoots: [path.join(root, "node_modules/@types")] },
      files: typed.filter((name) => projectOf(name) === project).map((name) => path.join(root, name)),
      include: [path.join(root, project, "*.d.ts")],
    };
    fs.writeFileSync(config, JSON.stringify(content));
    return [bin("tsc"), "--project", config, "--checkers", "1"];
  });
}

async function checkShell(run: TestRun, files: readonly ShellFile[]): Promise<void> {
  const commands = [...new Set(files.map(({ shell }) => shell))].map(
    (shell): Command => [
      "shellcheck",
      `--shell=${shell}`,
      "--format=gcc",
      ...files.filter((file) => file.shell === shell).map(({ name }) => name),
    ],
  );
  // The part has already reported a missing ShellCheck as a skip.
  if (hasPrograms(shellCheck)) await check(run, "Shell", commands);
}

async function check({ tally }: TestRun, name: string, commands: Command[]): Promise<void> {
  if (commands.length === 0) return;
  const quiet = { TURBO_TELEMETRY_DISABLED: "1", DO_NOT_TRACK: "1", NO_COLOR: "1", FORCE_COLOR: undefined };
  // These tools exit soon, so using more memory is cheaper than collecting it.
  const env = { ...quiet, GOMAXPROCS: "1", GOGC: "400" };
  try {
    await step(name, async () => {
      for (const [file, ...args] of commands) {
        const { code, output } = await attempt(file, args, { cwd: root, env });
        const lines = output.split("\n").filter((line) => !noise.test(line));
        if (code !== 0) throw new UserError(lines.slice(0, 60).join("\n"));
      }
    });
    tally.record(name, true);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    print(error.message);
    tally.fail(name, error.message);
  }
}
