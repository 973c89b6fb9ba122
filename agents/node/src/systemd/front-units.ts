/**
 * The systemd units that a front host needs at boot and at shutdown. The agent installs them, not the install script:
 * only the agent knows that the machine is a front host, and an update from the controller does not run the script.
 */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import type { NodePaths } from "../base/paths.ts";
import type { Systemctl } from "../machine/systemctl.ts";

/** systemd forces a reboot after 30 minutes, and the services still need time to stop. */
export const longestLimitS = 20 * 60;

type Paths = Pick<NodePaths, "units" | "home" | "environment">;

const bindUnit = "bulkhead-nonlocal-bind.service";
const drainUnit = "bulkhead-drain.service";
const bindLink = join("sysinit.target.wants", bindUnit);
const dropIn = "50-bulkhead-drain.conf";
const header = "# Written by bulkhead-agent while this machine is a front host. Changes are overwritten.";

/** Adding the virtual IPs early instead would make the host answer ARP for them before its rules are in place. */
const bindText = `${header}
[Unit]
Description=Bulkhead: let servers bind a virtual IP before the host has it
DefaultDependencies=no
After=systemd-sysctl.service
Before=sysinit.target
IgnoreOnIsolate=yes

[Service]
Type=oneshot
RemainAfterExit=yes
RuntimeDirectory=%N
WorkingDirectory=%t/%N
ExecStart=/bin/sh -ec 'for v in ipv4 ipv6; do f=/proc/sys/net/$$v/ip_nonlocal_bind; [ -e $$f ] || continue; cat $$f >$$v; echo 1 >$$f; done'
ExecStop=/bin/sh -ec 'for v in *; do cat $$v >/proc/sys/net/$$v/ip_nonlocal_bind; done'
`;

function drainText({ home, environment }: Paths): string {
  return `${header}
[Unit]
Description=Bulkhead: drain client connections at shutdown
DefaultDependencies=no
Conflicts=shutdown.target
IgnoreOnIsolate=yes

[Service]
Type=oneshot
RemainAfterExit=yes
SyslogIdentifier=%N
EnvironmentFile=-${environment}
ExecStop=-/bin/sh -c '[ "$$(systemctl is-system-running)" != stopping ] || exec ${home}/bin/bulkhead-agent shutdown-drain'
TimeoutStopSec=${longestLimitS + 60}
`;
}

/**
 * Units stop in the reverse of their start order, so this holds back every server, the network and the agent. An inhibitor
 * lock would need logind, and ordering after multi-user.target would miss servers that were started by hand.
 */
const orderText = `${header}
# At shutdown this unit keeps running until the host has drained.
[Unit]
Before=${drainUnit}
`;

/** File contents, keyed by path relative to the unit directory. */
function unitFiles(paths: Paths): Record<string, string> {
  return {
    [bindUnit]: bindText,
    [drainUnit]: drainText(paths),
    [join("service.d", dropIn)]: orderText,
    [join("scope.d", dropIn)]: orderText,
    [join(`${drainUnit}.d`, dropIn)]:
      `${header}\n# Masks the drop-in for all services: a unit cannot be ordered before itself.\n`,
    [join("bulkhead-hook-.service.d", dropIn)]:
      `${header}\n# Masks the drop-in for all services: a hook must be able to start during the drain.\n`,
  };
}

export async function installFrontUnits(paths: Paths, systemctl: Systemctl): Promise<void> {
  const written = Object.entries(unitFiles(paths)).filter(([name, text]) =>
    write(join(paths.units, name), text),
  );
  const link = join(paths.units, bindLink);
  if (!existsSync(link)) {
    makeDirectory(dirname(link));
    symlinkSync(join(paths.units, bindUnit), link);
  }
  // An earlier attempt may have been interrupted between writing and reloading.
  const isLoaded = async (): Promise<boolean> =>
    (await systemctl("show", "--property=Before", "bulkhead-agent.service")).includes(drainUnit);
  if (written.length > 0 || !(await isLoaded())) await systemctl("daemon-reload");
  // The drain unit is ordered after every service, and one that never finishes starting must not keep it inactive.
  await systemctl("start", "--job-mode=ignore-dependencies", drainUnit, bindUnit);
}

/** Returns the removed files. */
export async function removeFrontUnits(paths: Paths, systemctl: Systemctl): Promise<string[]> {
  const files = [bindLink, ...Object.keys(unitFiles(paths))]
    .map((name) => join(paths.units, name))
    .filter((file) => existsSync(file));
  if (files.length === 0) return [];
  // Restores the kernel settings. It fails if the units were never loaded.
  await systemctl("stop", drainUnit, bindUnit).catch(() => undefined);
  for (const file of files) {
    rmSync(file);
    const directory = dirname(file);
    if (directory !== paths.units && readdirSync(directory).length === 0) rmdirSync(directory);
  }
  await systemctl("daemon-reload");
  return files;
}

/** Returns false if the file is already up to date. The modes are explicit because of the agent's umask. */
function write(file: string, text: string): boolean {
  if (existsSync(file) && readFileSync(file, "utf8") === text) return false;
  makeDirectory(dirname(file));
  writeFileSync(`${file}.new`, text, { flush: true });
  chmodSync(`${file}.new`, 0o644);
  renameSync(`${file}.new`, file);
  return true;
}

function makeDirectory(path: string): void {
  if (mkdirSync(path, { recursive: true }) !== undefined) chmodSync(path, 0o755);
}
