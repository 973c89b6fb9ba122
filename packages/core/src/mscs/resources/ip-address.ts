/** The IP Address resource type. */
import { type Cidr, optional, parseCidr, required } from "../../fleet/index.ts";
import { defineResourceType } from "./descriptor.ts";

export const ipAddress = defineResourceType({
  type: "ipAddress",
  title: "IP Address",
  help: "An IPv4 or IPv6 address that moves with the group.",
  fields: [
    {
      name: "address",
      title: "Address",
      help: "The address with its prefix length, for example 10.77.0.50/24.",
      kind: "cidr",
      codec: {
        read: (text: string): Pick<Cidr, "address" | "prefixLength"> => parseCidr(text) as Cidr,
        write: ({ address, prefixLength }: Cidr): string => `${address}/${prefixLength}`,
      },
      storedAs: ["address", "prefixLength"],
      text: ({ address }: Cidr): string => address,
      ...required,
    },
    {
      name: "interface",
      title: "Interface",
      help: "The network interface for this address. If omitted, each node uses its interface in the same subnet.",
      kind: "interface",
      ...optional,
    },
  ],
  requires: [],
  holdsSharedDisk: false,
  // Only this check detects an unplugged cable. It takes 4 ms.
  defaults: { pendingTimeoutS: 20, looksAliveS: 1, isAliveS: null },
  isAliveLevel: null,
  monitorTimeoutS: 20,
  agent: {
    provider: "bulkhead",
    type: "ip-address",
    parameters: { address: "ip", prefixLength: "cidr_netmask", interface: "nic" },
  },
  // Bulkhead's agent differs from the stock one in that it fails when the interface has no carrier.
  stockAgent: {
    provider: "heartbeat",
    type: "IPaddr2",
    parameters: { address: "ip", prefixLength: "cidr_netmask", interface: "nic" },
  },
  example: { address: "fd77::50", prefixLength: 64, interface: "eth0" },
  summary: ({ address, prefixLength, interface: nic }) =>
    `${address}/${prefixLength} on ${nic ?? "the interface in its subnet"}`,
});
