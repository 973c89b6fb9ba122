/** The options of `npm start`, validated before anything on the machine is changed. */
import { isIP } from "node:net";
import path from "node:path";
import { root } from "../bootstrap.mjs";
import { parseArgumentsOrHelp, userPath } from "./arguments.ts";
import { isInstalled, startCommand } from "./product.ts";
import { print, UserError } from "./steps.ts";

const usage = `Usage: ${startCommand} [options]

  --port N               port for the console and API (default 7700)
  --host ADDRESS         address to listen on (default 127.0.0.1; 0.0.0.0 and :: mean all addresses); beyond
                         loopback, the controller serves HTTPS with its own certificate
  --trusted-proxies LIST reverse proxies that terminate TLS instead, for example 192.0.2.9,10.0.0.0/8
  --public-url URL       URL at which browsers and nodes reach the controller, for example https://bulkhead.example.org
  --data DIR             where data, secrets and logs are kept (default ${isInstalled ? "~/.local/share/bulkhead-lab" : ".bulkhead in this checkout"})
  --database-url URL     use your own PostgreSQL instead of the embedded one; if the URL has a password, set
                         BULKHEAD_DATABASE_URL instead, which other users cannot see
  --log-level LEVEL      controller log level: debug, info (default), warn or error
  --no-lab               start only the controller and console
  --pairs HOW            the lab's fleet: recommended (default: direct mode, replicated PostgreSQL and backups),
                         one (multicast mode, shared disks and fencing), two (with a second pair), by-hand (with a
                         second pair for you to set up), replicated (like one, with replicated PostgreSQL), or
                         replicated-and-by-hand; a data directory keeps the fleet of its first start
  --router               add a router to the lab, with a client and two observers behind it
  --token-ms N           Corosync token timeout of the lab's pairs, 1000 to 30000 (default 1000, except in the
                         recommended fleet, which has timing: virtual)
  --reset                first delete the data directory's contents: fleet, users and audit log
  --yes                  install system packages and reset without asking
  --help                 show this help
`;

export const defaultData = path.join(root, ".bulkhead");

/** The longest path of a Unix socket, without the terminating NUL. */
const socketPathMax = 107;

export interface StartOptions {
  port: number;
  host: string;
  publicUrl: string | null;
  /** Comma-separated. The controller validates them. */
  trustedProxies: string | null;
  logLevel: string;
  data: string;
  databaseUrl: string | undefined;
  withLab: boolean;
  /** Null leaves the choice to the lab. */
  pairs: string | null;
  router: boolean;
  tokenMs: number | null;
  reset: boolean;
  yes: boolean;
  /** For calling programs: print the URLs as one line of JSON when ready. */
  announce: boolean;
  /** For calling programs: stop when standard input closes. */
  lifeline: boolean;
  /** Set by `bulkhead lab` if other commands find this data directory without --data. */
  isUsualData: boolean;
}

/** Throws a UserError with exit code 2 for invalid options. */
export function readOptions(): StartOptions {
  const options = {
    port: { type: "string", default: "7700" },
    host: { type: "string", default: "127.0.0.1" },
    "public-url": { type: "string" },
    "trusted-proxies": { type: "string" },
    "log-level": { type: "string", default: "info" },
    data: { type: "string", default: defaultData },
    "database-url": { type: "string" },
    "no-lab": { type: "boolean", default: false },
    pairs: { type: "string" },
    router: { type: "boolean", default: false },
    "token-ms": { type: "string" },
    reset: { type: "boolean", default: false },
    yes: { type: "boolean", default: false },
    announce: { type: "boolean", default: false },
    lifeline: { type: "boolean", default: false },
    "usual-data": { type: "boolean", default: false },
  } as const;
  const values = parseArgumentsOrHelp(options, usage);
  return {
    reset: values.reset,
    yes: values.yes,
    announce: values.announce,
    lifeline: values.lifeline,
    port: readPort(values.port),
    host: readHost(values.host),
    publicUrl: readPublicUrl(values["public-url"]),
    trustedProxies: values["trusted-proxies"] ?? null,
    logLevel: readLogLevel(values["log-level"]),
    data: readData(values.data),
    databaseUrl: readDatabaseUrl(values["database-url"]),
    isUsualData: values["usual-data"],
    withLab: !values["no-lab"],
    pairs: readPairs(values.pairs),
    router: values.router,
    tokenMs: readToken(values["token-ms"]),
  };
}

