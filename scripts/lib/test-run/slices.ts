/** The slices of `--long`. Each has a system of its own. Split one that takes more than 20 minutes, unless it is a single test. */

import { distributionOf } from "../../../packages/core/src/fleet/distributions.ts";
import { osRelease } from "../apt.ts";
import { findChromium } from "../chromium.ts";
import { latestRelease } from "../releases.ts";
import { runtimeNode } from "../setup.ts";
import { filesWithLongVariants } from "./long-variants.ts";
import type { Part } from "./part.ts";
import { safeguardSpecs } from "./parts.ts";
import {
  ansible,
  fileSystems,
  integrationPrograms,
  keepalived,
  type Programs,
  systemBuilder,
} from "./programs.ts";
import { runBrowser, runProjects, runSuite } from "./runners.ts";
import { type MachineOptions, onFakeFleet, onOwnMachines, onProduct, withConsole } from "./systems.ts";
import type { TestRun } from "./test-run.ts";

interface Tests extends MachineOptions {
  /** A folder of `e2e/src`. */
  folder: string;
  /** Without `.test.ts`. Default: all. */
  files?: readonly string[];
  /** The `--pairs` of the lab that `npm start` gives them. Without it, they start their own machines. */
  pairs?: string;
  programs?: Programs;
}

const placesOf = (folder: string, files: readonly string[]): string[] =>
  files.map((file) => `src/${folder}/${file}.test.ts`);

