/** Initial contents of a disk: a PostgreSQL cluster with or without the shop's tables, or an empty data directory for Mosquitto. */
import { postgresBinDir, postgresVersion } from "../postgres-bin-dir.ts";
import { runOrThrow } from "../run.ts";
import type { DiskSpec } from "../topology.ts";

/** The shop's schema. Any client on the service network may connect, because that network is private to the lab. */
const shopSchema = `
CREATE ROLE shop LOGIN;
CREATE TABLE visits (host text PRIMARY KEY, count bigint NOT NULL);
ALTER TABLE visits OWNER TO shop;
CREATE TABLE ledger (seq bigint PRIMARY KEY, written timestamptz NOT NULL DEFAULT clock_timestamp());
ALTER TABLE ledger OWNER TO shop;
`;
const hostRules = [
  "local all all trust",
  "host shop shop 10.77.0.0/24 trust",
  // For the users of `bulkhead database create`.
  "host sameuser all 10.77.0.0/24 scram-sha-256",
  "",
].join("\n");
/** Debian's rules, and the one that the role `postgresql` adds. */
const roleRules = [
  "local all all peer",
  "host all all 127.0.0.1/32 scram-sha-256",
  "host all all ::1/128 scram-sha-256",
  "host all all samenet scram-sha-256",
  "",
].join("\n");
const settings = [
  "listen_addresses = '*'",
  "max_connections = 60",
  "shared_buffers = 16MB",
  "unix_socket_directories = '/run/postgresql'",
  "",
].join("\n");

/** Anonymous access is safe because the network is private to the lab. */
const brokerSettings = "allow_anonymous true\n";

/** Populates the disk mounted at `mount`. Rejects if the required programs are not installed. */
export async function populateDisk(content: DiskSpec["content"], mount: string): Promise<void> {
  if (content === "postgresql") return initializePostgres(`${mount}/data`, content);
  if (content !== "mosquitto") return populateOwnDisk(content, mount);
  const owned = ["install", "-d", "-o", "mosquitto", "-g", "mosquitto", "-m", "0750"];
  await runOrThrow([...owned, `${mount}/data`, `${mount}/data/conf.d`]);
  await runOrThrow(["tee", `${mount}/data/conf.d/lab.conf`], { input: brokerSettings });
}

async function populateOwnDisk(content: DiskSpec["content"], mount: string): Promise<void> {
  await runOrThrow(["chown", "postgres:", mount]);
  if (content === "nothing") return;
  const parent = `${mount}/${postgresVersion()}`;
  await runOrThrow(["install", "-d", "-o", "postgres", "-g", "postgres", parent]);
  await initializePostgres(`${parent}/main`, content);
  await runOrThrow([
    "rm",
    ...["postgresql", "pg_hba", "pg_ident"].map((name) => `${parent}/main/${name}.conf`),
  ]);
}

/** Shell script that replaces the host's clusters in /etc/postgresql with the configuration of the node's own. */
export function debianClusterScript(content: DiskSpec["content"]): string {
  const directory = `/etc/postgresql/${postgresVersion()}/main`;
  const locations = [
    `data_directory = '/var/lib/postgresql/${postgresVersion()}/main'`,
    `hba_file = '${directory}/pg_hba.conf'`,
    `ident_file = '${directory}/pg_ident.conf'`,
    "log_line_prefix = '%m [%p] %q%u@%d '",
  ];
  return [
    `rm -rf /etc/postgresql/* && mkdir -p ${directory} && cd ${directory}`,
    `cat > postgresql.conf <<'END'\n${locations.join("\n")}\n${settings}END`,
    `cat > pg_hba.conf <<'END'\n${content === "debian-role" ? roleRules : hostRules}END`,
    "touch pg_ident.conf && echo auto > start.conf && chown -R postgres: /etc/postgresql",
  ].join("\n");
}

async function initializePostgres(dataDir: string, content: DiskSpec["content"]): Promise<void> {
  const asPostgres = [
    "setpriv",
    "--reuid",
    "postgres",
    "--regid",
    "postgres",
    "--init-groups",
    "env",
    "-C",
    "/",
    "LC_ALL=C",
  ];
  const postgresBin = postgresBinDir();
  if (postgresBin === null) throw new Error("PostgreSQL is not installed: apt-get install postgresql");
  await runOrThrow(["install", "-d", "-o", "postgres", "-g", "postgres", "-m", "0700", dataDir]);
  // Unmounting the file system afterward syncs it.
  const locale = content === "debian-role" ? "C.UTF-8" : "C";
  const initdb = `${postgresBin}/initdb -D ${dataDir} -U postgres -E UTF8 --locale=${locale} --auth=trust --data-checksums --no-sync`;
  await runOrThrow([...asPostgres, ...initdb.split(" ")]);
  await runOrThrow([...asPostgres, "tee", `${dataDir}/pg_hba.conf`], { input: hostRules });
  await runOrThrow([...asPostgres, "tee", "-a", `${dataDir}/postgresql.conf`], { input: settings });
  if (content !== "postgresql" && content !== "debian-shop") return;
  const single = (database: string) => [
    ...asPostgres,
    `${postgresBin}/postgres`,
    "--single",
    "-j",
    "-D",
    dataDir,
    database,
  ];
  await runOrThrow(single("postgres"), { input: "CREATE DATABASE shop;\n\n" });
  await runOrThrow(single("shop"), { input: shopSchema.trim().split("\n").join("\n\n") + "\n\n" });
}
