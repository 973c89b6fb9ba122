/**
 * The files with which systemd enforces a worker's lease without the agent. The guard is a transient unit that permits the worker's
 * units while the lease is valid, and stops them when it exits for any reason.
 */
import type { TransientUnit } from "@bulkhead/runtime";

export const dropInName = "50-bulkhead-worker.conf";
/** The drop-in's key for the worker's unit, which differs from the drop-in's own for a timer's service. */
export const ownerKey = "X-BulkheadWorker";

/** The name of the guard's unit, without the suffix, and of its directory in /run. */
export function guardName(unit: string): string {
  return `bulkhead-worker-${unit.replace(/[_@:]/g, (character) => `_${character.charCodeAt(0).toString(16)}`)}`;
}

/** A failed condition skips a start without an error, so a package or release script that restarts the unit still succeeds. */
export function dropInText(worker: string, unit: string, exitsFile: string): string {
  const recordExits = `
[Service]
ExecStopPost=-+/bin/sh -c 'echo "$$SERVICE_RESULT $$EXIT_CODE $$EXIT_STATUS" 2>/dev/null >>${exitsFile}; exit 0'
`;
  return `# Written by bulkhead-agent. This unit starts only on the host that runs its worker. Changes are overwritten.
[Unit]
${ownerKey}=${worker}
ConditionPathExists=/run/${guardName(worker)}/permit
${unit.endsWith(".service") ? recordExits : ""}`;
}

/** Times are in hundredths of a second since the boot, so neither the wall clock nor a late write can extend a lease. */
export function leaseText(untilUptimeMs: number, stopTimeoutS: number): string {
  return `${Math.floor(untilUptimeMs / 10)} ${stopTimeoutS}\n`;
}

export const guardScript = `# Written by bulkhead-agent. Usage: permit|watch|stop LEASE_FILE STOP_TIMEOUT_S UNIT...
step=$1 lease=$2 timeout=$3
shift 3
cd "$RUNTIME_DIRECTORY"

read_clock() {
  read -r uptime _ </proc/uptime
  now=$((\${uptime%.*} * 100 + 1\${uptime#*.} - 100))
}

has_lease() {
  read -r expiry timeout 2>/dev/null <"$lease" && read_clock && [ "$now" -lt "$expiry" ]
}

is_busy() {
  states=$(systemctl show --value --property=ActiveState -- "$@") || return 0
  for state in $states; do
    case $state in inactive | failed) ;; *) return 0 ;; esac
  done
  return 1
}

case $step in
permit)
  if has_lease; then : >permit; fi
  ;;
watch)
  while [ -e permit ] && has_lease; do
    echo "$timeout" >timeout
    left=$((expiry - now))
    sleep "$((left / 100)).$((left / 10 % 10))$((left % 10))"
  done
  ;;
stop)
  rm -f permit
  if [ -s timeout ]; then read -r timeout <timeout; fi
  read_clock
  deadline=$((now + timeout * 100))
  # During a shutdown, an ordered stop would wait for the host's drain, which waits for this stop.
  systemctl stop --no-block --job-mode=ignore-dependencies -- "$@"
  while is_busy "$@"; do
    read_clock
    if [ "$now" -ge "$deadline" ]; then systemctl kill --signal=KILL -- "$@" 2>/dev/null; fi
    sleep 0.1
  done
  # KillMode=process leaves children behind.
  systemctl kill --signal=KILL -- "$@" 2>/dev/null
  systemctl reset-failed -- "$@" 2>/dev/null
  ;;
esac
exit 0
`;

/** `words` are those of the script after the step. */
export function guardUnit(unit: string, script: string, words: readonly string[]): TransientUnit {
  const command = (step: string): string[] => ["/usr/bin/env", "sh", script, step, ...words];
  const properties = [
    "DefaultDependencies=no",
    "IgnoreOnIsolate=yes",
    `RuntimeDirectory=${guardName(unit)}`,
    `ExecStartPre=${command("permit").join(" ")}`,
    `ExecStopPost=${command("stop").join(" ")}`,
    "TimeoutStopSec=infinity",
    "OOMScoreAdjust=-900",
    "CPUWeight=1000",
  ];
  return {
    name: `${guardName(unit)}.service`,
    description: `Bulkhead: allow ${unit} on this host`,
    returns: "queued",
    properties,
    command: command("watch"),
  };
}
