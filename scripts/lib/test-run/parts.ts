/** The parts of the test suite, in the order in which they run, and the level that each belongs to. */
import { findChromium } from "../chromium.ts";
import { releases } from "../releases.ts";
import { runtimeNode } from "../setup.ts";
import { installPrograms } from "./programs.ts";
import { installReceivers } from "./receivers.ts";
import { runBrowser, runProjects, runSuite } from "./runners.ts";
import { staticChecks } from "./static-checks.ts";
import { onOwnMachines, onProduct } from "./systems.ts";
import type { TestRun } from "./test-run.ts";

export type Level = "quick" | "ci" | "long";

export interface Part {
  name: string;
  title: string;
  level: Level;
  /** The lab tier that it requires. Without that tier, the part is skipped. */
  needs?: "front" | "back";
  /** It runs at the same time as the next part, because at least one of them mostly waits. */
  isBesideNext?: true;
  run(run: TestRun): Promise<void>;
}

/** The Debian releases of bare machines. Without `--long`, only the first is used. */
const bareSystems = ["bookworm", "trixie"];

export const parts: readonly Part[] = [
  { name: "static", title: "Types, lint, format and unused code", level: "quick", run: staticChecks },
  { name: "unit", title: "Unit and database tests", level: "quick", run: unit },
  {
    name: "simulation",
    title: "Simulations and fuzzers",
    level: "quick",
    isBesideNext: true,
    run: (run) => runProjects(run, "simulation", { inBackground: true }),
  },
  { name: "smoke", title: "The browser, the wall, packets and a failover", level: "quick", run: smoke },
  {
    name: "exploration",
    title: "Exhaustive simulations",
    level: "ci",
    isBesideNext: true,
    run: (run) => runProjects(run, "exploration", { inBackground: true }),
  },
  { name: "integration", title: "Programs, resource agents and namespaces", level: "ci", run: integration },
  {
    name: "upgrades",
    title: "Upgrades from releases",
    level: "ci",
    needs: "back",
    isBesideNext: true,
    run: upgrades,
  },
  {
    name: "replicated",
    title: "Replicated PostgreSQL",
    level: "ci",
    needs: "back",
    run: (run) => inLab(run, "replicated", "replicated"),
  },
  { name: "lab", title: "Commands, faults and rollbacks in the lab", level: "ci", needs: "front", run: lab },
  { name: "browser", title: "The console", level: "ci", run: (run) => withConsole(run, runBrowser) },
  {
    name: "drill",
    title: "Drills",
    level: "ci",
    needs: "back",
    isBesideNext: true,
    run: (run) => onOwnMachines(run, "drill", { sharesData: true }),
  },
  {
    name: "patch",
    title: "Patch runs",
    level: "ci",
    needs: "back",
    run: (run) => onOwnMachines(run, "patch", { sharesData: true }),
  },
  {
    name: "machines",
    title: "The manual on fresh machines",
    level: "ci",
    needs: "back",
    isBesideNext: true,
    run: machines,
  },
  { name: "package", title: "Packages, backups and a standby", level: "ci", needs: "back", run: packages },
  {
    name: "postgresql",
    title: "PostgreSQL versions and guides",
    level: "long",
    needs: "back",
    run: versions,
  },
  {
    name: "adoption",
    title: "Adoption of a running cluster",
    level: "long",
    needs: "back",
    run: (run) => inLab(run, "adoption", "by-hand"),
  },
  { name: "vms", title: "Virtual machines", level: "long", needs: "back", run: virtualMachines },
];

async function unit(run: TestRun): Promise<void> {
  await run.prepareMachine();
  await runProjects(run, "unit");
}

async function integration(run: TestRun): Promise<void> {
  await run.prepareMachine();
  await installPrograms({ curl: "curl", jq: "jq", zsh: "zsh", fish: "fish" }, "the command line's tests");
  const ipvs = run.isLong && process.arch === "x64" && { "linux.uml": "user-mode-linux", modprobe: "kmod" };
  await installPrograms({ keepalived: "keepalived", killall: "psmisc" }, "the comparison with keepalived");
  if (ipvs) await installPrograms(ipvs, "a kernel with IPVS");
  await installReceivers();
  await runProjects(run, "integration");
}

