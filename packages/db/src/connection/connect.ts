/**
 * Connects to the right server for a URL, trying its hosts in order as libpq does. All of the controller's
 * connections are opened here.
 */
import { lookup } from "node:dns/promises";
import { errorText } from "@bulkhead/core/fleet";
import pg from "pg";
import { type Route, Session } from "./session.ts";
import { passwordFor, readSettings, type Server, type Settings } from "./settings.ts";
import { tlsAttempts, tlsOptions } from "./tls.ts";
import { InvalidDatabaseUrl } from "./url.ts";

export interface ConnectOptions {
  /**
   * Follow `target_session_attrs`, and accept a standby if there is no better server. Otherwise the server
   * must be writable.
   */
  isReadOnly?: boolean;
  queryTimeoutMs?: number;
}

export interface Connected {
  client: pg.Client;
  /** Includes the address that responded. */
  server: Server;
  /** The settings for opening more connections to the same server. */
  route: Route;
}

/**
 * None of the URL's servers is usable. The message lists each with its reason, and `cause` is the last error.
 */
export class NoConnection extends Error {
  override readonly name = "NoConnection";
}

/** The server is up, but has the wrong role. */
export class WrongServer extends Error {}

/**
 * By default, libpq waits about two minutes (the kernel's TCP timeout) for an unresponsive host before it
 * tries the next one.
 */
const connectTimeoutS = 5;
const keepAliveIdleS = 10;

interface ServerState {
  isStandby: boolean;
  isReadOnly: boolean;
}

/** For each value of `target_session_attrs`, returns why a server does not qualify, or null if it does. */
const roleChecks: Record<string, (state: ServerState) => string | null> = {
  "read-write": ({ isStandby, isReadOnly }) =>
    isStandby ? "a read-only replica" : isReadOnly ? "read-only" : null,
  "read-only": ({ isReadOnly }) => (isReadOnly ? null : "not read-only"),
  primary: ({ isStandby }) => (isStandby ? "a read-only replica" : null),
  standby: ({ isStandby }) => (isStandby ? null : "not a standby"),
};

export async function openClient(url: string, options: ConnectOptions = {}): Promise<pg.Client> {
  return (await findServer(url, options)).client;
}

/** Runs `work` on a new connection, and then closes it. */
export async function withClient<T>(url: string, work: (client: pg.Client) => Promise<T>): Promise<T> {
  const client = await openClient(url);
  try {
    return await work(client);
  } finally {
    await client.end();
  }
}

/** Throws `InvalidDatabaseUrl` or `NoConnection`. */
export async function findServer(url: string, options: ConnectOptions = {}): Promise<Connected> {
  const settings = readSettings(url);
  const { target_session_attrs: target = "any", load_balance_hosts: balance } = settings.parameters;
  if (!options.isReadOnly && (target === "read-only" || target === "standby"))
    throw new InvalidDatabaseUrl(
      `target_session_attrs=${target} excludes every server that the controller can write to`,
    );
  const servers = balance === "random" ? shuffled(settings.servers) : settings.servers;
  const attempt = (wanted: string) => firstServer({ ...settings, servers }, wanted, options);
  if (!options.isReadOnly) return await attempt("read-write");
  if (target !== "any" && target !== "prefer-standby") return await attempt(target);
  if (servers.length === 1) return await attempt("any");
  return await attempt(target === "any" ? "read-write" : "standby").catch(() => attempt("any"));
}

async function firstServer(settings: Settings, wanted: string, options: ConnectOptions): Promise<Connected> {
  const reasons = new Set<string>();
  let cause: unknown;
  const note = (server: Server, error: unknown) => {
    reasons.add(`${serverName(server)} (${reasonOf(error)})`);
    cause = error;
  };
  const failure = () => new NoConnection([...reasons].join(", "), { cause });
  for (const named of settings.servers) {
    const addresses = await addressesOf(named).catch((error: unknown) => note(named, error));
    for (const hostaddr of addresses ?? []) {
      const server = { ...named, hostaddr };
      try {
        const connected = await connectTo(settings, server, options);
        await checkRole(connected.client, wanted);
        return connected;
      } catch (error) {
        note(server, error);
        // As in libpq, a rejected password or certificate is a configuration error that trying another server
        // would only hide.
        if (!isUnavailable(error)) throw failure();
      }
    }
  }
  throw failure();
}

async function addressesOf({ host, hostaddr }: Server): Promise<string[]> {
  if (hostaddr !== "" || host.startsWith("/")) return [hostaddr];
  return (await lookup(host, { all: true })).map(({ address }) => address);
}

