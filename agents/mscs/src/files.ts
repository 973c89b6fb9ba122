/**
 * The Pacemaker and Corosync files on this node. Original files are backed up, so that they can be restored when the
 * node is released.
 */

import { chown, copyFile, mkdir, readdir, rm, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { termKeysFile } from "@bulkhead/core/fleet";
import { alertDirectory } from "@bulkhead/core/mscs";
import { readOrNull, thisDistribution, writeIfChanged } from "@bulkhead/runtime";

/** Absolute paths, which tests override. */
export interface ClusterPaths {
  corosyncConf: string;
  authkey: string;
  /** The options file for corosync-qnetd. */
  qnetdDefaults: string;
  corosyncDropIn: string;
  pacemakerDropIn: string;
  /** The options file for sbd, the drop-in for its unit, and the file that loads softdog at boot. */
  sbdOptions: string;
  sbdDropIn: string;
  softdogModule: string;
  /** Where Corosync writes its log. */
  corosyncLogs: string;
  /** Where Corosync stores the last ring ID for each node ID. */
  corosyncState: string;
  /** The NSS certificate databases on a pair's node and on the witness. */
  qdeviceKeys: string;
  qnetdKeys: string;
  /** The same certificates in one PEM file, on a node and on the witness, and the unit and record of the witness's terms. */
  termKeys: string;
  termsUnit: string;
  terms: string;
  /** The directory for Bulkhead's own resource agents. */
  ocfAgents: string;
  /** The alert agent and its spool. */
  alerts: string;
  cibDirectory: string;
  /** Backups of the files that existed before Bulkhead. */
  backups: string;
}

export function clusterPaths(stateDir: string, distribution = thisDistribution()): ClusterPaths {
  return {
    corosyncConf: "/etc/corosync/corosync.conf",
    authkey: "/etc/corosync/authkey",
    qnetdDefaults: distribution.qnetdOptions,
    sbdOptions: distribution.sbdOptions,
    corosyncDropIn: "/etc/systemd/system/corosync.service.d/bulkhead.conf",
    pacemakerDropIn: "/etc/systemd/system/pacemaker.service.d/bulkhead.conf",
    sbdDropIn: "/etc/systemd/system/sbd.service.d/bulkhead.conf",
    softdogModule: "/etc/modules-load.d/bulkhead-softdog.conf",
    corosyncLogs: distribution.corosyncLogs,
    corosyncState: "/var/lib/corosync",
    qdeviceKeys: "/etc/corosync/qdevice/net/nssdb",
    qnetdKeys: "/etc/corosync/qnetd/nssdb",
    termKeys: termKeysFile,
    termsUnit: "/etc/systemd/system/bulkhead-terms.service",
    terms: join(stateDir, "terms", "terms"),
    ocfAgents: "/usr/lib/ocf/resource.d/bulkhead",
    alerts: alertDirectory,
    cibDirectory: "/var/lib/pacemaker/cib",
    backups: join(stateDir, "before"),
  };
}

/** Backs up an original file, unless a backup already exists. */
export async function backUpOriginal(paths: ClusterPaths, path: string): Promise<void> {
  const copy = join(paths.backups, basename(path));
  if ((await readOrNull(path)) === null || (await readOrNull(copy)) !== null) return;
  await mkdir(paths.backups, { recursive: true, mode: 0o700 });
  await copyFile(path, copy);
}

/** Restores the backup, or removes the file if there is none. */
export async function restoreOriginal(paths: ClusterPaths, path: string): Promise<void> {
  const copy = await readOrNull(join(paths.backups, basename(path)));
  if (copy === null) await rm(path, { force: true });
  else await writeIfChanged(path, copy, 0o644);
  await rm(join(paths.backups, basename(path)), { force: true });
}

/** True if a CIB exists, which means that Pacemaker has run on this node before. */
export async function hasCib(paths: ClusterPaths): Promise<boolean> {
  return (await readOrNull(join(paths.cibDirectory, "cib.xml"))) !== null;
}

/**
 * Writes the initial CIB before Pacemaker's first start. Pacemaker requires it to be owned by its own user.
 */
export async function seedCib(paths: ClusterPaths, xml: string): Promise<void> {
  const owner = await stat(paths.cibDirectory);
  const file = join(paths.cibDirectory, "cib.xml");
  await writeIfChanged(file, xml, 0o600);
  await chown(file, owner.uid, owner.gid);
}

/** Removes Corosync's saved state for a cluster that this node has left. */
export async function removeRingState({ corosyncState }: ClusterPaths): Promise<void> {
  const entries = await readdir(corosyncState).catch(() => []);
  const rings = entries.filter((entry) => entry.startsWith("ringid_"));
  await Promise.all(rings.map((entry) => rm(join(corosyncState, entry), { force: true })));
}

/**
 * Removes the CIB and its history. Pacemaker must be stopped. The scheduler's saved inputs are removed too,
 * because each contains the whole configuration, including fence device passwords.
 */
export async function removeCib(paths: ClusterPaths): Promise<void> {
  for (const directory of [paths.cibDirectory, join(paths.cibDirectory, "../pengine")]) {
    const entries = await readdir(directory).catch(() => []);
    await Promise.all(entries.map((entry) => rm(join(directory, entry), { recursive: true, force: true })));
  }
}
