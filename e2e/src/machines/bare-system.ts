/**
 * The root file system of a bare Debian, made once and kept. It has what a small server has, and in apt's cache the packages that the
 * README asks for: the machines have no way to a mirror.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { program } from "../system.ts";
import { installCommandFor, roles } from "./readme.ts";

const base = "systemd,systemd-sysv,dbus,curl,ca-certificates,iproute2,procps,nginx-light";

const kept = join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "bulkhead/systems");

/** What apt installs with the controller's package. */
const ofPackage = "apt-get install --no-install-recommends adduser postgresql postgresql-client";

/** `suite`: Debian's word for a release, for example `trixie`. Resolves with the root directory. */
export async function bareSystem(suite: string): Promise<string> {
  const needs = [...roles.map((role) => installCommandFor(role, suite)), ofPackage];
  const directory = join(
    kept,
    `${suite}-${createHash("sha256").update(needs.join()).digest("hex").slice(0, 8)}`,
  );
  if (existsSync(directory)) return directory;
  mkdirSync(kept, { recursive: true });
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
  // What it mounts are directories of this machine. In namespaces of its own nothing of that is left, however it ends.
  const apart = ["--mount", "--propagation", "private", "--pid", "--fork", "--kill-child", "--mount-proc"];
  const { code, stderr } = await program("unshare", [...apart, "mmdebstrap", ...options, suite, partial]);
  if (code !== 0) throw new Error(`No root file system of ${suite} could be made:\n${stderr.slice(-2000)}`);
  renameSync(partial, directory);
  return directory;
}
