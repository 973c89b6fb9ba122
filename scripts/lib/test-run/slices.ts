/** The slices of `--long`. Each has a system of its own. Split one that takes more than 20 minutes, unless it is a single test. */
import { findChromium } from "../chromium.ts";
import { releases } from "../releases.ts";
import { runtimeNode } from "../setup.ts";
import type { Part } from "./part.ts";
import { ciParts, quickParts } from "./parts.ts";
import {
  canBuildSystems,
  installAnsible,
  installIntegrationPrograms,
  installKeepalived,
  installPrograms,
} from "./programs.ts";
import { runBrowser, runProjects, runSuite } from "./runners.ts";
import { type MachineOptions, onOwnMachines, onProduct, withConsole } from "./systems.ts";
import type { TestRun } from "./test-run.ts";

interface Tests extends MachineOptions {
  /** A folder of `e2e/src`. */
  folder: string;
  /** Without `.test.ts`. Default: all. */
  files?: readonly string[];
  /** The `--pairs` of the lab that `npm start` gives them. Without it, they start their own machines. */
  pairs?: string;
  /** The slice is skipped if this resolves with false. */
  prepare?(run: TestRun): Promise<boolean>;
}

function slice(name: string, title: string, { folder, files, pairs, prepare, ...rest }: Tests): Part {
  const covers = files?.map((file) => `src/${folder}/${file}.test.ts`) ?? [`src/${folder}`];
  const options = { ...rest, args: files ? covers.map((file) => `e2e/${file}`) : [] };
  return {
    name,
    title,
    needs: folder === "lab" ? "front" : "back",
    covers,
    async run(run) {
      if ((await prepare?.(run)) === false) return;
      if (pairs) await onProduct(run, { pairs }, (env) => runSuite(run, folder, { ...options, env }));
      else await onOwnMachines(run, folder, options);
    },
  };
}

/** Two slices: the tests whose names start with a match of `names`, and all others. */
function halves(name: string, title: string, tests: Tests & { names: string }): Part[] {
  return [tests.names, `(?!${tests.names})`].map((names, index) =>
    slice(`${name}-${index + 1}`, `${title}, ${index + 1} of 2`, { ...tests, names }),
  );
}

function inLab(name: string, title: string, files: readonly string[]): Part {
  return slice(name, title, { folder: "lab", pairs: "one", files, prepare: installLabPrograms });
}

function ofCoverage(file: string, subject: string, programs: Record<string, string>): Part {
  return slice(`coverage-${file}`, `Partial faults of ${subject}`, {
    folder: "coverage",
    files: [file],
    pairs: file === "replicated" ? file : "one",
    prepare: () => installPrograms(programs, "the table of faults").then(() => true),
  });
}

async function installLabPrograms(): Promise<true> {
  await installKeepalived();
  await installPrograms(
    { ipmi_sim: "openipmi", ipmitool: "ipmitool", fence_ipmilan: "fence-agents", sbd: "sbd" },
    "fencing",
  );
  await installPrograms({ "iptables-nft": "iptables" }, "a container's forwarded port");
  await installPrograms({ ping: "iputils-ping" }, "a group's gateway check");
  return true;
}

/** `console.spec.ts` creates the admin, so it always runs. */
function inBrowser(name: string, title: string, specs: readonly string[]): Part {
  const covers = ["console", ...specs].map((spec) => `browser/${spec}.spec.ts`);
  return { name, title, covers, run: (run) => withConsole(run, (env) => runBrowser(run, env, covers)) };
}

function integration(name: string, title: string, args: readonly string[]): Part {
  return {
    name,
    title,
    async run(run) {
      await installIntegrationPrograms(run);
      await runProjects(run, "integration", { args });
    },
  };
}

const [randomJobs, comparison] = ["approved-work.test.ts", "keepalived.lab.test.ts"];
/** Each starts 32 agents, which need the whole machine. */
const largeClusters = ["sizes.lab.long.test.ts", "blocked-heartbeats.lab.test.ts"];
const shards = [1, 2, 3];
const replicatedLab = { folder: "replicated", pairs: "replicated" };
const plannedLab = { folder: "planned", pairs: "replicated" };
const postgresqlLab = { folder: "postgresql", pairs: "replicated" };

