/**
 * Builds and caches the root file system of a minimal Debian server. The packages that the documentation requires are preloaded into
 * apt's cache, because the test machines cannot reach a mirror.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { distributionOf, installCommand, machineRoles } from "@bulkhead/core/fleet";
import { runProgram } from "../system.ts";
import { installCommandFor, roles } from "./manual.ts";
import { standIns } from "./stand-ins.ts";

const base = "systemd,systemd-sysv,dbus,curl,ca-certificates,iproute2,procps,nginx-light";

const cacheDir = join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "bulkhead/systems");

/** The dependencies of the controller's package. */
const installPackageDependencies =
  "apt-get install --no-install-recommends adduser libatomic1 postgresql postgresql-client";

/** The test machines fail at once when they look for a mirror. */
const withoutMirror = `echo 'Acquire { Retries 0; http::Proxy "http://127.0.0.1:9"; https::Proxy "http://127.0.0.1:9"; };' >"$1/etc/apt/apt.conf.d/zz-offline"`;

/** Where a system that can be upgraded has the next release's package lists, in place of `apt-get update`. */
export const nextLists = "/var/lib/apt/next-lists";

/** Downloads what an upgrade to Debian 13 needs, as if every cached package were installed. */
const cacheNextRelease = `mkdir -p ${nextLists}/partial; cd /tmp
sed s/bookworm/trixie/g /etc/apt/sources.list >sources.list
cp /var/lib/dpkg/status status
for file in /var/cache/apt/archives/*.deb; do
  dpkg -s "$(dpkg-deb -f "$file" Package)" >/dev/null 2>&1 || { dpkg-deb -f "$file"; printf "Status: install ok installed\\n\\n"; } >>status
done
next="apt-get -o Dir::Etc::SourceList=/tmp/sources.list -o Dir::State::Lists=${nextLists} -o Dir::State::status=/tmp/status"
$next update; $next full-upgrade --download-only; $next install --download-only postgresql-17`;

/** `variant` is a Debian codename, such as `trixie`, or one of `standIns`. `cached` are further packages that tests can install. Resolves with the root directory. */
export function bareSystem(
  variant: string,
  cached: readonly string[] = [],
  { canUpgrade = false } = {},
): Promise<string> {
  const standIn = standIns.get(variant);
  const suite = standIn ? "trixie" : variant;
  const distribution = distributionOf(`ID=debian\nVERSION_ID=${suite === "bookworm" ? 12 : 13}`);
  const forRoles = installCommand(
    distribution,
    Object.values(machineRoles).flatMap(({ packages }) => packages),
  );
  const needs = [
    ...roles.map((role) => installCommandFor(role, suite)),
    installPackageDependencies,
    `${forRoles} openipmi pgbackrest`,
    // One at a time, because they may conflict.
    ...cached.map((name) => `apt-get install --no-install-recommends ${name}`),
  ];
  return buildSystem(suite, [
    `--include=${[base, ...(standIn?.packages ?? [])].join()}`,
    "--skip=cleanup/apt",
    ...needs.map((line) => `--customize-hook=chroot "$1" ${line} --download-only`),
    ...(canUpgrade ? [`--customize-hook=chroot "$1" sh -ec '${cacheNextRelease}'`] : []),
    `--customize-hook=${withoutMirror}`,
  ]);
}

/** `choices` are options of mmdebstrap. */
export async function buildSystem(suite: string, choices: readonly string[]): Promise<string> {
  const options = [
    "--quiet",
    "--variant=minbase",
    '--aptopt=APT::Get::Assume-Yes "true"',
    "--dpkgopt=force-unsafe-io",
    ...choices,
  ];
  const directory = join(
    cacheDir,
    `${suite}-${createHash("sha256").update(options.join()).digest("hex").slice(0, 8)}`,
  );
  if (existsSync(directory)) return directory;
  mkdirSync(cacheDir, { recursive: true });
  const partial = `${directory}.new`;
  rmSync(partial, { recursive: true, force: true });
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
