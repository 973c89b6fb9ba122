/** The systemd units of pgBackRest's server and of the scheduled backups, which run without the agent and the controller. */
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { backupUnit, type Repository } from "@bulkhead/core/fleet";
import { executeOk } from "@bulkhead/pacemaker";
import { writeIfChanged } from "../files.ts";
import type { BackupPaths, Host } from "./context.ts";
import { backupConfigFile, configFile } from "./programs.ts";

/** Texts by file name. */
type UnitFiles = Record<string, string>;

const serverUnit = "bulkhead-pgbackrest.service";
const ownUnit = /^bulkhead-(pgbackrest\.service|backup-.+-(full|diff)\.(service|timer))$/;
const header = "# Written by bulkhead-agent from the fleet file. Changes are overwritten.";

const confinement = `User=postgres
SyslogIdentifier=%N
Nice=10
NoNewPrivileges=yes
ProtectSystem=full
PrivateDevices=yes`;

/** The file is named in the environment, because the server reads it again for each client and ignores its own arguments then. */
export function serverFiles(paths: BackupPaths): UnitFiles {
  return {
    [serverUnit]: `${header}
[Unit]
Description=Bulkhead: pgBackRest's server
After=network.target
StartLimitIntervalSec=0

[Service]
Type=exec
Environment=PGBACKREST_CONFIG=${configFile(paths)}
ExecStart=/usr/bin/env pgbackrest server
ExecReload=/usr/bin/env kill -HUP $MAINPID
Restart=always
RestartSec=2
${confinement}

[Install]
WantedBy=multi-user.target
`,
  };
}

export function timerFiles({ stanza, dailyAt }: Repository, paths: BackupPaths): UnitFiles {
  const command = ["/usr/bin/env", "pgbackrest", `--config=${backupConfigFile(paths)}`, `--stanza=${stanza}`];
  const files = Object.entries({ full: "Sun", diff: "Mon..Sat" }).flatMap(([type, days]) => {
    const service = backupUnit(stanza, type);
    const description = `Description=Bulkhead: ${type} backup of ${stanza}`;
    const serviceText = `${header}
[Unit]
${description}
Wants=network-online.target
After=network-online.target
StartLimitIntervalSec=12h
StartLimitBurst=4

[Service]
Type=exec
ExecStartPre=-${command.join(" ")} stanza-create
ExecStart=${command.join(" ")} --log-level-console=info --no-log-timestamp --type=${type} backup
TimeoutStartSec=10min
# A failover interrupts a backup.
Restart=on-failure
RestartSec=15min
${confinement}
`;
    const timerText = `${header}
[Unit]
${description}

[Timer]
OnCalendar=${days} ${dailyAt}
Persistent=yes

[Install]
WantedBy=timers.target
`;
    return [
      [service, serviceText],
      [service.replace(/service$/, "timer"), timerText],
    ];
  });
  return Object.fromEntries(files) as UnitFiles;
}

/** Installs and starts these units, and removes Bulkhead's other backup units. */
export async function installUnits({ run, paths }: Host, files: UnitFiles): Promise<void> {
  const systemctl = (...args: string[]): Promise<string> =>
    executeOk(run, ["systemctl", ...args], { timeoutMs: 120_000 });
  const isEnabledUnit = (name: string): boolean => name === serverUnit || name.endsWith(".timer");
  const obsolete = (await readdir(paths.units)).filter((name) => ownUnit.test(name) && !(name in files));
  for (const name of obsolete) {
    await systemctl("stop", name);
    if (isEnabledUnit(name)) await systemctl("disable", name);
    await run("systemctl", ["reset-failed", name]);
  }
  for (const name of obsolete) await rm(join(paths.units, name));
  const changed: string[] = [];
  for (const [name, text] of Object.entries(files))
    if (await writeIfChanged(join(paths.units, name), text, 0o644)) changed.push(name);
  if (obsolete.length + changed.length > 0) await systemctl("daemon-reload");
  for (const name of Object.keys(files).filter(isEnabledUnit)) {
    if ((await run("systemctl", ["is-enabled", name])).code !== 0) await systemctl("enable", name);
    // A reload takes up new certificates and clients, and doesn't interrupt a backup.
    const verb = changed.includes(name) ? "restart" : name === serverUnit ? "reload-or-restart" : "start";
    await systemctl(verb, name);
  }
}
