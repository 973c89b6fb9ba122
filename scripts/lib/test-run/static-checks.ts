/** Types, lint, format, unused code and shell lint. */
import path from "node:path";
import { root } from "../../bootstrap.mjs";
import { attempt } from "../run.ts";
import { runtimeNode } from "../setup.ts";
import { print, step, UserError } from "../steps.ts";
import { installPrograms } from "./programs.ts";
import { shellFiles } from "./shell-files.ts";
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

export async function staticChecks(run: TestRun): Promise<void> {
  const hasShellCheck = await installPrograms({ shellcheck: "shellcheck" }, "shell lint");
  const knip = path.join(root, "node_modules/knip/bin/knip.js");
  // The root is all code that runs in Node. Core is also checked without Node's types, and the UI with the browser's.
  const types = turbo("types", "//", "@bulkhead/core", "@bulkhead/ui", "@bulkhead/console");
  const others = async () => {
    // Every checker thread computes the same types, so one thread is as fast and takes half the CPU time.
    await check(run, "Types", [[...types, "--", "--checkers", "1"]]);
    await check(run, "Format", [[bin("biome"), "ci", "--reporter=summary", "."]]);
    if (hasShellCheck) await check(run, "Shell", await shellCommands());
    else run.tally.skip("Shell", "ShellCheck is missing");
    await check(run, "Unused code", [[runtimeNode(), knip, "--no-progress", "--no-config-hints"]]);
  };
  // The lint takes as long as all the others.
  await Promise.all([others(), check(run, "Lint", [turbo("lint", "//")])]);
}

async function shellCommands(): Promise<Command[]> {
  const files = await shellFiles();
  return [...new Set(files.map(({ shell }) => shell))].map((shell) => [
    "shellcheck",
    `--shell=${shell}`,
    "--format=gcc",
    ...files.filter((file) => file.shell === shell).map(({ name }) => name),
  ]);
}

async function check({ tally }: TestRun, name: string, commands: Command[]): Promise<void> {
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
