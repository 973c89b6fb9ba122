/** The steps that make a machine ready for a role. Each is safe to repeat. */
import { blockedPorts, type Firewall } from "@bulkhead/core/firewall";
import { type Distribution, type MachineRole, machineRoles } from "@bulkhead/core/fleet";

export interface PreparationStep {
  /** Shown before the admin agrees. */
  text: string;
  script: string;
}

export interface UnpreparedMachine {
  distribution: Distribution;
  firewall: Firewall | null;
  /** Its version stays. */
  hasPostgresql: boolean;
  /** It already serves in a cluster or pair, so its cluster software stays as it is. */
  isMember: boolean;
  /** The port of a controller on this machine. */
  controllerPort: number | null;
}

/** One that runs may belong to a cluster that is to be adopted. */
const disableDaemons = (units: string): string =>
  `for unit in ${units}; do systemctl -q is-active $unit || ! systemctl -q is-enabled $unit 2>/dev/null || systemctl -q disable $unit; done`;

const daemons = { wlbs: null, mscs: "pacemaker corosync corosync-qdevice sbd", witness: "corosync-qnetd" };

const postgresqlSteps: PreparationStep[] = [
  {
    text: "Keep PostgreSQL from starting at boot, because the pair starts it. Create an empty database cluster if there is none.",
    script: `for unit in $(systemctl list-unit-files --state=enabled --no-legend 'postgresql.service' 'postgresql-[0-9]*.service' | cut -d ' ' -f 1); do
  systemctl -q disable "$unit"
done
data=/var/lib/pgsql/data
if [ -x /usr/bin/initdb ] && [ -d /var/lib/pgsql ] && [ -z "$(ls -A $data 2>/dev/null)" ]; then
  runuser -u postgres -- /usr/bin/initdb --pgdata=$data --locale=C.UTF-8 --auth-local=peer --auth-host=scram-sha-256 >/dev/null
fi`,
  },
  {
    text: "Admit PostgreSQL clients from this machine's subnets with a password, unless pg_hba.conf has rules for other machines.",
    script: `for file in /etc/postgresql/*/*/pg_hba.conf /var/lib/pgsql/data/pg_hba.conf /var/lib/pgsql/*/data/pg_hba.conf; do
  [ ! -f "$file" ] || grep -E '^[[:space:]]*(host|include)' "$file" | grep -qvE '[[:space:]](127.0.0.1/32|::1/128)' ||
    printf '\\nhost all all samenet scram-sha-256\\n' >>"$file"
done`,
  },
];

export function preparationFor(role: MachineRole, machine: UnpreparedMachine): PreparationStep[] {
  const { distribution, hasPostgresql, isMember } = machine;
  if (isMember && (role !== "postgresql" || hasPostgresql)) return firewallSteps(role, machine);
  const { service, packages } = machineRoles[role];
  const names = packages
    .filter((need) => (need === "postgresql" ? !hasPostgresql : !isMember))
    .map((need) => distribution.packages[need])
    .join(" ");
  const units = isMember ? null : daemons[service];
  return [
    {
      text: `Install these packages, without starting or enabling their services: ${names}`,
      script: `${distribution.installUnattended} ${names}\n${units === null ? "" : disableDaemons(units)}`,
    },
    ...(role === "postgresql" ? postgresqlSteps : []),
    ...firewallSteps(role, machine),
  ];
}

function firewallSteps(
  role: MachineRole,
  { firewall, controllerPort }: UnpreparedMachine,
): PreparationStep[] {
  const { service, tcpPorts } = machineRoles[role];
  const closed = firewall
    ? blockedPorts(firewall, service, [...tcpPorts, ...(controllerPort ? [controllerPort] : [])])
    : [];
  if (!firewall || closed.length === 0) return [];
  const commands = firewall.commandsFor(closed);
  return [
    { text: [`Open ports in ${firewall.name}:`, ...commands].join("\n      "), script: commands.join("\n") },
  ];
}
