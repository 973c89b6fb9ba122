/** A model of a host firewall. The agent runs the firewall's commands, and `firewalld.ts`, `ufw.ts` and `ruleset.ts` parse the output. */
import type { RequiredPorts } from "./ports.ts";

export interface Firewall {
  /** The display name, such as "firewalld (zone public)". */
  name: string;
  /**
   * Whether new connections from other machines are accepted. A port that is open only to some addresses or interfaces counts as
   * open, so that an admin who restricted it deliberately gets no warning.
   */
  isOpen(opening: RequiredPorts): boolean;
  changesFor(closed: readonly RequiredPorts[]): FirewallChanges;
}

/** What opens some ports. All commands are for a root shell. */
export interface FirewallChanges {
  /** Commands that change the running rules. */
  now: string[];
  /** Changes to the rules that the machine loads at boot. Null if Bulkhead cannot tell where some of them are stored. */
  boot: StoredChange[] | null;
}

export interface StoredChange {
  command: string;
  /** The command's effect on a file of the admin's, so that a role can check the new text before it replaces the old. */
  edit?: FileEdit;
}

interface FileEdit {
  path: string;
  text: string;
  /** The program and arguments that check a file, whose path follows them. */
  check: readonly string[];
}

/** The commands that open these ports now and after a reboot, for an admin to paste. */
export function commandsFor(firewall: Firewall, closed: readonly RequiredPorts[]): string[] {
  const { now, boot } = firewall.changesFor(closed);
  const stored = boot?.map(({ command }) => command) ?? [
    "# also add these rules to the file that this machine loads its rules from",
  ];
  return [...now, ...stored];
}
