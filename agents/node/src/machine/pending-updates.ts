/** Counts the updates in the package manager's local lists. It uses no network, and counts only after a change. */
import { globSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { clusterRepositories, type Distribution, errorText, knownDistribution } from "@bulkhead/core/fleet";
import type { PendingUpdates } from "@bulkhead/protocol";
import type { Clock, RunCommand } from "@bulkhead/runtime";
import { osReleaseOf } from "../base/system-files.ts";

interface PackageManager {
  /** Below the agent's root. */
  program: string;
  args: string[];
  environment?: string[];
  /** Patterns for the downloaded lists, and for the database of installed packages. */
  lists: string[];
  installed: string[];
  /** The command that downloads the lists. */
  refresh: string;
  /** Matches the output line of one update, and of one security update. */
  update: RegExp;
  security?: RegExp;
}

const rpmDatabases = ["{var/lib,usr/lib/sysimage}/rpm/{rpmdb.sqlite,Packages,Packages.db}"];

const managers: Record<Distribution["family"], PackageManager> = {
  debian: {
    program: "usr/bin/apt-get",
    // The same selection as a patch run. A new dependency has no installed version in brackets.
    args: [
      "--simulate",
      "-o",
      "Debug::NoLocking=1",
      "-o",
      "Dir::Log::Planner=",
      "--with-new-pkgs",
      "upgrade",
    ],
    lists: ["var/lib/apt/lists/*{Release,_Packages*}"],
    installed: ["var/lib/dpkg/status"],
    refresh: "apt-get update",
    update: /^Inst \S+ \[/,
    security: /\(.*-security\b/i,
  },
  redhat: {
    program: "usr/bin/dnf",
    args: [
      "--cacheonly",
      "--quiet",
      "--setopt=exit_on_lock=1",
      // Only a machine that has used that repository has its list.
      ...clusterRepositories.flatMap((id) => [
        `--setopt=${id}.enabled=1`,
        `--setopt=${id}.skip_if_unavailable=1`,
      ]),
      "repoquery",
      "--upgrades",
      "--queryformat=update %{name}.%{arch}\\n",
    ],
    lists: ["var/cache/{dnf,libdnf5}/*/repodata/repomd.xml"],
    installed: rpmDatabases,
    refresh: "dnf makecache",
    update: /^update \S+$/,
  },
  suse: {
    program: "usr/bin/zypper",
    args: ["--non-interactive", "--no-refresh", "--quiet", "list-updates"],
    // Otherwise it takes the lock, and the admin's own zypper fails.
    environment: ["ZYPP_READONLY_HACK=1"],
    lists: ["var/cache/zypp/raw/*/repodata/repomd.xml"],
    installed: rpmDatabases,
    refresh: "zypper refresh",
    update: /^v +\|/,
  },
};

/** The time from the agent's start to the first count, and between counts while packages are being installed. */
const gapMs = 30_000;
const retryMs = 300_000;

export interface UpdateCounterOptions {
  root: string;
  clock: Pick<Clock, "nowMs" | "monotonicMs">;
  run: RunCommand;
}

type Count =
  { state: "counted"; count: number; security: number | null } | { state: "unknown"; reason: string };

/** The reader never waits: it starts a count if the last one is outdated. Only `mayRetry` repeats one that failed. */
export function updateCounter(options: UpdateCounterOptions): (mayRetry: boolean) => PendingUpdates {
  const { root, clock } = options;
  let last: { fingerprint: string; result: Count } | null = null;
  /** Infinite while a count runs. */
  let endedMs = clock.monotonicMs();
  return (mayRetry) => {
    const family = knownDistribution(osReleaseOf(root))?.family;
    if (!family) return { state: "unknown", reason: "Bulkhead doesn't know this package manager." };
    const manager = managers[family];
    const lists = modificationTimes(root, manager.lists);
    if (lists.length === 0)
      return { state: "unknown", reason: `No package lists. On the machine, run: ${manager.refresh}` };
    const fingerprint = [...lists, ...modificationTimes(root, manager.installed)].join();
    const result = last?.fingerprint === fingerprint ? last.result : null;
    const idleMs = clock.monotonicMs() - endedMs;
    if (result === null ? idleMs >= gapMs : result.state === "unknown" && mayRetry && idleMs >= retryMs) {
      endedMs = Infinity;
      void countUpdates(options, manager)
        .catch((error: unknown): Count => ({ state: "unknown", reason: errorText(error).slice(0, 300) }))
        .then((counted) => {
          last = { fingerprint, result: counted };
          endedMs = clock.monotonicMs();
        });
    }
    if (result?.state !== "counted") return result ?? { state: "counting" };
    return { ...result, listsAgeMs: Math.max(0, Math.round(clock.nowMs() - Math.max(...lists))) };
  };
}

function modificationTimes(root: string, patterns: string[]): number[] {
  return globSync(patterns, { cwd: root })
    .sort()
    .flatMap((file) => statSync(join(root, file), { throwIfNoEntry: false })?.mtimeMs ?? []);
}

async function countUpdates({ root, run }: UpdateCounterOptions, manager: PackageManager): Promise<Count> {
  const { program, args, environment = [], update, security } = manager;
  const command = [...environment, join(root, program), ...args];
  const { code, stdout, stderr } = await run("env", command);
  if (code !== 0) {
    const cause = stderr.trim().split("\n").at(-1) || "it did not finish";
    throw new Error(`${basename(program)} failed: ${cause}`);
  }
  const updates = [...new Set(stdout.split("\n"))].filter((line) => update.test(line));
  return {
    state: "counted",
    count: updates.length,
    security: security ? updates.filter((line) => security.test(line)).length : null,
  };
}
