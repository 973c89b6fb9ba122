/** File locations on a node. `BULKHEAD_ROOT` relocates the whole tree, for tests and trial runs. */
import { join } from "node:path";

export interface NodePaths {
  /** Installed agent releases, and symlinks to the active one. */
  home: string;
  /** The file system root as this agent sees it; `/` in production. */
  root: string;
  /** 0644: settings, including the controller addresses. */
  config: string;
  /** 0600: environment variables for the service, including proxy settings. */
  environment: string;
  /** The admin's password files for outside checks. */
  passwords: string;
  /** 0600: private keys and the controller's key. */
  identity: string;
  /** The role that the machine was prepared for. */
  role: string;
  /** 0600: last good bundle. */
  policy: string;
  /** 0600: a downloaded release, until it is installed. */
  newRelease: string;
  /** The directory for local systemd units. */
  units: string;
  /** 0600: why the last update was rolled back. */
  failedUpdate: string;
  /** 0700: the records and output of recent updates in patch runs. */
  patches: string;
  /** 0600: the application's version, as releases have installed it. */
  installedVersion: string;
  /** 0600: the application's settings in the policy, with the values of its secrets. */
  wantedSettings: string;
  /** 0600: the settings that the application's units get now. */
  activeSettings: string;
  /** 0600: the same, as systemd reads them. */
  applicationEnvironment: string;
  /** 0600: the processes that still ran old code after the last update. */
  outdatedProcesses: string;
  /** 0600: the last switch from or to keepalived. */
  keepalivedSwitch: string;
  /** 0700: the controller's encrypted backups. */
  controllerBackups: string;
  /** 0700: one directory per service module. */
  moduleState(service: string): string;
  socket: string;
  machineId: string;
}

export function nodePaths(root: string): NodePaths {
  return {
    home: join(root, "opt/bulkhead"),
    root,
    config: join(root, "etc/bulkhead/agent.json"),
    environment: join(root, "etc/bulkhead/agent.env"),
    passwords: join(root, "etc/bulkhead/passwords"),
    identity: join(root, "var/lib/bulkhead/identity.json"),
    role: join(root, "var/lib/bulkhead/role"),
    policy: join(root, "var/lib/bulkhead/policy.json"),
    newRelease: join(root, "var/lib/bulkhead/agent.tgz"),
    units: join(root, "etc/systemd/system"),
    failedUpdate: join(root, "var/lib/bulkhead/failed-update.json"),
    patches: join(root, "var/lib/bulkhead/patches"),
    installedVersion: join(root, "var/lib/bulkhead/installed-version.json"),
    wantedSettings: join(root, "var/lib/bulkhead/wanted-settings.json"),
    activeSettings: join(root, "var/lib/bulkhead/active-settings.json"),
    applicationEnvironment: join(root, "etc/bulkhead/application.env"),
    outdatedProcesses: join(root, "run/bulkhead-outdated-processes.json"),
    keepalivedSwitch: join(root, "var/lib/bulkhead/keepalived-switch.json"),
    controllerBackups: join(root, "var/lib/bulkhead/controller-backups"),
    moduleState: (service) => join(root, "var/lib/bulkhead", service),
    socket: join(root, "run/bulkhead/agent.sock"),
    machineId: join(root, "etc/machine-id"),
  };
}
