/** PostgreSQL. */
import { describe } from "./descriptor.ts";

/** Where the servers of Debian, Ubuntu and the PGDG packages put their socket. */
const socketDirectory = "/run/postgresql";
/** Stands for "where it is found": the node's agent looks for the real place first. */
const usualBinDir = "/usr/bin";

function unlessUsual(binDir: string): string | null {
  return binDir === usualBinDir ? null : binDir;
}

export const postgresql = describe({
  type: "postgresql",
  title: "PostgreSQL",
  help: "A PostgreSQL server whose data directory is on a disk of the group. It counts as online when it answers queries.",
  fields: [
    {
      name: "dataDir",
      title: "Data directory",
      help: "On a disk of the group, created by initdb and owned by postgres.",
      kind: "path",
      fallback: null,
      isRequired: true,
    },
    {
      name: "binDir",
      title: "Program directory",
      help: "Where pg_ctl and psql are. Required if several versions are installed and there is no /usr/bin/pg_ctl.",
      kind: "path",
      defaultText: "/usr/bin if pg_ctl is there, otherwise the only installed version",
      fallback: null,
      isRequired: false,
    },
    {
      name: "port",
      title: "Port",
      help: "TCP port of the server.",
      kind: "port",
      fallback: 5432,
      isRequired: false,
    },
    {
      name: "configFile",
      title: "Settings file",
      help: "Only if postgresql.conf is not in the data directory. On Debian it is in /etc/postgresql/VERSION/main, and must be the same on both nodes.",
      kind: "path",
      fallback: null,
      isRequired: false,
      later: true,
    },
  ],
  requires: [],
  holdsSharedDisk: false,
  // The cheap look is a few files of /proc; the other one is a query.
  defaults: { pendingTimeoutS: 120, looksAliveS: 1, isAliveS: 5 },
  isAliveLevel: 10,
  monitorTimeoutS: 30,
  // Ours looks each 50 ms where `ocf:heartbeat:pgsql` sleeps a second, which is most of a planned move.
  agent: {
    provider: "bulkhead",
    type: "postgresql",
    parameters: { dataDir: "data_directory", port: "port", configFile: "config_file" },
    order: ["program_directory", "data_directory", "port", "socket_directory"],
    write: ({ binDir }) => ({
      program_directory: binDir ?? usualBinDir,
      socket_directory: socketDirectory,
    }),
    read: ({ program_directory: binDir = "" }) => ({ binDir: unlessUsual(binDir) }),
  },
  // Its probe without the mounted disk answers "not running", stop escalates from fast to immediate, and the monitor runs a query as
  // the postgres user over the socket.
  stockAgent: {
    provider: "heartbeat",
    type: "pgsql",
    parameters: { dataDir: "pgdata", port: "pgport", configFile: "config" },
    order: ["pgctl", "psql", "pgdata", "pgport", "socketdir", "start_opt"],
    write: ({ binDir, port }) => ({
      pgctl: `${binDir ?? usualBinDir}/pg_ctl`,
      psql: `${binDir ?? usualBinDir}/psql`,
      socketdir: socketDirectory,
      start_opt: `-p ${port} -k ${socketDirectory}`,
    }),
    read: ({ pgctl = "" }) => ({ binDir: unlessUsual(pgctl.replace(/\/pg_ctl$/, "")) }),
  },
  example: { dataDir: "/srv/sql", binDir: null, port: 5432 },
  summary: ({ dataDir, port }) => `${dataDir}, port ${port}`,
  rivalUnits: () => ["postgresql.service"],
});
