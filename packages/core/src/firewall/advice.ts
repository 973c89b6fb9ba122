/** Messages for the admin about a firewall that blocks required ports. */
import { commandsFor, type Firewall } from "./firewall.ts";
import { formatRequiredPorts, type RequiredPorts, requiredPorts, type Tier, tierNames } from "./ports.ts";

/** `tcpPorts` are those that the machine's policy needs in addition to the tier's. */
export function blockedPorts(
  firewall: Firewall,
  tier: Tier | "none",
  tcpPorts: readonly number[] = [],
): RequiredPorts[] {
  const added = tcpPorts.map((port): RequiredPorts => ({ protocol: "tcp", first: port, last: port }));
  return [...(tier === "none" ? [] : requiredPorts[tier]), ...added].filter(
    (opening) => !firewall.isOpen(opening),
  );
}

/** The lines to print, with commands indented. Pass several tiers if the machine's role is not known yet. Empty if nothing is blocked. */
export function adviceLines(
  firewall: Firewall,
  tiers: readonly Tier[],
  tcpPorts: readonly number[] = [],
): string[] {
  const parts = tiers.flatMap((tier) => {
    const closed = blockedPorts(firewall, tier, tcpPorts);
    if (closed.length === 0) return [];
    const commands = commandsFor(firewall, closed).map((command) => `  ${command}`);
    return [`For a ${tierNames[tier]}, open ${listText(closed)}:`, ...commands];
  });
  if (parts.length === 0) return [];
  const which = tiers.length > 1 ? " As root, run the commands for this machine's role." : " Run as root:";
  return [`This machine's firewall, ${firewall.name}, blocks ports that Bulkhead needs.${which}`, ...parts];
}

/** A one-line warning with the commands for a machine in this tier, or null if nothing is blocked. A backup machine may have no tier. */
export function blockedPortsWarning(
  firewall: Firewall,
  tier: Tier | "none",
  tcpPorts: readonly number[] = [],
): string | null {
  const closed = blockedPorts(firewall, tier, tcpPorts);
  if (closed.length === 0) return null;
  const commands = commandsFor(firewall, closed).join(" && ");
  return `This machine's firewall, ${firewall.name}, blocks ${listText(closed)}, which a ${tier === "none" ? "backup machine" : tierNames[tier]} needs. Run as root: ${commands}`;
}

function listText(closed: readonly RequiredPorts[]): string {
  return closed.map(formatRequiredPorts).join(" and ");
}

/** The same firewall, for a host whose cluster uses no multicast and so needs no IGMP. */
export function withoutIgmp(firewall: Firewall): Firewall {
  return { ...firewall, isOpen: (ports) => ports.protocol === "igmp" || firewall.isOpen(ports) };
}