async function connectTo(settings: Settings, server: Server, options: ConnectOptions): Promise<Connected> {
  const errors: unknown[] = [];
  for (const usesTls of tlsAttempts(settings.parameters, server.hostaddr || server.host)) {
    let client: pg.Client | undefined;
    try {
      const route = routeTo(settings, server, { ...options, usesTls });
      client = new Session(route);
      await client.connect();
      return { client, server, route };
    } catch (error) {
      client?.connection.stream.destroy();
      if (isUnavailable(error)) throw error;
      errors.push(error);
    }
  }
  // Report the error from the attempt that got further, because it is more informative.
  throw (
    errors.find((error) => error instanceof pg.DatabaseError && error.code !== "28000") ??
    errors.find((error) => !/does not support SSL/.test(errorText(error))) ??
    errors[0]
  );
}

function routeTo(
  settings: Settings,
  server: Server,
  { usesTls, queryTimeoutMs }: ConnectOptions & { usesTls: boolean },
): Route {
  const { user, database, parameters } = settings;
  const { options = "", connect_timeout = connectTimeoutS, keepalives = 1, keepalives_idle = 0 } = parameters;
  const config = {
    host: server.hostaddr || server.host,
    port: server.port,
    user,
    database,
    password() {
      const password = passwordFor(settings, server);
      if (!password) throw new Error("the server requires a password, but none was provided");
      return password;
    },
    // UTC, or Prisma's adapter would silently relabel local times as UTC.
    options: `${options} -c TimeZone=UTC`,
    application_name: parameters["application_name"] ?? parameters["fallback_application_name"],
    connectionTimeoutMillis: Number(connect_timeout) * 1_000,
    query_timeout: queryTimeoutMs,
    keepAlive: Number(keepalives) !== 0,
    keepAliveInitialDelayMillis: (Number(keepalives_idle) || keepAliveIdleS) * 1_000,
    ssl: usesTls && tlsOptions(parameters, server.host),
    sslnegotiation:
      usesTls && parameters["sslnegotiation"] === "direct" ? ("direct" as const) : ("postgres" as const),
    // Opt-in only, because the driver fails on some kinds of certificates.
    enableChannelBinding: usesTls && (parameters["channel_binding"] ?? "disable") !== "disable",
  };
  return { config, parameters };
}

/** Closes the connection and throws if the server has the wrong role. */
async function checkRole(client: pg.Client, wanted: string): Promise<void> {
  const misfit = roleChecks[wanted];
  if (misfit === undefined) return;
  try {
    const reason = misfit(await readState(client));
    if (reason !== null) throw new WrongServer(reason);
  } catch (error) {
    await client.end();
    throw error;
  }
}

export async function readState(client: pg.Client | pg.Pool): Promise<ServerState> {
  const { rows } = await client.query<ServerState>(
    `select pg_is_in_recovery() as "isStandby", current_setting('transaction_read_only') = 'on' as "isReadOnly"`,
  );
  return rows[0] as ServerState;
}

const networkReasons: Partial<Record<string, string>> = {
  ECONNREFUSED: "connection refused",
  ECONNRESET: "connection reset",
  EPIPE: "connection reset",
  ETIMEDOUT: "no response",
  EHOSTUNREACH: "no route to host",
  ENETUNREACH: "network unreachable",
  EADDRNOTAVAIL: "network unreachable",
  EAFNOSUPPORT: "network unreachable",
  ENOTFOUND: "unknown host name",
  EAI_AGAIN: "DNS lookup failed",
  ENOENT: "no such socket",
};

/** The driver's own errors have no code. */
function networkReason(error: unknown): string | undefined {
  const text = errorText(error);
  if (/timeout expired|Query read timeout/.test(text)) return "no response";
  return /Connection terminated/.test(text)
    ? "connection closed"
    : networkReasons[(error as { code?: string }).code ?? ""];
}

export const reasonOf = (error: unknown): string => networkReason(error) ?? errorText(error);

/** Down, starting, shutting down (SQLSTATE 57P..), or in the wrong role. */
function isUnavailable(error: unknown): boolean {
  if (error instanceof pg.DatabaseError) return error.code?.startsWith("57P") ?? false;
  return error instanceof WrongServer || networkReason(error) !== undefined;
}

export const serverName = ({ host, port }: Server): string =>
  host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;

function shuffled<T>(items: readonly T[]): T[] {
  return items
    .map((item) => ({ item, rank: Math.random() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ item }) => item);
}