function slice(name: string, title: string, { folder, files, pairs, programs = {}, ...rest }: Tests): Part {
  const covers = files ? placesOf(folder, files) : [`src/${folder}`];
  const options = { ...rest, args: files ? covers.map((file) => `e2e/${file}`) : [] };
  return {
    name,
    title,
    needs: "back",
    programs,
    covers,
    async run(run) {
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

/** CI runs the untagged tests of these files, and the tagged ones don't build on them. */
const sharedWithCi = ["doctor", "outside", "pair-commands", "pair-faults", "truth"];

const labPrograms: Programs = {
  ...keepalived,
  ipmi_sim: "openipmi",
  ipmitool: "ipmitool",
  fence_ipmilan: distributionOf(osRelease()).packages.fencing,
  sbd: "sbd",
  "iptables-nft": "iptables",
  ping: "iputils-ping",
};

function inLab(name: string, title: string, files: readonly string[]): Part {
  async function tests(run: TestRun, env: NodeJS.ProcessEnv): Promise<void> {
    for (const onlyTagged of [true, false]) {
      const chosen = files.filter((file) => sharedWithCi.includes(file) === onlyTagged);
      const args = placesOf("lab", chosen).map((file) => `e2e/${file}`);
      if (args.length > 0) await runSuite(run, "lab", { args, env, onlyTagged });
    }
  }
  return {
    name,
    title,
    needs: "front",
    programs: labPrograms,
    covers: placesOf("lab", files),
    run: (run) => onProduct(run, { pairs: "one" }, (env) => tests(run, env)),
  };
}

function ofCoverage(file: string, subject: string, programs: Programs): Part {
  return slice(`coverage-${file}`, `Partial faults of ${subject}`, {
    folder: "coverage",
    files: [file],
    pairs: file === "replicated" ? file : "one",
    programs,
  });
}

/** `console.spec.ts` creates the admin, so it always runs. */
function inBrowser(name: string, title: string, specs: readonly string[]): Part {
  const covers = ["console", ...specs].map((spec) => `browser/${spec}.spec.ts`);
  return { name, title, covers, run: (run) => withConsole(run, (env) => runBrowser(run, env, covers)) };
}

interface Variants {
  /** The projects of `vitest.config.ts` whose names start with this. */
  project: string;
  /** Selects among the files that have long variants. Default: all. */
  has?(file: string): boolean;
  args?: readonly string[];
  /** A regular expression for the start of the tests' names. */
  names?: string;
  programs?: Programs;
}

/** Runs whole files, because a long test can build on those before it. */
function variants(
  name: string,
  title: string,
  { project, has, args = [], names = "", programs = {} }: Variants,
): Part {
  return {
    name,
    title,
    programs,
    async run(run) {
      await run.prepareMachine();
      const files = filesWithLongVariants().filter((file) => has?.(file) ?? true);
      // Without a file, Vitest would run them all.
      if (files.length > 0) await runProjects(run, project, { args: [...args, ...files], names });
    },
  };
}

/** A file belongs to the first slice whose pattern matches it. */
const integrationSlices = [
  { name: "random-jobs", title: "Jobs among random commands and faults", files: /\/approved-work\./ },
  {
    name: "import",
    title: "Configurations under keepalived and under their import",
    files: /\/keepalived\.lab\./,
    // For a kernel with IPVS.
    programs: process.arch === "x64" ? { "linux.uml": "user-mode-linux", modprobe: "kmod" } : {},
  },
  {
    name: "front-sizes",
    title: "Clusters of up to 32 hosts",
    files: /\/(sizes|blocked-heartbeats)\.lab\./,
    // Each starts 32 agents, which need the whole machine.
    args: ["--no-file-parallelism"],
  },
  {
    name: "backup-histories",
    title: "200 restores in random histories",
    files: /\/restores\/histories\.lab\./,
  },
  {
    name: "backup-restores",
    title: "Restores and their tests, with sabotage",
    files: /^agents\/postgresql\/src\/(backups|restores)\//,
  },
  { name: "long-packets", title: "Packets at full size", files: /^(agents\/wlbs|packages\/nft)\// },
  {
    name: "long-resource-agents",
    title: "Long tests of resource agents",
    files: /^agents\/(mscs|postgresql)\//,
  },
  { name: "long-integration", title: "Long tests of controllers, the lab and the package", files: /^/ },
].map(({ name, title, programs, args = [] }, index, all) =>
  variants(name, title, {
    project: "integration",
    has: (file) => all.findIndex(({ files }) => files.test(file)) === index,
    args,
    programs: { ...integrationPrograms, ...programs },
  }),
);

const headlessBrowser: Programs = { "chromium-headless-shell": "chromium-headless-shell" };

const replicatedLab = { folder: "replicated", pairs: "replicated" };
const plannedLab = { folder: "planned", pairs: "replicated" };
const releasesLab = { folder: "releases", pairs: "recommended" };
const postgresqlLab = { folder: "postgresql", pairs: "replicated" };

function onBareSystem(variant: string): Part[] {
  const machines = { folder: "machines", variant, programs: { ...ansible, ...systemBuilder } };
  return [
    slice(`machines-${variant}`, `From install to uninstall on ${variant}`, {
      ...machines,
      files: ["life-cycle"],
      env: { BULKHEAD_RELEASE: latestRelease.commit },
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
  const part = slice(`vms-${file}`, `Virtual machines: ${file}`, {
    folder: "vms",
    files: [file],
    variant: "bookworm",
    // The machines reach the controller directly, in a network namespace where its default port is free.
    env: { BULKHEAD_URL: "http://127.0.0.1:7700" },
    wrapper: ["e2e/src/vms/main.ts", runtimeNode()],
    programs: {
      ...systemBuilder,
      "qemu-system-x86_64": "qemu-system-x86",
      "qemu-img": "qemu-utils",
      ipmi_sim: "openipmi",
    },
  });
  if (process.arch === "x64") return part;
  return { ...part, programs: {}, run: async ({ tally }) => tally.skip(part.name, "it needs x86-64") };
}

async function npmPackage(run: TestRun): Promise<void> {
  const chromium = await findChromium();
  if (chromium === null) run.tally.skip("npm package", "Chromium is missing and could not be installed");
  else await onOwnMachines(run, "packaged", { sharesData: true, env: { CHROMIUM_PATH: chromium } });
}

export const slices: readonly Part[] = [
  variants("long-unit", "Unit and database tests at full size", { project: "unit", programs: fileSystems }),
  variants("long-simulation", "Simulations and fuzzers at full size", { project: "simulation" }),
  variants("long-exploration", "Exhaustive simulations with every setting", {
    project: "exploration",
    // CI runs the second kind.
    names: "(?!finds a|never has two primaries)",
  }),
  variants("long-safeguards", "Exhaustive simulations with each safety rule removed", {
    project: "exploration",
    names: "finds a",
  }),
  ...integrationSlices,
  inLab("front-commands", "Commands, port lists and the API", [
    "front-commands",
    "port-lists.long",
    "api-client.long",
  ]),
  inLab("front-hosts", "Reboots, hooks and logs of hosts", [
    "front-host.long",
    "hooks.long",
    "node-details.long",
  ]),
  inLab("truth", "Reports against a client's record", ["truth", "outside", "evidence.long"]),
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
  {
    name: "console-safeguards",
    title: "Double clicks and wrong input on every page, on fake agents",
    covers: safeguardSpecs.map((file) => `browser/${file}`),
    run: (run) => onFakeFleet(run, (env) => runBrowser(run, env, ["--grep=the setup link|safeguards-"])),
  },
  slice("drill", "Hard drills, and broken fencing", { folder: "drill", sharesData: true }),
  slice("patch", "Patch runs that are interrupted or go wrong", { folder: "patch", sharesData: true }),
  slice("planned-pauses", "Pauses of PgBouncer, what a move leaves behind, and a new glibc", {
    ...plannedLab,
    files: ["pauses", "left-behind"],
  }),
  slice("planned-throttled", "Moves and drains on slow machines, with a slow witness and elections", {
    ...plannedLab,
    files: ["throttled"],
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
    programs: { pgbackrest: "pgbackrest", haproxy: "haproxy" },
  }),
  slice("crash", "A rollback whose controller is killed", { folder: "crash" }),
  ...halves("replica-faults", "Faults of a replicated pair", {
    ...replicatedLab,
    files: ["replicated"],
    names: "bad input",
  }),
  slice("replica-unfenced", "Bans and failed steps of a replicated pair", {
    ...replicatedLab,
    files: ["unfenced"],
  }),
  slice("replica-groups", "Redis and an address for the replica, beside a replicated database", {
    ...replicatedLab,
    files: ["groups"],
    programs: { "redis-server": "redis-server" },
  }),
  ...halves("replica-admin", "An admin's work on a replicated pair", {
    ...replicatedLab,
    files: ["admin", "differences"],
    names: "a replica whose|commits continue|options",
  }),
  slice("postgresql-versions", "Every version of PostgreSQL", { ...postgresqlLab, files: ["versions"] }),
  slice("postgresql-guides", "The guides to checksums, backups and major upgrades", {
    ...postgresqlLab,
    files: ["guides"],
    programs: { pgbackrest: "pgbackrest" },
  }),
  slice("adoption", "Adoption of a running cluster", { folder: "adoption", pairs: "by-hand" }),
  slice(`upgrade-${latestRelease.version}`, `An upgrade from ${latestRelease.version}`, {
    folder: "upgrade",
    variant: latestRelease.commit,
    env: { BULKHEAD_RELEASE: latestRelease.commit },
  }),
  slice("upgrade-package", "An upgrade of a site by the package, under load", {
    folder: "bare-debian",
    files: ["upgrade.long"],
    variant: "trixie",
    env: { BULKHEAD_RELEASE: latestRelease.commit },
    programs: { ...ansible, ...systemBuilder },
  }),
  ...["bookworm", "trixie"].flatMap(onBareSystem),
  ...["trixie", "like-ubuntu", "like-rhel"].map((variant) =>
    slice(`first-site-${variant}`, `Roles and bulkhead init on ${variant}`, {
      folder: "machines",
      files: ["first-site.long"],
      variant,
      programs: systemBuilder,
    }),
  ),
  slice("machines-in-use", "Roles on machines that have their own firewalls and servers", {
    folder: "machines",
    files: ["in-use.long"],
    variant: "trixie",
    programs: systemBuilder,
  }),
  slice("safe-defaults", "A site with every default: a capture, a damaged row and a lost controller", {
    folder: "machines",
    files: ["safe-defaults.long"],
    variant: "trixie",
    programs: { ...systemBuilder, tcpdump: "tcpdump" },
  }),
  slice("second-day", "Growing, repairing and leaving a site, by what Bulkhead prints", {
    folder: "machines",
    files: ["second-day.long"],
    variant: "trixie",
    programs: systemBuilder,
  }),
  ...Object.entries({
    settings: "A database's figures, settings and clients",
    backup: "Backups from init to a restore on new machines, with S3 and sabotage",
    "move-in": "Following a server, Patroni and another pair, and cutting over",
    "interrupted-upgrade": "A major upgrade that fails, or loses the controller or a node at each step",
    "interrupted-restore": "A restore that loses the controller or a node at each step",
    "interrupted-cutover": "A cutover that loses the controller or a node at each step",
  }).map(([file, title]) =>
    slice(`database-${file}`, title, {
      folder: "databases",
      files: [`${file}.long`],
      programs: systemBuilder,
    }),
  ),
  slice("database-upgrade", "Debian 12 to 13 on five machines, and then PostgreSQL 15 to 17 with 2 GB", {
    folder: "databases",
    files: ["both-upgrades.long"],
    programs: { ...systemBuilder, ...headlessBrowser },
  }),
  slice(
    "database-week",
    "Locks, slow queries, copies and passwords, with commands and in a browser, under a write load",
    {
      folder: "databases",
      files: ["week.long"],
      programs: { ...systemBuilder, ...headlessBrowser },
    },
  ),
  slice("application", "MediaWiki moves in by the guide, and is used through faults", {
    folder: "application",
    files: ["wiki.long"],
    programs: systemBuilder,
  }),
  slice("application-releases", "Good, broken and interrupted releases of MediaWiki, while it is used", {
    folder: "application",
    files: ["releases.long"],
    programs: systemBuilder,
  }),
  slice("application-settings", "Gitea's settings and secrets are changed, while it is used", {
    folder: "application",
    files: ["settings.long"],
    programs: systemBuilder,
  }),
  ...halves("releases-histories", "20 releases with busy workers, while hosts lose power", {
    ...releasesLab,
    files: ["histories"],
    names: "seed 1",
  }),
  slice("releases-container", "The guide's release script for a container image", {
    ...releasesLab,
    files: ["container"],
    programs: {
      podman: "podman",
      "/usr/sbin/runc": "runc",
      "docker-registry": "docker-registry",
      busybox: "busybox",
    },
  }),
  slice("manual-tutorial", "The commands whose output the tutorial shows", {
    folder: "manual",
    files: ["tutorial.long"],
    sharesData: true,
    programs: headlessBrowser,
  }),
  slice("manual-getting-started", "The same for the getting-started pages and for faults", {
    folder: "manual",
    files: ["getting-started.long"],
    programs: systemBuilder,
  }),
  slice("manual-guides", "The same for the guides", {
    folder: "manual",
    files: ["guides.long"],
    programs: { ...systemBuilder, ...headlessBrowser },
  }),
  slice("database-page", "A database's page in the console", {
    folder: "replicated",
    files: ["database-page"],
    pairs: "replicated",
    programs: { pgbackrest: "pgbackrest", ...headlessBrowser },
  }),
  {
    name: "console-first-site",
    title: "Roles and New service on bare Debian 13",
    needs: "back",
    covers: ["browser/first-site.long.spec.ts"],
    programs: systemBuilder,
    run: (run) => onProduct(run, { pairs: null }, (env) => runBrowser(run, env, ["first-site.long"])),
  },
  { name: "npm-package", title: "The npm package", needs: "back", covers: ["src/packaged"], run: npmPackage },
  ...[
    "coverage",
    "first-fleet-database",
    "first-fleet-front",
    "first-fleet-intranet",
    "front",
    "pair",
    "replicated",
    "uploads",
    "watchdog-drbd",
  ].map(onVirtualMachines),
];
