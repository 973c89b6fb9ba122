/** An agent's report on its keepalived, and that keepalived's role for a cluster's virtual IPs. */

export interface KeepalivedFacts {
  /** `enabled`: not running, but it starts at boot. `replaced`: a switch has stopped and disabled it. */
  state: "running" | "enabled" | "replaced";
  /** Its systemd units. Empty if it runs outside of one, in which case the agent cannot stop it. */
  units: string[];
  /** The addresses of its VRRP instances. */
  vips: string[];
  /** The addresses of its virtual servers and its static addresses, which also depend on it. */
  otherAddresses: string[];
  /** Why its configuration cannot be read. The lists may then be incomplete. */
  problem?: string;
  /** For `replaced`: it had a virtual IP when it was stopped. */
  wasMaster?: boolean;
  /** A switch is in progress on this machine. */
  isSwitching?: boolean;
}

export interface KeepalivedMachine {
  addresses: readonly { interface: string; address: string }[];
  keepalived?: KeepalivedFacts;
}

export type KeepalivedRole = "master" | "backup" | "enabled" | "replaced";

export interface KeepalivedUse {
  role: KeepalivedRole;
  /** The given virtual IPs that it is configured for, and those of them that the machine has now. */
  vips: string[];
  held: string[];
}

/** An address on `lo` is not announced: the real servers of LVS keep the virtual IP there. */
export function heldVips({ addresses }: KeepalivedMachine, vips: readonly string[]): string[] {
  return vips.filter((vip) => addresses.some((at) => at.address === vip && at.interface !== "lo"));
}

/** Null if the machine's keepalived has nothing to do with these virtual IPs. */
export function keepalivedUse(machine: KeepalivedMachine, all: readonly string[]): KeepalivedUse | null {
  const { keepalived } = machine;
  if (!keepalived) return null;
  const present = keepalived.state === "running" ? heldVips(machine, all) : [];
  const vips = all.filter(
    (vip) => keepalived.vips.includes(vip) || (keepalived.problem !== undefined && present.includes(vip)),
  );
  if (vips.length === 0) return null;
  const held = vips.filter((vip) => present.includes(vip));
  const running = held.length > 0 ? "master" : "backup";
  return { role: keepalived.state === "running" ? running : keepalived.state, vips, held };
}

const roleTexts: Record<KeepalivedRole, string> = {
  master: "master",
  backup: "backup",
  enabled: "starts at boot",
  replaced: "stopped",
};

/** For example "lb-1 (master)". */
export function keepalivedLabel({ node, role }: { node: string; role: KeepalivedRole }): string {
  return `${node} (${roleTexts[role]})`;
}
