/** The programs that update this machine: its package manager, or a script that root has put there. The controller sends only a name. */
import { statSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Distribution, fixedLanguage, knownDistribution } from "@bulkhead/core/fleet";
import { scriptDirectory, scriptNameHint, scriptNamePattern } from "@bulkhead/core/patching/request";
import { type Parsed, parsed, unreadable } from "@bulkhead/protocol";
import { osReleaseOf } from "../base/system-files.ts";
import { shortList } from "../machine/pending-reboot.ts";

export interface Exit {
  /** The exit code, or a phrase that says what happened instead. */
  code: number | string;
  stdout: string;
  stderr: string;
}

export interface UpdateCommand {
  /** An absolute path below the agent's root, so that a test's root can never reach the real package manager. */
  program: string;
  args: string[];
  /** Exit codes besides 0 that mean success. */
  successCodes?: number[];
  /** The package manager has updated itself, and must run again. */
  repeatCode?: number;
  environment?: Record<string, string>;
  /** Whether it did nothing because another program holds a lock. */
  isLocked?(exit: Exit): boolean;
  /** Warnings about work that it skipped despite succeeding. */
  warnings?(exit: Exit): string[];
  /** Options for the next command. */
  nextOptions?(exit: Exit): string[];
}

/** Every question gets its default answer. */
export const updateEnvironment = {
  PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
  HOME: "/root",
  ...fixedLanguage,
  // Package scripts may pass this on to what they create.
  LC_ALL: "C.UTF-8",
  DEBIAN_FRONTEND: "noninteractive",
  UCF_FORCE_CONFFOLD: "1",
  APT_LISTCHANGES_FRONTEND: "none",
  APT_LISTBUGS_FRONTEND: "none",
  ZYPP_LOCK_TIMEOUT: "300",
};

const aptOptions = [
  // On a terminal of its own, a package script that reads an answer would wait forever.
  "Dpkg::Use-Pty=0",
  // A configuration file that the admin has changed is kept.
  "Dpkg::Options::=--force-confdef",
  "Dpkg::Options::=--force-confold",
].flatMap((option) => ["-o", option]);

const apt: Omit<UpdateCommand, "args"> = {
  program: "/usr/bin/apt-get",
  // DPkg::Lock::Timeout covers neither the lists nor the downloads. Only the last lines count, because a package script can run apt too.
  isLocked: ({ code, stderr }) =>
    code === 100 &&
    /E: Could not get lock .*\n(?:[NW]: .*\n)*E: Unable to (?:lock|acquire) .*\s*$/.test(stderr),
};

const dnf: Omit<UpdateCommand, "args"> = { program: "/usr/bin/dnf", isLocked: ({ code }) => code === 200 };

const zypper: Omit<UpdateCommand, "args"> = {
  program: "/usr/bin/zypper",
  environment: { ZYPP_LOCK_TIMEOUT: "0" },
  isLocked: ({ code }) => code === 7,
};

const packageCommands: Record<Distribution["family"], UpdateCommand[]> = {
  debian: [
    // By default, an unreachable repository is only a warning, and the upgrade would succeed without its updates.
    { ...apt, args: ["-q", "-o", "APT::Update::Error-Mode=any", "update"] },
    {
      ...apt,
      // Unlike dist-upgrade, this never removes a package. A new kernel is a new package.
      args: ["-q", "-y", ...aptOptions, "--with-new-pkgs", "upgrade"],
      warnings: (exit) => warning("apt kept back", /have been kept back:\n((?: .*\n)+)/g, exit),
    },
  ],
  redhat: [
    {
      ...dnf,
      args: ["--quiet", "repoquery", "--installed", "--queryformat=%{from_repo} "],
      // The install command enables this repository only once. A wildcard would also enable its variants for other
      // subscriptions, and --enablerepo fails if the repository has been removed.
      nextOptions: ({ stdout }) =>
        [...new Set(stdout.match(/[\w.:-]*highavailability[\w.:-]*/gi))].map(
          (id) => `--setopt=${id}.enabled=1`,
        ),
    },
    {
      ...dnf,
      // By default, dnf waits for a lock without a limit.
      args: ["--setopt=exit_on_lock=1", "--assumeyes", "--refresh", "upgrade"],
      warnings: (exit) => [
        ...warning("dnf skipped unreachable repositories", /^Ignoring repositories: (.*)/gm, exit),
        ...warning("A package script failed in", /^Error in \S+ scriptlet in rpm package (\S+)/gm, exit),
        ...(/^Skipping packages with /m.test(exit.stdout)
          ? ["dnf skipped packages with conflicts or broken dependencies."]
          : []),
      ],
    },
  ],
  suse: [
    { ...zypper, args: ["--non-interactive", "refresh"] },
    {
      ...zypper,
      args: ["--non-interactive", "update", "--auto-agree-with-licenses"],
      successCodes: [102, 107],
      repeatCode: 103,
      warnings: (exit) => [
        ...warning("zypper kept back", /updates? will NOT be installed:\n((?: .*\n)+)/g, exit),
        // A failed Lua script doesn't change the exit code.
        ...(exit.code === 107 || exit.stdout.includes("error: lua script failed")
          ? ["zypper installed the packages, but a package script failed."]
          : []),
      ],
    },
  ],
};

/** A sentence with the names that the pattern's group finds in the output, if there are any. */
function warning(label: string, pattern: RegExp, { stdout, stderr }: Exit): string[] {
  const names = [...`${stdout}\n${stderr}`.matchAll(pattern)].flatMap(
    ([, list]) => list?.match(/[^\s,]+/g) ?? [],
  );
  return names.length === 0 ? [] : [`${label}: ${shortList(names)}.`];
}

/** A null `script` selects the package manager. The problem is one or more sentences, with the fix. */
export function updateCommands(root: string, script: string | null): Parsed<UpdateCommand[]> {
  if (script !== null) return scriptCommand(root, script);
  const family = knownDistribution(osReleaseOf(root))?.family;
  const commands = (family ? packageCommands[family] : []).map((command) => ({
    ...command,
    program: join(root, command.program),
  }));
  return commands[0] && statSync(commands[0].program, { throwIfNoEntry: false })
    ? parsed(commands)
    : unreadable(`It has no apt, dnf or zypper that Bulkhead knows. Use a script in ${scriptDirectory}.`);
}

function scriptCommand(root: string, script: string): Parsed<UpdateCommand[]> {
  if (!scriptNamePattern.test(script)) return unreadable(scriptNameHint);
  return rootScript(join(root, scriptDirectory, script));
}

export function rootScript(program: string): Parsed<UpdateCommand[]> {
  const stats = statSync(program, { throwIfNoEntry: false });
  if (!stats?.isFile()) return unreadable(`${program} does not exist. Install the script there.`);
  if ((stats.mode & 0o100) === 0) return unreadable(`${program} is not executable. Run chmod 755 on it.`);
  // The script runs as root, so any user who can replace it gains root access.
  const unsafe = [program, dirname(program)].find((path) => {
    const { uid, mode } = statSync(path);
    return uid !== process.getuid?.() || (mode & 0o022) !== 0;
  });
  return unsafe === undefined
    ? parsed([{ program, args: [] }])
    : unreadable(`Users other than root can change ${unsafe}. Run chown root and chmod go-w on it.`);
}
