/** The product has one of each of these mechanisms. The lab and the scripts are exempt, because they run before or without the workspaces. */
import { expect, it } from "vitest";
import { isTest, sourceFiles } from "./source.ts";

interface Mechanism {
  name: string;
  pattern: RegExp;
  /** A second copy, which the pattern must match. */
  example: string;
  files: readonly string[];
}

const mechanisms: readonly Mechanism[] = [
  {
    name: "runProgram",
    pattern: /^import \{[^}]*\b(exec\w*|spawn\w*|fork)\b[^}]*\} from "node:child_process"/m,
    example: 'import { execFile } from "node:child_process";',
    files: [
      "packages/runtime/src/run-program.ts",
      // These stream a program's output, or keep the program running.
      "agents/node/src/enrollment/logged-script.ts",
      "agents/node/src/logs/read-logs.ts",
      "agents/node/src/patch/run-release.ts",
      "agents/node/src/patch/run-update.ts",
      "packages/nft/src/tool.ts",
      "packages/pacemaker/src/live/subscribe.ts",
      "packages/runtime/src/execute.ts",
      "packages/runtime/src/run-script.ts",
      // These install or start Bulkhead's own programs.
      "agents/node/src/update/change-release.ts",
      "apps/controller/src/command/system.ts",
      "apps/controller/src/features/nodes/runtime-packer.ts",
      "packages/db/src/postgres/account.ts",
      "packages/db/src/postgres/fetch-programs.ts",
      "packages/db/src/postgres/start.ts",
    ],
  },
  {
    name: "startUnit",
    pattern: /["']systemd-run["']/,
    example: 'run("systemd-run", args)',
    files: ["packages/runtime/src/transient-unit.ts"],
  },
  {
    name: "observeTask",
    pattern: /ActiveState,Description/,
    example: '["show", "--property=ActiveState,Description"]',
    files: ["packages/runtime/src/task-supervisor.ts"],
  },
  {
    name: "createSerialQueue",
    pattern: /(?<![\w.#])([\w.#]+) = \1\s*\.(then|catch)\(|= ([\w.#]+)\.then\(.*\n\s*\3 = /,
    example: "const result = this.#last.then(task);\n  this.#last = result;",
    files: [
      "packages/runtime/src/queue.ts",
      // A failed start exits the process, so nothing is queued after it.
      "apps/controller/src/server/run.ts",
    ],
  },
  {
    name: "backoffMs",
    pattern: /Math\.min\(.*\* \w+ \*\* /,
    example: "Math.min(maxMs, firstMs * 2 ** tries)",
    files: ["packages/core/src/fleet/backoff.ts"],
  },
  {
    name: "processStat",
    pattern: /(\/proc\/(self|\d+|\$\{[^}]*\})|\$\{\w*pid\})\/stat["`]|[(,] ?"stat"\)/i,
    example: 'readFileSync("/proc/self/stat", "utf8")',
    files: ["packages/runtime/src/process-stat.ts"],
  },
];

const product = sourceFiles().filter(
  ({ name }) => /^(agents|apps|packages)\/(?!(lab|testkit|tidy)\/)/.test(name) && !isTest(name),
);

it.each(mechanisms)("there is no second copy of $name", ({ name, pattern, example, files }) => {
  expect(example).toMatch(pattern);
  const found = product.filter(({ text }) => pattern.test(text)).map((file) => file.name);
  expect(found.sort(), `Use ${name}, in ${files[0]}.`).toEqual(files.toSorted());
});
