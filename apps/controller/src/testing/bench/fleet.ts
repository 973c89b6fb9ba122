/** The benchmark's fleet: WLBS clusters of up to 32 hosts, each on its own network. */
import { hostsMax } from "./host-reports.ts";

export interface Machine {
  name: string;
  /** The host's dedicated IP. */
  address: string;
}

const networkOf = (cluster: number): string => `10.${100 + (cluster >> 8)}.${cluster & 255}`;

export function clustersOf(agents: number): { name: string; vip: string; hosts: Machine[] }[] {
  const clusters = Math.ceil(agents / hostsMax);
  return Array.from({ length: clusters }, (_, cluster) => ({
    name: `web-${cluster + 1}`,
    vip: `${networkOf(cluster)}.100/24`,
    // Spread the hosts evenly.
    hosts: Array.from({ length: Math.ceil((agents - cluster) / clusters) }, (_, host) => ({
      name: `web-${cluster + 1}-${host + 1}`,
      address: `${networkOf(cluster)}.${host + 1}`,
    })),
  }));
}

export const observers: readonly Machine[] = [1, 2, 3].map((number) => ({
  name: `observer-${number}`,
  address: `10.99.0.${number}`,
}));

export interface FleetSettings {
  /** It is in every policy, so changing it affects all nodes. */
  affinity: "none" | "single";
  hasObservers?: true;
}

export function fleetText(agents: number, { affinity, hasObservers }: FleetSettings): string {
  const check = hasObservers
    ? `, outsideCheck: { observers: [${observers.map(({ name }) => name).join(", ")}] }`
    : "";
  const clusters = clustersOf(agents).map(
    ({ name, vip, hosts }) => `  ${name}:
    vips: [${vip}]
    mode: multicast
    hosts:
${hosts.map((host, index) => `      ${host.name}: { id: ${index + 1}, interface: eth0, dedicatedIp: ${host.address}/24 }`).join("\n")}
    rules:
      http: { ports: 80, protocol: tcp, affinity: ${affinity}${check} }
      https: { ports: 443, protocol: tcp, affinity: ${affinity}${check} }
`,
  );
  return `version: 1\nwlbs:\n${clusters.join("")}mscs: {}\n`;
}
