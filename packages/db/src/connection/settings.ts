/**
 * Resolves connection settings as libpq does, from the URL, service file, environment and defaults, and
 * validates them.
 */
import { existsSync, readFileSync, statSync } from "node:fs";
import { homedir, userInfo } from "node:os";
import { join } from "node:path";
import { InvalidDatabaseUrl, type Parameters, parseUrl, withParameters } from "./url.ts";

export interface Server {
  /** A name, an address, or the directory of a Unix socket. Certificates are checked against it. */
  host: string;
  /** If not empty, connect to this address instead of resolving `host`. */
  hostaddr: string;
  port: number;
}

export interface Settings {
  servers: Server[];
  user: string;
  database: string;
  parameters: Parameters;
}

const tlsVersion = /^TLSv1(\.[123])?$/;
const integer = /^\s*-?\d+\s*$/;
const methods = "(password|md5|gss|sspi|scram-sha-256|oauth|none)";

/** Each keyword with its environment variable and allowed values. */
const keywords: Record<string, { variable?: string; takes?: readonly string[] | RegExp }> = {
  host: { variable: "PGHOST" },
  hostaddr: { variable: "PGHOSTADDR", takes: /^[\da-f.:,]*(%[\w.,:%-]+)?$/i },
  port: { variable: "PGPORT" },
  dbname: { variable: "PGDATABASE" },
  user: { variable: "PGUSER" },
  password: { variable: "PGPASSWORD" },
  passfile: { variable: "PGPASSFILE" },
  service: { variable: "PGSERVICE" },
  options: { variable: "PGOPTIONS" },
  application_name: { variable: "PGAPPNAME" },
  fallback_application_name: {},
  connect_timeout: { variable: "PGCONNECT_TIMEOUT", takes: integer },
  keepalives: { takes: integer },
  keepalives_idle: { takes: integer },
  target_session_attrs: {
    variable: "PGTARGETSESSIONATTRS",
    takes: ["any", "read-write", "read-only", "primary", "standby", "prefer-standby"],
  },
  load_balance_hosts: { variable: "PGLOADBALANCEHOSTS", takes: ["disable", "random"] },
  require_auth: {
    variable: "PGREQUIREAUTH",
    takes: new RegExp(`^(${methods}(,${methods})*|!${methods}(,!${methods})*)$`),
  },
  channel_binding: { variable: "PGCHANNELBINDING", takes: ["disable", "prefer", "require"] },
  sslmode: {
    variable: "PGSSLMODE",
    takes: ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"],
  },
  sslnegotiation: { variable: "PGSSLNEGOTIATION", takes: ["postgres", "direct"] },
  sslrootcert: { variable: "PGSSLROOTCERT" },
  sslcrl: { variable: "PGSSLCRL" },
  sslcrldir: { variable: "PGSSLCRLDIR" },
  sslcert: { variable: "PGSSLCERT" },
  sslkey: { variable: "PGSSLKEY" },
  sslpassword: {},
  sslsni: { variable: "PGSSLSNI", takes: ["0", "1"] },
  ssl_min_protocol_version: { variable: "PGSSLMINPROTOCOLVERSION", takes: tlsVersion },
  ssl_max_protocol_version: { variable: "PGSSLMAXPROTOCOLVERSION", takes: tlsVersion },
  // The driver cannot enforce `require` for these two.
  sslcertmode: { variable: "PGSSLCERTMODE", takes: ["disable", "allow"] },
  gssencmode: { variable: "PGGSSENCMODE", takes: ["disable", "prefer"] },
};

/**
 * Tuning parameters that do not apply here, and node-postgres and Prisma parameters that earlier releases
 * accepted.
 */
const ignored = new Set(
  `client_encoding keepalives_interval keepalives_count tcp_user_timeout sslcompression krbsrvname gsslib gssdelegation
   max_protocol_version uselibpqcompat schema connection_limit pool_timeout socket_timeout pgbouncer sslaccept statement_cache_size
   statement_timeout lock_timeout query_timeout idle_in_transaction_session_timeout`.split(/\s+/),
);

/** Throws `InvalidDatabaseUrl`. */
export function readSettings(url: string): Settings {
  const given = parseUrl(url);
  const environment = Object.entries(keywords).map(([key, { variable }]): [string, string | undefined] => [
    key,
    variable && process.env[variable],
  ]);
  const service = given["service"] ?? process.env["PGSERVICE"];
  const all = { ...Object.fromEntries(environment), ...(service ? readService(service) : {}), ...given };
  const parameters: Parameters = Object.fromEntries(Object.entries(all).filter(([, value]) => value));
  for (const [key, value = ""] of Object.entries(parameters)) checkParameter(key, value);
  const isSystem = parameters["sslrootcert"] === "system";
  const servers = serversOf(parameters);
  // Unlike libpq, because a machine that poses as the database becomes an admin of the fleet.
  const sslmode = (parameters["sslmode"] ??= isSystem || servers.some(isRemote) ? "verify-full" : "prefer");
  if (isSystem && sslmode !== "verify-full")
    throw new InvalidDatabaseUrl("sslrootcert=system requires sslmode=verify-full");
  if (parameters["sslnegotiation"] === "direct" && !/^(require|verify)/.test(sslmode))
    throw new InvalidDatabaseUrl("sslnegotiation=direct requires sslmode=require or stricter");
  const { user = userInfo().username, dbname: database = user } = parameters;
  return { servers, user, database, parameters };
}

