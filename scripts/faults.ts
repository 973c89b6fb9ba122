/**
 * `npm run faults:mscs`: injects every fault of the matrix (docs/lab.md) several times in a temporary lab, prints a table and
 * writes the results as JSON.
 */
import path from "node:path";
import { root } from "./bootstrap.mjs";
import { parseArgumentsOrHelp, userPath } from "./lib/arguments.ts";
import { interrupted } from "./lib/interrupt.ts";
import { onOwnSystem } from "./lib/own-system.ts";
import { report } from "./lib/steps.ts";

const usage = `Usage: npm run faults:mscs -- [options]

  --rounds N     how often each fault is injected (default 5)
  --only LIST    faults to inject, comma separated (default all)
  --json FILE    where the results go (default .bulkhead/faults/results.json in the checkout); the engine's logs of
                 failed or slow rounds are kept beside it
  --help         this text

Needs root and the packages of the lab's back tier. Exit code 1: a round failed.
`;

function readOptions(): string[] {
  const options = {
    rounds: { type: "string", default: "5" },
    only: { type: "string" },
    json: { type: "string", default: path.join(root, ".bulkhead/faults/results.json") },
  } as const;
  const values = parseArgumentsOrHelp(options, usage);
  const json = userPath(values.json);
  return ["--rounds", values.rounds, "--json", json, ...(values.only ? ["--only", values.only] : [])];
}

const main = async () =>
  onOwnSystem({ program: "e2e/src/faults/main.ts", args: readOptions(), startArguments: [] });

main().then(
  (code) => !interrupted() && process.exit(code),
  (error) => !interrupted() && process.exit(report(error)),
);
