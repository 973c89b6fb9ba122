/** The PostgreSQL resource type. */
import { defaultsTo, optional, required } from "../../fleet/index.ts";
import { defineResourceType } from "./descriptor.ts";

/** The socket directory of the Debian, Ubuntu and PGDG packages. */
const socketDirectory = "/run/postgresql";
/**
 * Placeholder for an unset `binDir`. The node's agent detects the actual directory before it compiles the
 * CIB.
 */
const defaultBinDir = "/usr/bin";

function nullIfDefault(binDir: string): string | null {
  return binDir === defaultBinDir ? null : binDir;
}

export const postgresql = defineResourceType({
  type: "postgresql",
  title: "PostgreSQL",
  help: "A PostgreSQL server whose data directory is on one of the group's disks. It is considered online when it answers queries.",
  fields: [
    {
      name: "dataDir",
      title: "Data directory",
      help: "A directory on one of the group's disks, created by initdb --data-checksums and owned by postgres.",
      kind: "path",
      ...required,
    },
    {
      name: "binDir",
      title: "Program directory",
      help: "The directory that contains pg_ctl and psql. Required if several versions are installed and there is no /usr/bin/pg_ctl.",
      kind: "path",
      defaultText: "/usr/bin if pg_ctl is there, otherwise the only installed version",
      ...optional,
    },
    {
      name: "port",
      title: "Port",
      help: "TCP port of the server.",
      kind: "port",
      ...defaultsTo(5432),
    },
    {
      name: "configFile",
      title: "Settings file",
      help: "Needed only if postgresql.conf is not in the data directory. On Debian it is in /etc/postgresql/VERSION/main. It must be the same on both nodes.",
      kind: "path",
      ...optional,
      isSparse: true,
    },
  ],
  requires: [],
  holdsSharedDisk: false,
  // The quick check reads a few files in /proc. The thorough check runs a query.
  defaults: { pendingTimeoutS: 120, looksAliveS: 1, isAliveS: 5 },
  isAliveLevel: 10,
  monitorTimeoutS: 30,
  // Our agent polls every 50 ms. `ocf:heartbeat:pgsql` sleeps for a second, which would dominate a planned
  // move.
  agent: {
    provider: "bulkhead",
    type: "postgresql",
    parameters: { dataDir: "data_directory", port: "port", configFile: "config_file" },
    order: ["program_directory", "data_directory", "port", "socket_directory"],
    write: ({ binDir }) => ({
      program_directory: binDir ?? defaultBinDir,
      socket_directory: socketDirectory,
    }),
    read: ({ program_directory: binDir = "" }) => ({ binDir: nullIfDefault(binDir) }),
  },
  // The stock agent's probe reports "not running" while the disk is unmounted, its stop escalates from fast
  // to immediate, and its monitor runs a query as the postgres user over the socket.
  stockAgent: {
    provider: "heartbeat",
    type: "pgsql",
    parameters: { dataDir: "pgdata", port: "pgport", configFile: "config" },
    order: ["pgctl", "psql", "pgdata", "pgport", "socketdir", "start_opt"],
    write: ({ binDir, port }) => ({
      pgctl: `${binDir ?? defaultBinDir}/pg_ctl`,
      psql: `${binDir ?? defaultBinDir}/psql`,
      socketdir: socketDirectory,
      start_opt: `-p ${port} -k ${socketDirectory}`,
    }),
    read: ({ pgctl = "" }) => ({ binDir: nullIfDefault(pgctl.replace(/\/pg_ctl$/, "")) }),
  },
  example: { dataDir: "/srv/sql", binDir: null, port: 5432 },
  summary: ({ dataDir, port }) => `${dataDir}, port ${port}`,
  conflictingUnits: () => ["postgresql.service"],
});
