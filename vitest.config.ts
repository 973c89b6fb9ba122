import { globSync, readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { defineConfig, type TestProjectConfiguration } from "vitest/config";

const root = import.meta.dirname;
const all = ["{agents,apps,packages}/*/src/**/*.{test,fuzz}.ts", "scripts/**/*.test.ts"];
const long = process.env["BULKHEAD_LONG"] === "1" ? [] : ["**/*.long.test.ts"];
/** Vitest does not pass `--exclude` on to projects. */
const excluded = process.argv.flatMap((argument) => /^--exclude=(.+)/.exec(argument)?.[1] ?? []);
const never = ["**/node_modules/**", "**/out/**", "**/dist/**", ...long, ...excluded];

const startsController = /\/(rig|story|controller-process|job-simulation)\.ts"|\bstartController\(/;

/** Tests that start a whole controller, other programs or resource agents. CI runs them after the quick check. */
const integration = [
  ...globSync("apps/controller/src/**/*.test.ts", { cwd: root }).filter((file) =>
    startsController.test(readFileSync(`${root}/${file}`, "utf8")),
  ),
  "apps/controller/src/features/deployments/planning/thread.test.ts",
  "apps/cli/src/bundle.test.ts",
  "agents/node/src/inspect/visit.test.ts",
  "agents/mscs/src/{clients/client-mirror,inspector/facts/node-facts}.test.ts",
  "agents/mscs/src/ocf-!(replicated-rules).test.ts",
  "agents/mscs/src/operations/operations.test.ts",
  "agents/postgresql/src/{move-in/move-in,facts/collector}.test.ts",
  "agents/node/src/{bundle,install}.test.ts",
  "agents/node/src/commands/{await-drained,local-commands}.test.ts",
  "packages/db/src/connection/psql.test.ts",
  "packages/pacemaker/src/{cib/schedule-clones,corosync/nss}.test.ts",
];
/** Integration tests that need a fresh process. Most of them create namespaces. */
const integrationAlone = [
  "{agents,packages}/*/src/**/*.{lab,lab.long}.test.ts",
  "apps/lab/src/lab.long.test.ts",
  "scripts/{package.long,start}.test.ts",
];

/** Each starts many agents with real-time priority, which would starve other tests. So they run last, and two files at a time. */
const realTime = {
  include: ["agents/wlbs/src/**/*.{lab,lab.long}.test.ts"],
  maxWorkers: 2,
  sequence: { groupOrder: 1 },
};

/** Simulations that go through every state or every combination of settings. CI runs those whose inputs have changed. */
export const exploration = [
  "packages/testkit/src/replication/explore.test.ts",
  "agents/wlbs/src/blocked-heartbeats.test.ts",
  "agents/wlbs/src/deaf-hosts.test.ts",
];

/** These only compute, so CPU speed cannot affect their results. They run at low priority beside the lab. */
const simulation = [
  "packages/testkit/src/**/*.test.ts",
  "packages/{core,spec}/src/**/*.fuzz.ts",
  "packages/core/src/wlbs/cases/cases.test.ts",
  "apps/controller/src/{late-reports,wording}.test.ts",
];

/** Tests that need a fresh process, because they change its state or leave a lot of garbage behind. */
const alone = [
  "packages/db/src/**/*.db.test.ts",
  "apps/cli/src/trust.test.ts",
  "apps/lab/src/**/*.test.ts",
  "packages/net/src/proxy.test.ts",
  "scripts/**/*.test.ts",
];
const withJsx = ["apps/console/**/*.test.ts"];

/** Node runs the source itself, as it does in the product. Only the console's JSX needs Vite. */
const experimental = { viteModuleRunner: false, nodeLoader: false };

/** A file belongs to the first project that includes it. Files that share a process load their imports only once. */
export const projects = [
  { name: "integration in real time", ...realTime, experimental },
  { name: "integration alone", include: integrationAlone, experimental },
  { name: "integration", include: integration, experimental, isolate: false },
  { name: "exploration", include: exploration, experimental, isolate: false, testTimeout: 1_800_000 },
  { name: "simulation", include: simulation, experimental, isolate: false, testTimeout: 600_000 },
  { name: "unit alone", include: alone, experimental },
  { name: "unit with JSX", include: withJsx, isolate: false },
  { name: "unit", include: all, experimental, isolate: false },
];

export default defineConfig({
  test: {
    // Four files at once, even on two cores: tests with a database spend half their time waiting.
    maxWorkers: Math.max(4, availableParallelism() - 1),
    // The workers already use every core, so parallel garbage collection only adds overhead. Saves about 15 % of CPU time.
    execArgv: ["--single-threaded-gc", "--min-semi-space-size=32", "--max-semi-space-size=32"],
    // Generous, so that a busy machine does not cause failures. Each wait in a test has its own timeout and message.
    testTimeout: 60_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 20_000 } },
    setupFiles: ["scripts/lib/seeded.ts", "scripts/lib/keep-compiled.ts", "scripts/lib/compare-bytes.ts"],
    tags: [{ name: "long", description: "Runs only with `npm test -- --long`." }],
    projects: projects.map((test, index): TestProjectConfiguration => {
      const earlier = projects.slice(0, index).flatMap(({ include }) => include);
      return { extends: true, test: { ...test, exclude: [...never, ...earlier] } };
    }),
  },
});
