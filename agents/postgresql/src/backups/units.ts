/** The systemd units of pgBackRest's server and of the scheduled backups, which need no running agent or controller. */

import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { backupUnit, type Repository } from "@bulkhead/core/fleet";
import { executeOk, readOrNull, writeIfChanged } from "@bulkhead/runtime";
import type { MachinePaths } from "../server/machine.ts";
import { optionsVariable } from "../server/psql.ts";
import { backupPlaceOf, type ScheduledBackup } from "./back-up.ts";
import type { BackupContext } from "./context.ts";
import { configFile, withoutTimeouts } from "./programs.ts";

/** Texts by file name. */
type UnitFiles = Record<string, string>;

const serverUnit = "bulkhead-pgbackrest.service";
const ownUnit = /^bulkhead-(pgbackrest\.service|backup-.+-(full|diff)\.(service|timer))$/;
const header = "# Written by bulkhead-agent from the fleet file. Changes are overwritten.";

const confinement = `SyslogIdentifier=%N
Nice=10
NoNewPrivileges=yes
ProtectSystem=full
PrivateDevices=yes`;

/** The task program has recorded its error. */
export const recordedFailure = 9;

const quoted = (text: string): string => `"${text.replaceAll(/["\\]/g, "\\$&").replaceAll("%", "%%")}"`;
const commandLine = (words: readonly string[]): string =>
  words.map((word) => quoted(word).replaceAll("$", "$$$$")).join(" ");

export interface ServerNeeds {
  /** The server keeps its old code after an update, so a new version changes the unit. */
  version: string;
  /** The oldest PostgreSQL on this machine. */
  major: number;
  /** The repositories that take no more WAL. They can still be restored. */
  full: readonly string[];
}

/** The file is named in the environment, because the server reads it again for each client and ignores its own arguments then. */
export function serverFiles(paths: MachinePaths, { version, major, full }: ServerNeeds): UnitFiles {
  return {
    [serverUnit]: `${header}
[Unit]
Description=Bulkhead: the server of pgBackRest ${version}
After=network.target
StartLimitIntervalSec=0

[Service]
Type=exec
Environment=PGBACKREST_CONFIG=${configFile(paths)}
Environment=${quoted(optionsVariable(withoutTimeouts(major)))}
ExecStart=/usr/bin/env pgbackrest server
ExecReload=/usr/bin/env kill -HUP $MAINPID
Restart=always
RestartSec=2
User=postgres
${confinement}
${full.map((directory) => `ReadOnlyPaths=${quoted(directory)}\n`).join("")}
[Install]
WantedBy=multi-user.target
`,
  };
}

/** systemd skips a time that a change of the clocks skips. So these days, in the next ten years, get a run right after the change. */
export function skippedRuns(dailyAt: string, year: number): { isSunday: boolean; time: string }[] {
  const [hour = 0, minute = 0] = dailyAt.split(":").map(Number);
  const two = (value: number): string => `${value}`.padStart(2, "0");
  return Array.from({ length: 3_653 }, (_, day) => new Date(year, 0, day + 1, hour, minute))
    .filter((date) => date.getHours() !== hour || date.getMinutes() !== minute)
    .map((date) => ({
      isSunday: date.getDay() === 0,
      time: `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())} ${two(date.getHours())}:${two(date.getMinutes())}`,
    }));
}

const noteFailure = `[ "$SERVICE_RESULT" = success ] || [ "$EXIT_STATUS" = ${recordedFailure} ] || echo "Its unit $1 has failed ($SERVICE_RESULT $EXIT_STATUS)." >"$2"`;

export function timerFiles(host: BackupContext, repository: Repository): UnitFiles {
  const { stanza, dailyAt } = repository;
  const place = backupPlaceOf(host, repository);
  const skipped = skippedRuns(dailyAt, new Date().getFullYear());
  const files = (
    [
      ["full", "Sun"],
      ["diff", "Mon..Sat"],
    ] as const
  ).flatMap(([type, days]) => {
    const backup: ScheduledBackup = { ...place, paths: host.paths, stanza, type };
    const extra = skipped.filter(({ isSunday }) => isSunday === (type === "full")).map(({ time }) => time);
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
ExecStart=${commandLine([process.execPath, host.taskProgram, "--scheduled", JSON.stringify(backup)])}
ExecStopPost=${commandLine(["/bin/sh", "-c", noteFailure, "sh", service, place.resultFile])}
# A failover interrupts a backup.
Restart=on-failure
RestartSec=15min
${confinement}
`;
    const timerText = `${header}
[Unit]
${description}

[Timer]
${[`${days} ${dailyAt}`, ...extra].map((time) => `OnCalendar=${time}`).join("\n")}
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
export async function installUnits({ run, paths, stateDir }: BackupContext, files: UnitFiles): Promise<void> {
  const systemctl = (...args: string[]): Promise<string> =>
    executeOk(run, ["systemctl", ...args], { timeoutMs: 120_000 });
  const isEnabledUnit = (name: string): boolean => name === serverUnit || name.endsWith(".timer");
  const obsolete = (await readdir(paths.units)).filter((name) => ownUnit.test(name) && !(name in files));
  // Until systemd has taken a change up, this file lists it for the next attempt.
  const pendingFile = join(stateDir, "backup-units-pending");
  const changed = [...obsolete, ...((await readOrNull(pendingFile))?.toString().split("\n") ?? [])];
  for (const [name, text] of Object.entries(files))
    if ((await readOrNull(join(paths.units, name)))?.toString() !== text) changed.push(name);
  if (changed.length > 0) await writeIfChanged(pendingFile, [...new Set(changed)].join("\n"), 0o600);
  for (const name of obsolete) {
    await systemctl("stop", name);
    if (isEnabledUnit(name)) await systemctl("disable", name);
    await run("systemctl", ["reset-failed", name]);
  }
  for (const name of obsolete) await rm(join(paths.units, name));
  for (const [name, text] of Object.entries(files))
    await writeIfChanged(join(paths.units, name), text, 0o644);
  if (changed.length > 0) await systemctl("daemon-reload");
  for (const name of Object.keys(files).filter(isEnabledUnit)) {
    if ((await run("systemctl", ["is-enabled", name])).code !== 0) await systemctl("enable", name);
    // A reload takes up new certificates and clients, and doesn't interrupt a backup.
    const verb = changed.includes(name) ? "restart" : name === serverUnit ? "reload-or-restart" : "start";
    await systemctl(verb, name);
  }
  await rm(pendingFile, { force: true });
}
