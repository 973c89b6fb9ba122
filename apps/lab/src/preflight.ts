/** Checks which parts of the lab this machine can run, and which packages are missing. Must import no npm package. */

import { accessSync, constants } from "node:fs";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { errorText } from "./error-text.ts";
import { type LabProgram, labPrograms, optionalPrograms, packagesOf, systemdPath } from "./programs.ts";
import { type RunResult, run } from "./run.ts";
import type { Tier } from "./topology.ts";

export interface Preflight {
  /** Whether at least the front tier can run. */
  possible: boolean;
  /** Why the lab cannot run and how to fix it; null if it can. */
  why: string | null;
  /** The Debian or Ubuntu packages to install. */
  missingPackages: string[];
  /** Parts that the lab will omit, with the reasons. */
  limits: string[];
  /** Tiers that can run here. */
  tiers: Tier[];
  root: boolean;
  /** Why namespaces cannot be created and how to fix it; null if they can. */
  namespacesRefused: string | null;
  /** Whether the nodes can boot systemd. The front tier also runs without it. */
  systemd: boolean;
  /** Why the back tier cannot run; null if it can. */
  backTierRefused: string | null;
  missing: LabProgram[];
  /** Flags for `unshare` that work here. */
  unshareFlags: string[];
}

const namespaces =
  "--mount --net --pid --ipc --uts --cgroup --fork --kill-child --mount-proc --propagation private".split(
    " ",
  );
const searchPath = [...(process.env["PATH"]?.split(":") ?? []), "/usr/sbin", "/sbin", "/usr/bin", "/bin"];

/** After a plain `su`, root keeps the user's PATH, which lacks the sbin directories. */
const runTrial = (argv: string[]): Promise<RunResult> => run(argv, { env: { PATH: searchPath.join(":") } });

/** Tests each requirement of the lab. Leaves the machine unchanged. */
export async function preflight(): Promise<Preflight> {
  const root = process.getuid?.() === 0;
  const unshareFlags = root ? namespaces : ["--user", "--map-root-user", ...namespaces];
  const namespacesRefused = await tryNamespaces(unshareFlags, root);
  const osRelease = await readFile("/etc/os-release", "utf8").catch(() => "");
  const missing = labPrograms(osRelease).filter(({ program }) => !isInstalled(program));
  const systemdRefused = await whyNoSystemd(root);
  const backTierRefused = await whyNoBackTier(systemdRefused, missing);
  const frontRefused = namespacesRefused ?? (await whyNoFrontTier(missing, unshareFlags));
  const frontWorks = frontRefused === null;
  const lacking = optionalPrograms.filter(({ program }) => root && !isInstalled(program));
  const tiers: Tier[] = [];
  if (frontWorks) tiers.push("front");
  if (frontWorks && backTierRefused === null) tiers.push("back");
  return {
    possible: tiers.length > 0,
    why: frontRefused,
    // Without root, the back tier cannot run even if its packages are installed.
    missingPackages: packagesOf([...missing.filter(({ tier }) => root || tier === "front"), ...lacking]),
    limits: frontWorks ? limitsOf(backTierRefused, lacking) : [],
    tiers,
    root,
    namespacesRefused,
    systemd: systemdRefused === null && isInstalled(systemdPath),
    backTierRefused,
    missing,
    unshareFlags,
  };
}

function limitsOf(backTierRefused: string | null, lacking: Preflight["missing"]): string[] {
  if (backTierRefused !== null) return [backTierRefused];
  if (lacking.length === 0) return [];
  const names = packagesOf(lacking).join(" and ");
  return [`The lab runs without ${names}. For a complete lab, run as root: ${installCommand(lacking)}`];
}

function installCommand(missing: Preflight["missing"]): string {
  return `apt-get install --no-install-recommends ${packagesOf(missing).join(" ")}`;
}

async function whyNoFrontTier(missing: Preflight["missing"], flags: string[]): Promise<string | null> {
  const lacking = missing.filter(({ tier }) => tier === "front");
  if (lacking.length === 0) return tryPacketRewrite(flags);
  const names = lacking.map(({ program }) => program).join(", ");
  return `The front tier needs ${names}. Run as root: ${installCommand(lacking)}`;
}

