/** The names of systemd units. */

/** As in systemd, a name without a type is a service. */
export function fullUnitName(unit: string): string {
  return /\.(service|socket|target|timer|mount|automount|path|scope)$/.test(unit) ? unit : `${unit}.service`;
}

/** Restarting one of these would take the machine out of service, or breach the wall. */
const reservedUnits =
  /^(bulkhead-(agent.*|drain|patch|nonlocal-bind|terms)|pacemaker.*|corosync.*|sbd|keepalived|emergency|rescue|systemd-(halt|poweroff|kexec|(soft-)?reboot|suspend.*|hibernate|hybrid-sleep))\.service$/;

/** Whether a port rule may name the unit as its server. */
export function isServerUnit(unit: string): boolean {
  const name = fullUnitName(unit);
  return /^\w[\w.:@-]{0,119}(?<!@|\.slice)\.(service|socket)$/.test(name) && !reservedUnits.test(name);
}

/** Whether a worker may name the unit. Bulkhead stops a worker's unit on all other hosts, so the machine must not depend on it. */
export function isWorkerUnit(unit: string): boolean {
  const service = fullUnitName(unit).replace(/\.timer$/, ".service");
  const isEssential = /^(bulkhead-|systemd-|(dbus|sshd?|networking|NetworkManager)\.service$)/.test(service);
  return service.endsWith(".service") && isServerUnit(service) && !isEssential;
}

export const backupUnit = (stanza: string, type: string): string =>
  `bulkhead-backup-${stanza}-${type}.service`;

/** A timer writes no log of its own. */
export const workerLogUnit = ({ unit }: { unit: string }): string => unit.replace(/\.timer$/, ".service");

/** A worker's unit and, for a timer, the service of the same name. */
export const workerUnits = (worker: { unit: string }): string[] => [
  ...new Set([worker.unit, workerLogUnit(worker)]),
];