function onBareSystem(variant: string): Part[] {
  const prepare = async (run: TestRun): Promise<boolean> => {
    await installAnsible();
    return await canBuildSystems(run);
  };
  const machines = { folder: "machines", variant, prepare };
  return [
    slice(`machines-${variant}`, `From install to uninstall on ${variant}`, {
      ...machines,
      files: ["life-cycle"],
    }),
    slice(`production-${variant}`, `The path to production on ${variant}`, {
      ...machines,
      files: ["production.long"],
    }),
    slice(`package-${variant}`, `The package, a proxy and a standby on ${variant}`, {
      ...machines,
      folder: "installed",
    }),
  ];
}

function onVirtualMachines(file: string): Part {
  return slice(`vms-${file}`, `Virtual machines: ${file}`, {
    folder: "vms",
    files: [file],
    variant: "bookworm",
    // The machines reach the controller directly, in a network namespace where its default port is free.
    env: { BULKHEAD_URL: "http://127.0.0.1:7700" },
    wrapper: ["e2e/src/vms/main.ts", runtimeNode()],
    prepare: canRunVirtualMachines,
  });
}

async function canRunVirtualMachines({ tally }: TestRun): Promise<boolean> {
  const programs = {
    mmdebstrap: "mmdebstrap",
    "qemu-system-x86_64": "qemu-system-x86",
    "qemu-img": "qemu-utils",
    ipmi_sim: "openipmi",
  };
  const isPossible = process.arch === "x64" && (await installPrograms(programs, "virtual machines"));
  if (!isPossible) tally.skip("virtual machines", "they need x86-64, QEMU, OpenIPMI and mmdebstrap");
  return isPossible;
}

async function npmPackage(run: TestRun): Promise<void> {
  const chromium = await findChromium();
  if (chromium === null) run.tally.skip("npm package", "Chromium is missing and could not be installed");
  else await onOwnMachines(run, "packaged", { sharesData: true, env: { CHROMIUM_PATH: chromium } });
}

