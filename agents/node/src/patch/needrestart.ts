/**
 * Keeps needrestart from restarting a pair. On Ubuntu it restarts services after every library update, including unattended
 * ones on a node that is not drained.
 */
import { chmodSync, mkdirSync, renameSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { knownDistribution } from "@bulkhead/core/fleet";
import { orNull, osReleaseOf, textOf } from "../base/system-files.ts";

const settingsPath = "etc/needrestart/conf.d/bulkhead.conf";

const settings = String.raw`# Written by bulkhead-agent. Changes are overwritten.
# Restarting these would interrupt a pair, an update or a hook. "bulkhead patch" drains and reboots the machine instead.
$nrconf{override_rc}{qr(^(corosync(-qdevice|-qnetd)?|pacemaker|sbd|bulkhead-(patch|agent-update|hook-.*))(\.service)?$)} = 0;
# Pacemaker marks the units that it runs, and can take a restart for a failure.
for my $file (glob '/run/systemd/system/*.service.d/50-pacemaker.conf') {
    my ($unit) = $file =~ m{([^/]+)\.d/[^/]+$};
    $nrconf{override_rc}{qr(^\Q$unit\E$)} = 0;
}
`;

/** Also where needrestart is missing, because it can be installed at any time. The modes are explicit because of the agent's umask. */
export function installNeedrestartSettings(root: string): void {
  const file = join(root, settingsPath);
  if (knownDistribution(osReleaseOf(root))?.family !== "debian" || textOf(file) === settings) return;
  for (const directory of [dirname(dirname(file)), dirname(file)])
    if (mkdirSync(directory, { recursive: true }) !== undefined) chmodSync(directory, 0o755);
  writeFileSync(`${file}.new`, settings, { flush: true });
  chmodSync(`${file}.new`, 0o644);
  renameSync(`${file}.new`, file);
}

/** Returns the removed files. */
export function removeNeedrestartSettings(root: string): string[] {
  const file = join(root, settingsPath);
  if (textOf(file) === "") return [];
  rmSync(file);
  // The directories belong to needrestart if it is installed.
  if (textOf(join(root, "etc/needrestart/needrestart.conf")) === "")
    for (const directory of [dirname(file), dirname(dirname(file))]) orNull(() => rmdirSync(directory));
  return [file];
}
