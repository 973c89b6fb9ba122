/** The ports of a port rule: one range, or a list of ports and ranges. */

/** Most ports and ranges that one rule may list. */
export const portRangesMax = 32;

/** Inclusive. A single port has both ends equal. */
export interface PortRange {
  startPort: number;
  endPort: number;
}

/** The first range of a rule, and the others if it lists several. */
export interface RulePorts extends PortRange {
  morePorts?: PortRange[];
}

/** In the order of the fleet file. */
export function rangesOf({ startPort, endPort, morePorts = [] }: RulePorts): PortRange[] {
  return [{ startPort, endPort }, ...morePorts];
}

/** Only the port fields of a rule. `morePorts` stays absent without a list, because older agents refuse it. */
export function portsOf({ startPort, endPort, morePorts = [] }: RulePorts): RulePorts {
  return { startPort, endPort, ...(morePorts.length > 0 ? { morePorts } : {}) };
}

export function hasPort(rule: RulePorts, port: number): boolean {
  const contains = ({ startPort, endPort }: PortRange): boolean => startPort <= port && port <= endPort;
  return contains(rule) || (rule.morePorts?.some(contains) ?? false);
}

/** The ports that both cover. */
export function commonPorts(a: RulePorts, b: RulePorts): PortRange[] {
  return rangesOf(a).flatMap((one) =>
    rangesOf(b).flatMap((other) => {
      const startPort = Math.max(one.startPort, other.startPort);
      const endPort = Math.min(one.endPort, other.endPort);
      return startPort <= endPort ? [{ startPort, endPort }] : [];
    }),
  );
}

/** "80", "8080-8090", "21, 20000-20999". */
export function portText(rule: RulePorts): string {
  return rangesOf(rule)
    .map(({ startPort, endPort }) => (startPort === endPort ? `${startPort}` : `${startPort}-${endPort}`))
    .join(", ");
}
