/** The replicated PostgreSQL resource type (docs/guides/replicated-postgresql.md). */

import { defaultsTo, optional } from "../../fleet/index.ts";
import { declaredFields } from "../databases/fields.ts";
import { defineResourceType } from "./descriptor.ts";

export const replicatedPostgresql = defineResourceType({
  type: "replicatedPostgresql",
  title: "Replicated PostgreSQL",
  help: "A PostgreSQL primary on the group's owner and a replica on the other node, each on its own disk. Bulkhead creates the replica. It needs a witness, PostgreSQL 13 or newer, and fencing unless waitForFencing is off.",
  fields: [
    {
      name: "dataDir",
      title: "Data directory",
      help: "The same path on both nodes, on a disk of each node. It must not be a mount point.",
      kind: "path",
      defaultText:
        "that of the only cluster in /etc/postgresql, otherwise /var/lib/pgsql/data or the only /var/lib/pgsql/VERSION/data",
      ...optional,
    },
    {
      name: "configFile",
      title: "Settings file",
      help: "The path of postgresql.conf. If it is outside the data directory, keep it the same on both nodes.",
      kind: "path",
      defaultText: "that of the cluster in /etc/postgresql, otherwise the one in the data directory",
      ...optional,
    },
    {
      name: "binDir",
      title: "Program directory",
      help: "The directory that contains pg_ctl and psql.",
      kind: "path",
      defaultText: "that of the version that created the data directory",
      ...optional,
    },
    {
      name: "port",
      title: "Port",
      help: "TCP port of the server. The replica connects to it over the heartbeat networks.",
      kind: "port",
      ...defaultsTo(5432),
    },
    {
      name: "synchronous",
      title: "Synchronous",
      help: "Commits wait for the replica, so a failover loses none. If this is off, the group can be moved, but only an admin can promote the replica after a failure.",
      kind: "flag",
      ...defaultsTo(true),
    },
    {
      name: "strict",
      title: "Strict",
      help: "No commit is acknowledged while it is on one disk only, so commits wait for as long as either node is down.",
      kind: "flag",
      ...defaultsTo(false),
      isSparse: true,
    },
    {
      name: "waitForFencing",
      title: "Wait for fencing",
      help: "If this is off, the witness decides which node continues, so a takeover needs no fence device. The group can then have only addresses beside the database, and the witness needs TCP port 5404. Changing it restarts nothing.",
      kind: "flag",
      ...defaultsTo(true),
      isSparse: true,
    },
    {
      name: "tlsCaFile",
      title: "CA certificate",
      help: "For your own certificates instead of the fleet's: a file on both nodes, with which the replica verifies the primary.",
      kind: "path",
      ...optional,
      isSparse: true,
    },
    {
      name: "tlsName",
      title: "Name in the certificate",
      help: "With tlsCaFile: the host name that the certificates of both nodes contain.",
      kind: "hostName",
      defaultText: "the name of the primary's node",
      ...optional,
      isSparse: true,
    },
    ...declaredFields,
  ],
  requires: [],
  holdsSharedDisk: false,
  needsFencing: true,
  holdsClients: true,
  runs: "replicated",
  defaults: { pendingTimeoutS: 120, looksAliveS: 1, isAliveS: null },
  isAliveLevel: null,
  monitorTimeoutS: 30,
  agent: {
    provider: "bulkhead",
    type: "replicated-postgresql",
    parameters: {
      dataDir: "data_directory",
      configFile: "config_file",
      binDir: "program_directory",
      port: "port",
      synchronous: "synchronous",
      strict: "strict",
      tlsCaFile: "tls_ca_file",
      tlsName: "tls_name",
    },
  },
  // The checks also steer replication, and commits may be waiting for them, so both roles need the short interval.
  operations: (usual) => {
    const intervalS = usual.find(({ role }) => role === "Promoted")?.intervalS ?? 1;
    return usual.map((item) => (item.role === "Unpromoted" ? { ...item, intervalS: intervalS + 0.1 } : item));
  },
  example: { dataDir: null, configFile: null, binDir: null, port: 5432, synchronous: true },
  summary: ({ port, synchronous }) => `port ${port}, ${synchronous ? "synchronous" : "asynchronous"}`,
  conflictingUnits: () => ["postgresql.service"],
});