async function tryNamespaces(flags: string[], root: boolean): Promise<string | null> {
  const trial = "ip link add br-trial type bridge && ip link add trial-1 type veth peer name trial-2";
  const result = await runTrial(["unshare", ...flags, "--", "sh", "-c", trial]).catch((error: unknown) => ({
    code: -1,
    stderr: errorText(error),
  }));
  if (result.code === 0) return null;
  const fix = root
    ? "Run it on a machine or in a container that can create network and mount namespaces."
    : "Run it as root, or allow user namespaces (sysctl kernel.unprivileged_userns_clone=1, user.max_user_namespaces).";
  return `The lab cannot create namespaces on this machine (${result.stderr.trim().split("\n")[0]}). ${fix}`;
}

/** Some kernels, such as Linux 7.3, accept other rules in a user namespace, but none that rewrites a packet. */
async function tryPacketRewrite(flags: string[]): Promise<string | null> {
  const rule = "table ip trial { chain trial { ip saddr set 192.0.2.1; }; }";
  const { code, stderr } = await runTrial(["unshare", ...flags, "--", "nft", rule]);
  if (code === 0) return null;
  const isPrivileged = process.getuid?.() === 0 && (await isHostRoot());
  const fix = isPrivileged ? "Use a kernel with nftables." : "Run it as root on the host.";
  return `This kernel refuses the lab's nftables rules (${stderr.trim().split("\n")[0]}). ${fix}`;
}

async function whyNoSystemd(root: boolean): Promise<string | null> {
  if (!root || !(await isHostRoot())) {
    return "The back tier is disabled: it needs root on the host to boot systemd, mount block devices and give Pacemaker its own user ID.";
  }
  const flags = ["--cgroup", "--mount", "--propagation", "private"];
  // The hierarchy is the machine's, so another lab may be making the same trial.
  const trial =
    'mount -t cgroup2 groups /mnt && made=$(mktemp -d /mnt/bulkhead-trial.XXXXXX) && rmdir "$made"';
  const { code, stderr } = await runTrial(["unshare", ...flags, "--", "sh", "-c", trial]);
  if (code === 0) return null;
  const output = stderr.trim().split("\n")[0];
  return `The back tier is disabled: systemd needs a cgroup, and creating one failed (${output}).`;
}

async function whyNoBackTier(
  systemdRefused: string | null,
  missing: Preflight["missing"],
): Promise<string | null> {
  const lacking = missing.filter(({ tier }) => tier === "back");
  if (systemdRefused !== null) return systemdRefused;
  if (lacking.length > 0)
    return `The back tier is disabled. To enable it, run as root: ${installCommand(lacking)}`;
  return tryLoopDevice();
}

/** False inside a user namespace, where root is not the host's root. */
async function isHostRoot(): Promise<boolean> {
  const map = await readFile("/proc/self/uid_map", "utf8").catch(() => "");
  return /^\s*0\s+0\s+4294967295\s*$/.test(map);
}

/** Attaches and detaches a small file. This is the only way to detect a container's device restrictions. */
async function tryLoopDevice(): Promise<string | null> {
  const directory = await mkdtemp(join(tmpdir(), "bulkhead-loop-"));
  const image = join(directory, "trial.img");
  try {
    await writeFile(image, Buffer.alloc(1024 * 1024));
    const attached = await runTrial(["losetup", "--find", "--show", image]);
    if (attached.code === 0) {
      await runTrial(["losetup", "--detach", attached.stdout.trim()]);
      return null;
    }
    const output = attached.stderr.trim().split("\n")[0];
    return `The back tier is disabled: the pair's shared disk needs two loop devices, and none is available (${output}).`;
  } finally {
    await rm(directory, { recursive: true });
  }
}

function isInstalled(program: string): boolean {
  const candidates = program.startsWith("/")
    ? [program]
    : searchPath.map((directory) => join(directory, program));
  return candidates.some((path) => {
    try {
      accessSync(path, constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}
