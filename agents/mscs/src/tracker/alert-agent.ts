/**
 * Installs the alert script that Pacemaker runs as user hacluster for every event on this node. The script
 * writes one line and exits, and its errors do not affect Pacemaker. The spool is capped at 2 MB so that it
 * cannot fill the disk. A failed write leaves a marker file next to the spool and an error in Pacemaker's
 * log.
 */

import { chmod, chown, mkdir, rm, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { alertDirectory, alertFormatVersion, alertScript, alertSpool } from "@bulkhead/core/mscs";
import { writeIfChanged } from "@bulkhead/runtime";

/**
 * In sh, `ulimit -f` counts 512-byte blocks. Each line is appended with a single write, so lines never
 * interleave.
 */
const script = `#!/bin/sh
# Written by bulkhead-agent. Appends one line per Pacemaker event for the local agent to read.
[ -n "$CRM_alert_recipient" ] || exit 0
umask 027
set -f
ulimit -f 4096
trap '' XFSZ
# Word splitting collapses tabs and newlines into single spaces.
set -- $CRM_alert_desc
printf '${alertFormatVersion}\\t%s\\t%s\\t%s\\t%s\\t%s\\t%s\\t%s\\t%s\\t%.400s\\n' "$CRM_alert_timestamp" "$CRM_alert_kind" \\
  "$CRM_alert_node_sequence" "$CRM_alert_node" "$CRM_alert_rsc" "$CRM_alert_task" "$CRM_alert_rc" \\
  "$CRM_alert_status" "$*" >>"$CRM_alert_recipient" && exit 0
: >"$CRM_alert_recipient.lost"
exit 1
`;

/** Paths of the alert files, which tests override. */
export interface AlertPaths {
  directory: string;
  script: string;
  spool: string;
}

export const alertPaths: AlertPaths = { directory: alertDirectory, script: alertScript, spool: alertSpool };

/** The same paths under a different directory. */
export function alertPathsIn(directory: string): AlertPaths {
  return {
    directory,
    script: join(directory, basename(alertScript)),
    spool: join(directory, basename(alertSpool)),
  };
}

/**
 * Installs the script and its directory at the path configured in the CIB. Only Pacemaker's user can write to
 * the directory. Returns false if Pacemaker is not installed.
 */
export async function installAlerts(paths: AlertPaths = alertPaths): Promise<boolean> {
  const owner = await stat(join(dirname(paths.directory), "cib")).catch(() => null);
  if (owner === null) return false;
  await mkdir(paths.directory, { recursive: true });
  await chmod(paths.directory, 0o750);
  await chown(paths.directory, owner.uid, owner.gid);
  await writeIfChanged(paths.script, script, 0o755);
  return true;
}

export async function removeAlerts(paths: AlertPaths = alertPaths): Promise<void> {
  await rm(paths.directory, { recursive: true, force: true });
}
