/** Disk images for the VMs: a minimal Debian with the documented packages for a role. Built once and cached. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { installCommandFor, type Role } from "../machines/manual.ts";
import { runProgram } from "../system.ts";

const suite = process.env["BULKHEAD_SUITE"] || "bookworm";
const cache = join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "bulkhead/vms");

/** The admin's own services. Bulkhead needs none of them. */
const services: Record<Role, string> = {
  front: "apt-get install --no-install-recommends nginx-light nfs-common",
  pair: "apt-get install --no-install-recommends postgresql nfs-kernel-server nginx-light drbd-utils; systemctl disable postgresql nginx",
  witness: ":",
};

/** Resolves with a directory that has `disk.raw`, `kernel` and `initrd`. Only the first call for a role needs the network. */
export async function imageFor(role: Role): Promise<string> {
  const base = await build(suite, "build-base.sh", (directory) => [suite, directory]);
  const install = `${installCommandFor(role, suite)}; ${services[role]}`;
  return build(`${suite}-${role}`, "build-image.sh", (directory) => [base, directory, install]);
}

async function build(name: string, script: string, args: (directory: string) => string[]): Promise<string> {
  const file = join(import.meta.dirname, "files", script);
  const digest = createHash("sha256").update(readFileSync(file)).update(args("").join()).digest("hex");
  const directory = join(cache, `${name}-${digest.slice(0, 8)}`);
  if (existsSync(directory)) return directory;
  const partial = `${directory}.new`;
  mkdirSync(cache, { recursive: true });
  rmSync(partial, { recursive: true, force: true });
  // Private namespaces ensure that an interrupted build leaves no mount behind.
  const isolated = ["--mount", "--propagation", "private", "--pid", "--fork", "--kill-child", "--mount-proc"];
  const { code, stderr } = await runProgram("unshare", [...isolated, "sh", file, ...args(partial)]);
  if (code !== 0) throw new Error(`Could not build the image ${name}:\n${stderr.slice(-2000)}`);
  renameSync(partial, directory);
  return directory;
}
