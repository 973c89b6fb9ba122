/**
 * Builds and caches the root file system of a minimal Debian server. The packages that the documentation requires are preloaded into
 * apt's cache, because the test machines cannot reach a mirror.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { runProgram } from "../system.ts";
import { installCommandFor, roles } from "./manual.ts";

const base = "systemd,systemd-sysv,dbus,curl,ca-certificates,iproute2,procps,nginx-light";

const cacheDir = join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "bulkhead/systems");

/** The dependencies of the controller's package. */
const installPackageDependencies =
  "apt-get install --no-install-recommends adduser postgresql postgresql-client";

/** `suite` is a Debian codename, such as `trixie`. Resolves with the root directory. */
export async function bareSystem(suite: string): Promise<string> {
  const needs = [...roles.map((role) => installCommandFor(role, suite)), installPackageDependencies];
  const directory = join(
    cacheDir,
    `${suite}-${createHash("sha256").update(needs.join()).digest("hex").slice(0, 8)}`,
  );
  if (existsSync(directory)) return directory;
  mkdirSync(cacheDir, { recursive: true });
  const partial = `${directory}.new`;
  rmSync(partial, { recursive: true, force: true });
  const downloads = needs.map((line) => `--customize-hook=chroot "$1" ${line} --download-only`);
  const options = [
    "--quiet",
    "--variant=minbase",
    `--include=${base}`,
    '--aptopt=APT::Get::Assume-Yes "true"',
    "--skip=cleanup/apt",
    ...downloads,
  ];
  // mmdebstrap mounts host directories. Private namespaces ensure that no mount is left behind, however it exits.
  const isolated = ["--mount", "--propagation", "private", "--pid", "--fork", "--kill-child", "--mount-proc"];
  const { code, stderr } = await runProgram("unshare", [
    ...isolated,
    "mmdebstrap",
    ...options,
    suite,
    partial,
  ]);
  if (code !== 0) throw new Error(`Cannot build a root file system for ${suite}:\n${stderr.slice(-2000)}`);
  renameSync(partial, directory);
  return directory;
}
