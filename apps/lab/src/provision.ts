/**
 * Creates a node's disk: the overlay layers, with the files that an admin would put on a new machine before running the install
 * script. An existing disk is kept, so that a node retains its identity across power cuts and restarts.
 */

import { createHash, randomBytes } from "node:crypto";
import { constants, existsSync } from "node:fs";
import { chmod, copyFile, mkdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { debianClusterScript } from "./disks/disk-content.ts";
import { type LabPaths, nodePaths } from "./paths.ts";
import { hasPooler } from "./pooler.ts";
import { guestPaths, type NodeSpec, nodeSpecs } from "./topology.ts";

/** Marker file for a disk that has completed its first boot. */
const finishedMarker = "finished";
/** Directories that must be in the upper layer: in a user namespace, the host's copies are owned by `nobody`. */
const upperDirectories = [
  "etc/upper/systemd/system",
  "etc/upper/default",
  "var/upper/lib",
  "var/upper/log",
  "var/upper/tmp",
];

/** The journal survives power cuts, and is limited so that seven nodes do not fill the host's disk. */
const journalSettings = "[Journal]\nStorage=persistent\nSystemMaxUse=32M\n";

const seedFile = (paths: LabPaths) => join(paths.data, "lab/seed");

/** Creates the seed for the nodes' machine IDs, once per data directory. */
export async function ensureSeed(paths: LabPaths): Promise<void> {
  await mkdir(join(paths.data, "lab"), { recursive: true });
  if (existsSync(seedFile(paths))) return;
  await writeFile(seedFile(paths), randomBytes(16).toString("hex"), { mode: 0o600 });
}

/** Empties the directory that a node shares with the fabric. Runs at lab startup, before any socket is created in it. */
export async function prepareShare(paths: LabPaths, spec: NodeSpec): Promise<void> {
  const { share } = nodePaths(paths, spec.name);
  await rm(share, { recursive: true, force: true });
  await mkdir(share, { recursive: true });
}

/** The inputs that determine a disk's contents. */
export interface Disk {
  paths: LabPaths;
  spec: NodeSpec;
  runsSystemd: boolean;
}

/**
 * Does all provisioning that does not need a running node. Returns true if the disk is new; the caller must then run `firstBootScript`
 * on the node and call `finishDisk`. An unfinished disk is created again from scratch.
 */
export async function prepareDisk(node: Disk): Promise<boolean> {
  const { paths, spec } = node;
  const { disk } = nodePaths(paths, spec.name);
  const fresh = !existsSync(join(disk, finishedMarker));
  if (fresh) await rm(disk, { recursive: true, force: true });
  for (const directory of upperDirectories) await mkdir(join(disk, directory), { recursive: true });
  await writePrograms(node, join(disk, "usr/upper"));
  if (fresh) await writeConfiguration(paths, spec, join(disk, "etc/upper"));
  return fresh;
}

/** Marks the disk as provisioned, so that later boots keep it. */
export async function finishDisk(paths: LabPaths, spec: NodeSpec): Promise<void> {
  await writeFile(join(nodePaths(paths, spec.name).disk, finishedMarker), "");
}

/** Runs on every start, so that the programs match this version of the lab. */
async function writePrograms({ paths, spec, runsSystemd }: Disk, usr: string): Promise<void> {
  const place = async (file: string, path: string, mode = 0o755) => {
    await mkdir(join(usr, path, ".."), { recursive: true });
    await copyFile(join(paths.files, file), join(usr, path), constants.COPYFILE_FICLONE);
    await chmod(join(usr, path), mode);
  };
  // With systemd, use the real systemctl. A disk from a rootless lab may still contain the substitute.
  if (runsSystemd) await rm(join(usr, "bin/systemctl"), { force: true });
  else await place("systemctl", "bin/systemctl");
  if (spec.kind === "db") await place("fence_bulkhead_lab", "sbin/fence_bulkhead_lab");
  if (spec.kind === "db" && availableParallelism() <= 2)
    await place("corosync-on-two-cores.conf", "lib/systemd/system/corosync.service.d/lab.conf", 0o644);
  // On a separately built system, the install script installs the runtime, as on a real machine.
  if (paths.system !== "/") return;
  await mkdir(join(usr, "local/bin"), { recursive: true });
  await rm(join(usr, "local/bin/node"), { force: true });
  await symlink(guestPaths.node, join(usr, "local/bin/node"));
}

async function writeConfiguration(paths: LabPaths, spec: NodeSpec, etc: string): Promise<void> {
  await mkdir(etc, { recursive: true });
  const hosts = nodeSpecs("two").map((node) => `${node.serviceAddresses[0]} ${node.name}`);
  await writeFile(join(etc, "machine-id"), `${await machineId(paths, spec.name)}\n`, { mode: 0o444 });
  await writeFile(join(etc, "hostname"), `${spec.name}\n`);
  await writeFile(join(etc, "hosts"), ["127.0.0.1 localhost", ...hosts, ""].join("\n"));
  await writeFile(join(etc, "resolv.conf"), "");
  // A separately built system keeps its default configuration.
  if (paths.system !== "/") return;
  await mkdir(join(etc, "systemd/journald.conf.d"), { recursive: true });
  await writeFile(join(etc, "systemd/journald.conf.d/lab.conf"), journalSettings);
  // With only one mapped user ID, nginx cannot switch users.
  if (!(await allUsersExist())) await writeFile(join(etc, "default/lab-nginx"), "NGINX_USER=root\n");
  const system = join(etc, "systemd/system");
  await mkdir(join(system, "multi-user.target.wants"), { recursive: true });
  const isPooled = spec.units.includes("shop") && hasPooler() && (await allUsersExist());
  if (isPooled) {
    await mkdir(join(etc, "pgbouncer"), { recursive: true });
    await writeFile(join(etc, "pgbouncer/pgbouncer.ini"), await readFile(join(paths.files, "pgbouncer.ini")));
  }
  for (const unit of [...spec.units, ...(isPooled ? ["pgbouncer"] : [])]) {
    await copyFile(join(paths.files, `${unit}.service`), join(system, `${unit}.service`));
    await symlink(
      `/etc/systemd/system/${unit}.service`,
      join(system, "multi-user.target.wants", `${unit}.service`),
    );
  }
}

/** Derived from the seed, so that the controller still recognizes a node whose disk was recreated. */
async function machineId(paths: LabPaths, name: string): Promise<string> {
  const seed = await readFile(seedFile(paths), "utf8");
  return createHash("sha256").update(`${seed} ${name}`).digest("hex").slice(0, 32);
}

/** False inside a user namespace that maps only the user who started the lab. */
async function allUsersExist(): Promise<boolean> {
  const [, , count] = (await readFile("/proc/self/uid_map", "utf8")).trim().split(/\s+/);
  return Number(count) > 1;
}

/** Shell script for a node's first boot. Removes configuration inherited from the host. */
export function firstBootScript(spec: NodeSpec): string {
  const stateDirectories = "/var/lib/corosync /var/lib/pacemaker/cib /var/lib/pacemaker/pengine";
  return [
    "rm -rf /etc/bulkhead /opt/bulkhead /var/lib/bulkhead /etc/systemd/system/bulkhead-agent.service",
    ...(spec.kind === "db" ? ["rm -f /etc/corosync/corosync.conf /etc/corosync/authkey"] : []),
    ...(spec.kind === "db" ? [`find ${stateDirectories} -mindepth 1 -delete`] : []),
    ...spec.disks.flatMap(({ content }) =>
      content.startsWith("debian") ? debianClusterScript(content) : [],
    ),
  ].join("\n");
}
