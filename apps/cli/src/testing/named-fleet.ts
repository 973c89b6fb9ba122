/** The names of a small fleet, for tests of resolution, completion and hints. */
import { type FleetObject, fleetObjects, type NamedFleet } from "@bulkhead/core/names";

const node = (name: string, cluster: string | null, ...addresses: string[]) => ({
  name,
  cluster,
  addresses: addresses.map((address) => ({ address })),
});
const rule = (name: string, port: number) => ({ name, vip: null, startPort: port, endPort: port });
const ip = (address: string) => ({ name: "ip", type: "ipAddress", address });

const fleet = {
  nodes: [
    node("web-1", "web", "10.0.0.11", "10.0.0.100"),
    node("web-2", "web", "10.0.0.12", "10.0.0.100"),
    node("db-1", "data", "10.0.1.11", "10.0.1.100"),
    node("db-2", "data", "10.0.1.12"),
    node("mail-1", "mail"),
    node("$(reboot)", null),
  ],
  wlbs: [
    {
      name: "web",
      vips: [{ address: "10.0.0.100" }],
      hosts: [
        { node: "web-1", hostId: 1 },
        { node: "web-2", hostId: 2 },
      ],
      rules: [rule("http", 80), rule("dns-tcp", 53), rule("dns-udp", 53)],
      workers: [{ name: "jobs" }],
    },
  ],
  mscs: [
    {
      name: "data",
      nodes: [{ name: "db-1" }, { name: "db-2" }],
      groups: [{ name: "sql", resources: [ip("10.0.1.100"), { name: "disk" }] }],
    },
    { name: "mail", nodes: [{ name: "mail-1" }], groups: [{ name: "imap", resources: [ip("10.0.2.100")] }] },
  ],
} as unknown as NamedFleet;

export const namedObjects: FleetObject[] = fleetObjects(fleet);
