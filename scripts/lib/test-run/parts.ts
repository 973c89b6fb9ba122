/** The parts of the quick check and of CI, in the order in which they run. `slices.ts` has those of `--long`. */
import { runExplorations } from "./explorations.ts";
import type { Part } from "./part.ts";
import { ansible, integrationPrograms, keepalived, systemBuilder } from "./programs.ts";
import { runBrowser, runProjects, runSuite } from "./runners.ts";
import { shellCheck, staticChecks } from "./static-checks.ts";
import { onFakeFleet, onOwnMachines, withConsole } from "./systems.ts";
import type { TestRun } from "./test-run.ts";

export const safeguardSpecs = ["clicks", "forms", "settings"].map((topic) => `safeguards-${topic}.spec.ts`);

export const quickParts: readonly Part[] = [
  { name: "static", title: "Types, lint, format and unused code", programs: shellCheck, run: staticChecks },
  { name: "unit", title: "Unit and database tests", run: unit },
  {
    name: "simulation",
    title: "Simulations and fuzzers",
    isBesideNext: true,
    run: (run) => runProjects(run, "simulation", { inBackground: true }),
  },
  {
    name: "smoke",
    title: "The browser, the wall, packets and a failover",
    covers: ["src/smoke"],
    run: smoke,
  },
];

export const ciParts: readonly Part[] = [
  {
    name: "integration",
    title: "Controllers, resource agents and packets",
    programs: integrationPrograms,
    run: integration,
  },
  {
    name: "pacemaker",
    title: "The other major version of Pacemaker",
    needs: "back",
    programs: systemBuilder,
    run: otherPacemaker,
  },
  {
    name: "forms",
    title: "The console without a lab",
    covers: [
      "browser/forms.spec.ts",
      "browser/layout.spec.ts",
      "browser/root-causes.spec.ts",
      ...safeguardSpecs.map((file) => `browser/${file}`),
    ],
    run: forms,
  },
  {
    name: "exploration",
    title: "Exhaustive simulations whose inputs have changed",
    isBesideNext: true,
    run: runExplorations,
  },
  {
    name: "shared-disk",
    title: "A lab with a shared disk, on this machine's system",
    needs: "front",
    programs: keepalived,
    covers: ["audit-export", "drill", "patch", "release", "truth-judge", "workers"].map(
      (file) => `src/lab/${file}.test.ts`,
    ),
    run: sharedDisk,
  },
  {
    name: "replicated",
    title: "A lab with a replicated pair, on bare Debian 13",
    needs: "back",
    programs: { ...ansible, ...systemBuilder },
    covers: ["src/bare-debian/site.test.ts"],
    run: (run) => onOwnMachines(run, "bare-debian", { variant: "trixie" }),
  },
];

async function unit(run: TestRun): Promise<void> {
  await run.prepareMachine();
  await runProjects(run, "unit");
}

function smoke(run: TestRun): Promise<void> {
  return withConsole(run, async (env) => {
    await runBrowser(run, env, ["console.spec.ts", "--grep=@quick"]);
    await runSuite(run, "smoke", { env });
  });
}

async function integration(run: TestRun): Promise<void> {
  await run.prepareMachine();
  await runProjects(run, "integration");
}

async function otherPacemaker(run: TestRun): Promise<void> {
  const args = ["--project=integration*", "packages/pacemaker/"];
  await runProjects(run, "unit", { args, wrapper: ["e2e/src/machines/pacemaker-program.ts"] });
}

async function forms(run: TestRun): Promise<void> {
  await run.prepareMachine();
  await onFakeFleet(run, (env) =>
    runBrowser(run, env, [
      "console.spec.ts",
      "forms.spec.ts",
      "layout.spec.ts",
      "root-causes.spec.ts",
      ...safeguardSpecs,
      "--grep-invert=@lab",
    ]),
  );
}

async function sharedDisk(run: TestRun): Promise<void> {
  await withConsole(run, async (env) => {
    // The first test creates the admin.
    await runBrowser(run, env, ["--grep=the setup link|@lab"]);
    await runSuite(run, "lab", { env });
  });
}
