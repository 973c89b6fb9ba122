/**
 * `npm run faults:mscs`: injects every fault of the matrix (docs/internals/lab.md) several times in a temporary lab, or random
 * faults into a replicated pair. Prints a table and writes the results as JSON.
 */
import { randomInt } from "node:crypto";
import path from "node:path";
import { root } from "./bootstrap.mjs";
import { parseArgumentsOrHelp, requireNumbers, userPath } from "./lib/arguments.ts";
import { interrupted } from "./lib/interrupt.ts";
import { reportError } from "./lib/steps.ts";
import { runOnTemporarySystem } from "./lib/temporary-system.ts";

const usage = `Usage: npm run faults:mscs -- [options]

  --rounds N     how many times to inject each fault (default 5)
  --replicated   mix random faults and admin actions on replicated PostgreSQL instead, without a fence device
  --fencing      with --replicated: keep the fence device, and wait for it
  --count N      with --replicated: how many faults and admin actions in total (default 200)
  --seed N       with --replicated: repeat the faults of the run that printed this seed (default random)
  --only LIST    faults and admin actions to use, comma separated (default all)
  --token-ms N   Corosync token timeout, 1000 to 30000 (default 1000); raise it on a busy machine
  --json FILE    where to write the results (default .bulkhead/faults/results.json in the checkout); the Pacemaker and
                 Corosync logs of failed or slow rounds are saved next to it
  --help         show this help

Requires root and the packages for the lab's back tier. Exits with 1 if a round fails.
`;

async function main(): Promise<number> {
  const options = {
    rounds: { type: "string", default: "5" },
    replicated: { type: "boolean", default: false },
    fencing: { type: "boolean", default: false },
    count: { type: "string", default: "200" },
    seed: { type: "string", default: String(randomInt(1, 1_000_000)) },
    "token-ms": { type: "string", default: "1000" },
    only: { type: "string" },
    json: { type: "string", default: path.join(root, ".bulkhead/faults/results.json") },
  } as const;
  const {
    rounds,
    replicated,
    fencing,
    count,
    seed,
    only,
    json,
    "token-ms": tokenMs,
  } = parseArgumentsOrHelp(options, usage);
  requireNumbers({ rounds, count, seed, "token-ms": tokenMs });
  const common = ["--json", userPath(json), ...(only ? ["--only", only] : [])];
  if (!replicated)
    return runOnTemporarySystem({
      program: "e2e/src/faults/main.ts",
      args: ["--rounds", rounds, ...common],
      startArguments: ["--pairs", "one", "--token-ms", tokenMs],
    });
  return runOnTemporarySystem({
    program: "e2e/src/replicated-faults/main.ts",
    args: ["--count", count, "--seed", seed, ...(fencing ? ["--fencing"] : []), ...common],
    startArguments: ["--pairs", "replicated", "--token-ms", tokenMs],
  });
}

main().then(
  (code) => !interrupted() && process.exit(code),
  (error) => !interrupted() && process.exit(reportError(error)),
);
