/** The Network Name resource type. */
import { defaultsTo, optional, required } from "../../fleet/index.ts";
import { defineResourceType } from "./descriptor.ts";

export const networkName = defineResourceType({
  type: "networkName",
  title: "Network Name",
  help: "A host name for one of the group's addresses, published in DNS or in the owner's hosts file.",
  fields: [
    {
      name: "hostName",
      title: "Name",
      help: "The fully qualified name, for example sql.example.com.",
      kind: "hostName",
      ...required,
    },
    {
      name: "ip",
      title: "Address resource",
      help: "The ipAddress resource that this name resolves to.",
      kind: "resource",
      ...required,
    },
    {
      name: "update",
      title: "Written to",
      help: "dns: a server that accepts dynamic updates (RFC 2136). hosts: /etc/hosts on the node that runs the group.",
      kind: "choice",
      choices: ["dns", "hosts"],
      ...defaultsTo("hosts"),
    },
    {
      name: "server",
      title: "DNS server",
      help: "Address of the zone's primary server. Required if update is dns.",
      kind: "text",
      pattern: { source: "^[0-9a-fA-F:.]{2,45}$", says: "expected the IP address of the DNS server" },
      values: "an IP address",
      ...optional,
    },
    {
      name: "keyFile",
      title: "Key file",
      help: "TSIG key file on both nodes, readable only by root. Without it, updates are not signed.",
      kind: "path",
      ...optional,
    },
    {
      name: "ttlS",
      title: "Time to live, s",
      help: "How long resolvers may cache the record. Clients may use an old address for that long.",
      kind: "number",
      range: [1, 86_400],
      ...defaultsTo(300),
    },
  ],
  requires: [{ anyOf: ["ipAddress"], why: "A name needs an address to resolve to." }],
  holdsSharedDisk: false,
  defaults: { pendingTimeoutS: 30, looksAliveS: 10, isAliveS: 60 },
  isAliveLevel: 10,
  monitorTimeoutS: 20,
  agent: {
    provider: "bulkhead",
    type: "network-name",
    parameters: {
      hostName: "host_name",
      update: "update",
      ttlS: "ttl",
      server: "server",
      keyFile: "key_file",
    },
    order: ["host_name", "ip"],
    /** Throws if `ip` is not an address resource in the group. R26 rejects that earlier. */
    write({ ip }, { resource, group, addressOf }) {
      const address = addressOf(ip);
      if (address === null)
        throw new Error(`Network name ${resource} refers to ${ip}, which is not an address in ${group}`);
      return { ip: address };
    },
    read: ({ ip = "" }, { resourceWith }) => ({ ip: resourceWith(ip) ?? "" }),
  },
  example: {
    hostName: "sql.example.com",
    ip: "ipAddress",
    update: "dns",
    server: "10.77.0.53",
    keyFile: "/etc/bulkhead/key",
    ttlS: 60,
  },
  summary: ({ hostName, ip }) => `${hostName} for ${ip}`,
  program: ({ update }) =>
    update === "dns"
      ? {
          program: "nsupdate",
          packages: { debian: "bind9-dnsutils", redhat: "bind-utils", suse: "bind-utils" },
        }
      : null,
});