function readPairs(text: string | undefined): string | null {
  if (text === undefined) return null;
  if (["recommended", "one", "two", "by-hand", "replicated", "replicated-and-by-hand"].includes(text))
    return text;
  throw new UserError(
    `Invalid --pairs ${text}.`,
    "Use recommended, one, two, replicated, by-hand or replicated-and-by-hand.",
    2,
  );
}

function readToken(text: string | undefined): number | null {
  if (text === undefined) return null;
  if (/^\d+$/.test(text) && Number(text) >= 1000 && Number(text) <= 30_000) return Number(text);
  throw new UserError(
    `--token-ms ${text} is not a valid token timeout.`,
    "Use 1000 to 30000 milliseconds.",
    2,
  );
}

function readPort(text: string): number {
  if (/^\d{1,5}$/.test(text) && Number(text) >= 1 && Number(text) <= 65_535) return Number(text);
  throw new UserError(`--port ${text} is not a valid port.`, "Use a number from 1 to 65535.", 2);
}

/** Checks only the syntax. `checkPort` finds out whether the address belongs to this machine. */
function readHost(text: string): string {
  const host = text.trim().replace(/^\[(.*)\]$/, "$1");
  const isName = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/i.test(host) && !/^[\d.]+$/.test(host);
  if (isIP(host) !== 0 || isName) return host;
  throw new UserError(
    `--host ${text} is not a valid address.`,
    "Use an address of this machine without a port, such as 192.0.2.10, or 0.0.0.0 for all addresses.",
    2,
  );
}

/** The controller is served at the root of a host, so any other part of the URL would be ignored. */
function readPublicUrl(text: string | undefined): string | null {
  if (text === undefined) return null;
  const url = URL.parse(text.trim());
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new UserError(
      `--public-url ${text} is not an HTTP or HTTPS URL.`,
      "Include the scheme, for example https://bulkhead.example.org.",
      2,
    );
  if (url.href === `${url.origin}/`) return url.origin;
  throw new UserError(
    "--public-url must contain only a scheme, a host and a port. Bulkhead needs a dedicated host name.",
    `Use ${url.origin}, and have the reverse proxy forward all paths.`,
    2,
  );
}

function readLogLevel(text: string): string {
  if (["debug", "info", "warn", "error"].includes(text)) return text;
  throw new UserError(`Invalid --log-level ${text}.`, "Use debug, info, warn or error.", 2);
}

function readData(text: string): string {
  if (text.trim() === "")
    throw new UserError("--data is empty.", "Specify a directory, or omit the option.", 2);
  const data = userPath(text);
  const socket = path.join(data, "controller.sock");
  const excess = Buffer.byteLength(socket) - socketPathMax;
  if (excess > 0)
    throw new UserError(
      `The path of the data directory ${data} is ${excess} characters too long for the Unix sockets in it.`,
      "Choose a shorter path with --data.",
      2,
    );
  return data;
}

/** Removes the URL from the environment, so that only the controller gets it. */
function readDatabaseUrl(option: string | undefined): string | undefined {
  const text = option ?? process.env.BULKHEAD_DATABASE_URL;
  delete process.env.BULKHEAD_DATABASE_URL;
  if (text === undefined || text === "") return undefined;
  // The controller checks the details: these URLs can have several hosts, or none.
  if (!/^postgres(ql)?:\/\/([^/]*@)?(\[[^\]]+\]|[^[/])*([/?]|$)/.test(text))
    throw new UserError(
      "The database URL is invalid.",
      "Use the form postgres://user:password@host:5432/name, and percent-encode special characters in the password.",
      2,
    );
  if (option !== undefined && /\/\/[^/]*:[^/]+@|[?&]password=/.test(text))
    print(
      "\nThe password in --database-url is visible to other users of this machine; BULKHEAD_DATABASE_URL is not.",
    );
  return text;
}