/** False for a Unix socket and for loopback. */
export function isRemote({ host, hostaddr }: Server): boolean {
  return !/^(\/.*|localhost|127(\.\d+){3}|::1)$/.test(hostaddr || host);
}

/**
 * The same URL with another role. The database name is made explicit, because it would otherwise default to
 * the new role's name.
 */
export function withUser(url: string, user: string, password: string): string {
  const { database, parameters } = readSettings(url);
  return withParameters(url, { ...(parameters["dbname"] ? {} : { dbname: database }), user, password });
}

function checkParameter(key: string, value: string): void {
  if (ignored.has(key)) return;
  // An unescaped "?" in a password makes the rest of it look like a parameter.
  if (!Object.hasOwn(keywords, key))
    throw new InvalidDatabaseUrl(
      `${/^[a-z_]{1,32}$/.test(key) ? `the parameter ${key}` : "a parameter"} is not supported`,
    );
  const takes = keywords[key]?.takes;
  if (takes === undefined || (takes instanceof RegExp ? takes.test(value) : takes.includes(value))) return;
  throw new InvalidDatabaseUrl(
    takes instanceof RegExp ? `${key} cannot be ${value}` : `${key} must be one of ${takes.join(", ")}`,
  );
}

function serversOf({ host, hostaddr, port = "" }: Parameters): Server[] {
  const [hosts, addresses, ports] = [host?.split(","), hostaddr?.split(","), port.split(",")];
  const { length } = addresses ?? hosts ?? [""];
  if ((hosts && hosts.length !== length) || (ports.length !== 1 && ports.length !== length))
    throw new InvalidDatabaseUrl("the lists of hosts, addresses and ports differ in length");
  return Array.from({ length }, (_, at) => {
    const text = ports[ports.length === 1 ? 0 : at] || "5432";
    if (!/^\d+$/.test(text) || Number(text) < 1 || Number(text) > 65_535)
      throw new InvalidDatabaseUrl("a port is not a number from 1 to 65535");
    const address = addresses?.[at] ?? "";
    return { host: hosts?.[at] || address || socketDirectory(), hostaddr: address, port: Number(text) };
  });
}

/** Debian and Red Hat use the first; PostgreSQL's own default is the second. */
const socketDirectory = (): string => (existsSync("/var/run/postgresql") ? "/var/run/postgresql" : "/tmp");

function readService(name: string): Parameters {
  const { PGSERVICEFILE = join(homedir(), ".pg_service.conf"), PGSYSCONFDIR = "/etc/postgresql-common" } =
    process.env;
  for (const file of [PGSERVICEFILE, join(PGSYSCONFDIR, "pg_service.conf")]) {
    const sections = existsSync(file) ? readFileSync(file, "utf8").split(/^\s*\[/m) : [];
    const section = sections.find((text) => text.startsWith(`${name}]`));
    if (section === undefined) continue;
    const lines = [...section.matchAll(/^\s*(\w+)=(.*?)\s*$/gm)];
    // The first occurrence of a keyword wins.
    return Object.fromEntries(lines.toReversed().map(([, key = "", value]) => [key, value]));
  }
  throw new InvalidDatabaseUrl(`no service file defines the service ${name}`);
}

/**
 * Takes the password from the URL or the password file. Like libpq, ignores a file that other users can read.
 */
export function passwordFor(
  { user, database, parameters }: Settings,
  { host, port }: Server,
): string | undefined {
  const { password, passfile = join(homedir(), ".pgpass") } = parameters;
  if (password !== undefined || !existsSync(passfile) || statSync(passfile).mode & 0o077) return password;
  const wanted = [host === socketDirectory() ? "localhost" : host, String(port), database, user];
  const plain = (field = "") => field.replace(/\\(.)/g, "$1");
  const entry = readFileSync(passfile, "utf8")
    .split(/\r?\n/)
    .map((line) => [...line.matchAll(/((?:\\.|[^:\\])*)(?::|$)/g)].map(([, field]) => field))
    .find((fields) => wanted.every((value, at) => fields[at] === "*" || plain(fields[at]) === value));
  return entry && plain(entry[4]);
}