/** Starts the product, with a lab if this machine can run one. */
async function withConsole(
  run: TestRun,
  tests: (run: TestRun, env: NodeJS.ProcessEnv) => Promise<void>,
): Promise<void> {
  const { possible, why } = await run.prepareMachine();
  if (!possible) run.tally.skip("the lab", why ?? "not possible here");
  await onProduct(run, { pairs: possible ? "one" : null }, (env) => tests(run, env));
}

function smoke(run: TestRun): Promise<void> {
  return withConsole(run, async (_, env) => {
    await runBrowser(run, env, ["console.spec.ts", "--grep=@quick"]);
    await runSuite(run, "smoke", { env });
  });
}

function inLab(run: TestRun, folder: string, pairs: string): Promise<void> {
  return onProduct(run, { pairs }, (env) => runSuite(run, folder, { env }));
}

async function lab(run: TestRun): Promise<void> {
  await installPrograms({ keepalived: "keepalived", killall: "psmisc" }, "the switch from keepalived");
  const ipmi = { ipmi_sim: "openipmi", ipmitool: "ipmitool", fence_ipmilan: "fence-agents" };
  if (run.isLong) await installPrograms(ipmi, "fencing over IPMI");
  await inLab(run, "lab", "one");
}

async function canBuildSystems({ tally }: TestRun): Promise<boolean> {
  const hasTool = await installPrograms({ mmdebstrap: "mmdebstrap" }, "bare machines");
  if (!hasTool) tally.skip("bare Debian machines", "mmdebstrap is missing");
  return hasTool;
}

async function machines(run: TestRun): Promise<void> {
  await installPrograms({ "ansible-playbook": "ansible-core" }, "the enrollment playbook");
  await onOwnMachines(run, "machines");
  await onOwnMachines(run, "crash");
  if (run.isLong && (await canBuildSystems(run)))
    for (const variant of bareSystems) await onOwnMachines(run, "machines", { variant });
}

async function packages(run: TestRun): Promise<void> {
  if (await canBuildSystems(run))
    for (const variant of run.isLong ? bareSystems : bareSystems.slice(0, 1))
      await onOwnMachines(run, "installed", { variant });
  if (!run.isLong) return;
  const chromium = await findChromium();
  if (chromium === null) run.tally.skip("npm package", "Chromium is missing and could not be installed");
  else await onOwnMachines(run, "packaged", { sharesData: true, env: { CHROMIUM_PATH: chromium } });
}

async function upgrades(run: TestRun): Promise<void> {
  for (const { commit } of run.isLong ? releases : releases.slice(-1))
    await onOwnMachines(run, "upgrade", { variant: commit, env: { BULKHEAD_RELEASE: commit } });
}

async function versions(run: TestRun): Promise<void> {
  await installPrograms({ pgbackrest: "pgbackrest" }, "the backup guide");
  await inLab(run, "postgresql", "replicated");
}

async function virtualMachines(run: TestRun): Promise<void> {
  if (process.arch !== "x64") return run.tally.skip("vms", "their images are built only on x86-64");
  const programs = {
    mmdebstrap: "mmdebstrap",
    "qemu-system-x86_64": "qemu-system-x86",
    "qemu-img": "qemu-utils",
    ipmi_sim: "openipmi",
  };
  if (!(await installPrograms(programs, "virtual machines")))
    return run.tally.skip("vms", "QEMU, OpenIPMI or mmdebstrap is missing");
  // The machines reach the controller directly, in a network namespace where its default port is free.
  const env = { BULKHEAD_URL: "http://127.0.0.1:7700" };
  const wrapper = ["e2e/src/vms/main.ts", runtimeNode()];
  await onOwnMachines(run, "vms", { variant: "bookworm", env, wrapper });
}
