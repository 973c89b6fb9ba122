/** The steps that make a machine ready for a role. */
import { join } from "node:path";
import { type Distribution, type MachineRole, machineRoles, offeredPackages } from "@bulkhead/core/fleet";
import { withClusterSetting } from "@bulkhead/runtime";
import { postgresPrograms, preparedServices } from "../machine/software.ts";
import { runLogged } from "./logged-script.ts";
import { firewallSteps } from "./open-ports.ts";
import { postgresqlSteps } from "./prepare-postgresql.ts";
import type { MachineTools, PreparationStep } from "./step.ts";

export interface UnpreparedMachine extends MachineTools {
  distribution: Distribution;
  /** It already serves in a cluster or pair, so its cluster software stays as it is. */
  isMember: boolean;
  /** The port of a controller on this machine. */
  controllerPort: number | null;
}

/** One that runs may belong to a cluster that is to be adopted. */
const disableDaemons = (units: string): string =>
  `for unit in ${units}; do systemctl -q is-active $unit || ! systemctl -q is-enabled $unit 2>/dev/null || systemctl -q disable $unit; done`;

const daemons = { wlbs: null, mscs: "pacemaker corosync corosync-qdevice sbd", witness: "corosync-qnetd" };

/** Changes nothing. Rejects if the role cannot keep its promise on this machine. */
export async function preparationFor(
  role: MachineRole,
  machine: UnpreparedMachine,
): Promise<PreparationStep[]> {
  const { isMember, controllerPort, root } = machine;
  const { service, tcpPorts } = machineRoles[role];
  const ports = await firewallSteps(machine, {
    service,
    tcpPorts: [...tcpPorts, ...(controllerPort ? [controllerPort] : [])],
  });
  // An installed PostgreSQL keeps its version.
  const hasPostgresql = postgresPrograms(root).length > 0;
  if (isMember && (role !== "postgresql" || hasPostgresql)) return ports;
  return [
    await packageStep(role, machine, hasPostgresql),
    ...(role === "postgresql" ? postgresqlSteps(machine) : []),
    ...ports,
  ];
}

async function packageStep(
  role: MachineRole,
  machine: UnpreparedMachine,
  hasPostgresql: boolean,
): Promise<PreparationStep> {
  const { distribution, isMember, root } = machine;
  const { service, packages, title } = machineRoles[role];
  const listed = packages
    .filter((need) => (need === "postgresql" ? !hasPostgresql : !isMember))
    .map((need) => distribution.packages[need])
    .join(" ");
  const names = distribution.family === "debian" ? offeredPackages(listed, await aptOffers(machine)) : listed;
  const units = isMember ? null : daemons[service];
  const log = join(root, "var/log/bulkhead-prepare.log");
  const createsCluster = distribution.family === "debian" && role === "postgresql" && !hasPostgresql;
  return {
    text: `Install these packages, without starting or enabling their services: ${names}`,
    run: async () => {
      const install = (): void =>
        runLogged(
          `${distribution.installUnattended} ${names}\n${units === null ? "" : disableDaemons(units)}`,
          log,
        );
      if (createsCluster) await withClusterSetting("initdb_options = '--data-checksums'", install);
      else install();
      if (!preparedServices(root).includes(service))
        throw new Error(`The programs of a ${title} are still missing. See ${log}.`);
      return `The packages are installed. The package manager's output is in ${log}.`;
    },
  };
}

/** The packages with resource agents and fence agents that apt can install. Empty before its first update. */
async function aptOffers({ run }: MachineTools): Promise<string[]> {
  const { stdout } = await run("apt-cache", ["policy", "^fence-agents", "^resource-agents"]);
  return [...stdout.matchAll(/^(\S+):\n.*\n {2}Candidate: (?!\(none\))/gm)].map(([, name = ""]) => name);
}
