/** The roles that an enrollment token can carry. A role only decides how the install script prepares the machine. */
import type { Requirement } from "./distributions.ts";
import { backupPort, copyPort, termPort } from "./witness-policy.ts";

export const machineRoleNames = ["front", "postgresql", "pair", "witness"] as const;
export type MachineRole = (typeof machineRoleNames)[number];

interface RoleNeeds {
  title: string;
  service: "wlbs" | "mscs" | "witness";
  packages: readonly Requirement[];
  /** In addition to those of its service. */
  tcpPorts: readonly number[];
}

export const machineRoles: Record<MachineRole, RoleNeeds> = {
  front: {
    title: "front host",
    service: "wlbs",
    packages: ["nftables", "ethtool", "python"],
    tcpPorts: [80, 443],
  },
  postgresql: {
    title: "PostgreSQL node",
    service: "mscs",
    packages: ["pair", "postgresql"],
    tcpPorts: [5432, backupPort],
  },
  pair: { title: "pair node with fencing", service: "mscs", packages: ["pair", "fencing"], tcpPorts: [] },
  witness: {
    title: "witness",
    service: "witness",
    packages: ["witness"],
    tcpPorts: [termPort, backupPort, copyPort],
  },
};

/** For a machine that has no service yet. */
export const preparedText = (role: MachineRole): string =>
  `as a ${machineRoles[role].title}. To change that, run "bulkhead-agent prepare ROLE" on the machine. The roles are ${machineRoleNames.join(", ")}.`;
