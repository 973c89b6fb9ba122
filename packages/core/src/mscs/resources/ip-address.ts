/** IP Address. */
import { type Cidr, parseCidr } from "../../fleet/index.ts";
import { describe } from "./descriptor.ts";

export const ipAddress = describe({
  type: "ipAddress",
  title: "IP Address",
  help: "An IPv4 or IPv6 address that moves with the group.",
  fields: [
    {
      name: "address",
      title: "Address",
      help: "With the prefix length of its network, for example 10.77.0.50/24.",
      kind: "cidr",
      codec: {
        read: (text: string): Pick<Cidr, "address" | "prefixLength"> => parseCidr(text) as Cidr,
        write: ({ address, prefixLength }: Cidr): string => `${address}/${prefixLength}`,
      },
      storedAs: ["address", "prefixLength"],
      text: ({ address }: Cidr): string => address,
      fallback: null,
      isRequired: true,
    },
    {
      name: "interface",
      title: "Interface",
      help: "The network card for this address. If left out, each node uses the card in the same subnet.",
      kind: "interface",
      fallback: null,
      isRequired: false,
    },
  ],
  requires: [],
  holdsSharedDisk: false,
  // A cable that is pulled is found by this check alone. It costs 4 ms.
  defaults: { pendingTimeoutS: 20, looksAliveS: 1, isAliveS: null },
  isAliveLevel: null,
  monitorTimeoutS: 20,
  agent: {
    provider: "bulkhead",
    type: "ip-address",
    parameters: { address: "ip", prefixLength: "cidr_netmask", interface: "nic" },
  },
  // Ours is the stock one with a look at the cable: without a carrier the address fails.
  stockAgent: {
    provider: "heartbeat",
    type: "IPaddr2",
    parameters: { address: "ip", prefixLength: "cidr_netmask", interface: "nic" },
  },
  example: { address: "fd77::50", prefixLength: 64, interface: "eth0" },
  summary: ({ address, prefixLength, interface: card }) =>
    `${address}/${prefixLength} on ${card ?? "the card of its subnet"}`,
});
