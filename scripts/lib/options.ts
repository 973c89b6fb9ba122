/** The options of `npm start`, validated before anything on the machine is changed. */
import { isIP } from "node:net";
import path from "node:path";
import { root } from "../bootstrap.mjs";
import { parseArgumentsOrHelp, userPath } from "./arguments.ts";
import { isInstalled, startCommand } from "./product.ts";
import { Halt, say } from "./steps.ts";

const usage = `Usage: ${startCommand} [options]

  --port N               port of console and API (default 7700)
  --host ADDRESS         address of this machine to listen on (default 127.0.0.1: only this machine and a reverse
                         proxy on it get in; 0.0.0.0 and :: mean every address)
  --public-url URL       where browsers and nodes reach the controller, for example https://bulkhead.example.org
  --data DIR             where data, secrets and logs are kept (default ${isInstalled ? "~/.local/share/bulkhead-lab" : ".bulkhead in this checkout"})
  --database-url URL     your own PostgreSQL instead of the embedded one; with a password in it better
                         as the environment variable BULKHEAD_DATABASE_URL, which nobody else can see
  --log-level LEVEL      of the controller: debug, info (default), warn or error
  --no-lab               controller and console only
  --pairs HOW            pairs in the lab: one (default), two, or by-hand: a second one that nobody has set up
  --token-ms N           Corosync's token of the lab's pairs, 1000 to 30000 (default 1000)
  --reset                delete the data directory's content first: fleet, users, audit log
  --yes                  install system packages and reset without asking
  --help                 this text
`;

export const defaultData = path.join(root, ".bulkhead");

/** The longest path of a Unix socket, without the terminating NUL. */
const socketPathMax = 107;

export interface StartOptions {
  port: number;
  host: string;
  publicUrl: string | null;
  logLevel: string;
  data: string;
  databaseUrl: string | undefined;
  withLab: boolean;
  pairs: string;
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

/** Throws a Halt with exit code 2 for invalid options. */
export function readOptions(): StartOptions {
  const options = {
    port: { type: "string", default: "7700" },
    host: { type: "string", default: "127.0.0.1" },
    "public-url": { type: "string" },
    "log-level": { type: "string", default: "info" },
    data: { type: "string", default: defaultData },
    "database-url": { type: "string" },
    "no-lab": { type: "boolean", default: false },
    pairs: { type: "string", default: "one" },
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
    logLevel: readLogLevel(values["log-level"]),
    data: readData(values.data),
    databaseUrl: readDatabaseUrl(values["database-url"]),
    isUsualData: values["usual-data"],
    withLab: !values["no-lab"],
    pairs: readPairs(values.pairs),
    tokenMs: readToken(values["token-ms"]),
  };
}

function readPairs(text: string): string {
  if (["one", "two", "by-hand"].includes(text)) return text;
  throw new Halt(`--pairs ${text} is not known.`, "Give one, two or by-hand.", 2);
}

function readToken(text: string | undefined): number | null {
  if (text === undefined) return null;
  if (/^\d+$/.test(text) && Number(text) >= 1000 && Number(text) <= 30_000) return Number(text);
  throw new Halt(
    `--token-ms ${text} is not a valid token timeout.`,
    "Give milliseconds from 1000 to 30000.",
    2,
  );
}

function readPort(text: string): number {
  if (/^\d{1,5}$/.test(text) && Number(text) >= 1 && Number(text) <= 65_535) return Number(text);
  throw new Halt(`--port ${text} is not a port.`, "Give a number from 1 to 65535.", 2);
}

/** Checks only the syntax. `checkPort` finds out whether the address belongs to this machine. */
function readHost(text: string): string {
  const host = text.trim().replace(/^\[(.*)\]$/, "$1");
  const isName = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/i.test(host) && !/^[\d.]+$/.test(host);
  if (isIP(host) !== 0 || isName) return host;
  throw new Halt(
    `--host ${text} is not an address.`,
    "Give an address of this machine without port, for example 192.0.2.10, or 0.0.0.0 for all of them.",
    2,
  );
}

/** The controller is served at the root of a host, so any other part of the URL would be ignored. */
function readPublicUrl(text: string | undefined): string | null {
  if (text === undefined) return null;
  const url = URL.parse(text.trim());
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new Halt(
      `--public-url ${text} is not a web address.`,
      "Give it with https:// in front, for example https://bulkhead.example.org.",
      2,
    );
  if (url.href === `${url.origin}/`) return url.origin;
  throw new Halt(
    `--public-url holds more than a host name and a port, and Bulkhead needs a host name of its own.`,
    `Give ${url.origin}, and let the reverse proxy pass everything under it.`,
    2,
  );
}

function readLogLevel(text: string): string {
  if (["debug", "info", "warn", "error"].includes(text)) return text;
  throw new Halt(`--log-level ${text} is not known.`, "Give debug, info, warn or error.", 2);
}

function readData(text: string): string {
  if (text.trim() === "") throw new Halt("--data is empty.", "Give a directory, or leave the option out.", 2);
  const data = userPath(text);
  const socket = path.join(data, "controller.sock");
  const excess = Buffer.byteLength(socket) - socketPathMax;
  if (excess > 0)
    throw new Halt(
      `The path of the data directory ${data} is too long by ${excess} characters for the sockets in it.`,
      "Choose a shorter one with --data.",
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
    throw new Halt(
      "The database URL cannot be read.",
      "Give it as postgres://user:password@host:5432/name; special characters in the password as %XX.",
      2,
    );
  if (option !== undefined && /\/\/[^/]*:[^/]+@|[?&]password=/.test(text))
    say(
      "\nThe password in --database-url is visible to other users of this machine; BULKHEAD_DATABASE_URL is not.",
    );
  return text;
}