export const slices: readonly Part[] = [
  ...[...quickParts, ...ciParts].filter(({ name }) => ["unit", "simulation", "exploration"].includes(name)),
  ...shards.map((shard) =>
    integration(
      `integration-${shard}`,
      `Controllers, resource agents and packets, ${shard} of ${shards.length}`,
      [
        `--shard=${shard}/${shards.length}`,
        ...[randomJobs, comparison, ...largeClusters].map((file) => `--exclude=**/${file}`),
      ],
    ),
  ),
  integration("random-jobs", "Jobs among random commands and faults", [randomJobs]),
  integration("import", "Configurations under keepalived and under their import", [comparison]),
  integration("front-sizes", "Clusters of up to 32 hosts", ["--no-file-parallelism", ...largeClusters]),
  inLab("front-commands", "Commands, port lists and the API", [
    "front-commands",
    "port-lists.long",
    "api-client.long",
    "audit-export",
  ]),
  inLab("front-hosts", "Reboots, hooks and logs of hosts", [
    "front-host.long",
    "hooks.long",
    "node-details.long",
  ]),
  inLab("truth", "Reports against a client's record", ["truth", "truth-judge", "outside", "evidence.long"]),
  inLab("rollback", "Rollbacks and the doctor", ["rollback", "doctor"]),
  inLab("keepalived", "Switches from keepalived", ["keepalived"]),
  inLab("pair-commands", "Commands and faults of a pair", [
    "pair-commands",
    "pair-faults",
    "pair-recovery.long",
  ]),
  inLab("pair-moves", "Addresses and disks in a move", ["planned-move.long", "shared-disk.long"]),
  inLab("pair-timing", "Changes of a running pair's timers", ["pair-timing.long"]),
  inLab("pair-resources", "Clones, and resources on trial", ["clones.long", "resource-trial.long"]),
  inLab("fencing", "Fence devices", ["fencing.long"]),
  ofCoverage("port-rule", "a port rule", { ping: "iputils-ping" }),
  ofCoverage("generic", "Redis, MariaDB and HAProxy", {
    "redis-server": "redis-server",
    mariadbd: "mariadb-server",
    haproxy: "haproxy",
  }),
  ofCoverage("built-in", "the other resource types", {
    smbd: "samba",
    smbclient: "smbclient",
    cupsd: "cups-daemon",
    chronyd: "chrony",
  }),
  ofCoverage("replicated", "replicated PostgreSQL", {}),
  inBrowser("console", "The console's commands", ["drill", "fixes", "mscs", "readiness", "wlbs"]),
  inBrowser("console-state", "The same state on every page", ["state"]),
  inBrowser("console-day-one", "A fleet that is built with forms", [
    "day-one.long",
    "import.long",
    "nodes.long",
  ]),
  inBrowser("console-people", "Sign-in, people and alerts", [
    "contacts.long",
    "morning.long",
    "people.long",
    "shell.long",
    "sign-in.long",
  ]),
  slice("drill", "Hard drills, and broken fencing", { folder: "drill", sharesData: true }),
  slice("patch", "Patch runs that are interrupted or go wrong", { folder: "patch", sharesData: true }),
  slice("planned-pauses", "Pauses of PgBouncer, what a move leaves behind, and a new glibc", {
    ...plannedLab,
    files: ["pauses", "left-behind"],
  }),
  slice("planned-replica", "100 moves with a replica", { ...plannedLab, files: ["moves"] }),
  slice("planned-shared-disk", "100 moves with a shared disk", {
    ...plannedLab,
    files: ["moves"],
    pairs: "one",
  }),
  slice("planned-routine", "Checks of backups, and the guide to routine work", {
    ...plannedLab,
    files: ["backups", "routine"],
    prepare: () =>
      installPrograms(
        {
          pgbackrest: "pgbackrest",
          certbot: "certbot",
          pebble: "pebble",
          sshd: "openssh-server",
          haproxy: "haproxy",
        },
        "the guides",
      ).then(() => true),
  }),
  slice("crash", "A rollback whose controller is killed", { folder: "crash" }),
  ...halves("replica-faults", "Faults of a replicated pair", {
    ...replicatedLab,
    files: ["replicated"],
    names: "bad input",
  }),
  ...halves("replica-admin", "An admin's work on a replicated pair", {
    ...replicatedLab,
    files: ["admin", "differences"],
    names: "a replica whose|commits continue|options",
  }),
  slice("postgresql-versions", "Every version of PostgreSQL", { ...postgresqlLab, files: ["versions"] }),
  slice("postgresql-guides", "The guides to backups and major upgrades", {
    ...postgresqlLab,
    files: ["guides"],
    prepare: () => installPrograms({ pgbackrest: "pgbackrest" }, "the backup guide").then(() => true),
  }),
  slice("adoption", "Adoption of a running cluster", { folder: "adoption", pairs: "by-hand" }),
  ...releases.map(({ version, commit }) =>
    slice(`upgrade-${version}`, `An upgrade from ${version}`, {
      folder: "upgrade",
      variant: commit,
      env: { BULKHEAD_RELEASE: commit },
    }),
  ),
  ...["bookworm", "trixie"].flatMap(onBareSystem),
  ...["trixie", "like-ubuntu", "like-rhel"].map((variant) =>
    slice(`first-site-${variant}`, `Roles and bulkhead init on ${variant}`, {
      folder: "machines",
      files: ["first-site.long"],
      variant,
      prepare: canBuildSystems,
    }),
  ),
  {
    name: "console-first-site",
    title: "Roles and New service on bare Debian 13",
    needs: "back",
    covers: ["browser/first-site.long.spec.ts"],
    async run(run) {
      if (await canBuildSystems(run))
        await onProduct(run, { pairs: null }, (env) => runBrowser(run, env, ["first-site.long"]));
    },
  },
  { name: "npm-package", title: "The npm package", needs: "back", covers: ["src/packaged"], run: npmPackage },
  ...["coverage", "first-fleet", "front", "pair", "replicated", "watchdog-drbd"].map(onVirtualMachines),
];
