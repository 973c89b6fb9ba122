/** The settings of `bulkhead server`, each with its key in the file, its command-line option and its parser. */
import { isIP } from "node:net";
import { resolve } from "node:path";
import { InvalidDatabaseUrl, readDatabaseUrl } from "@bulkhead/db";

/** An invalid value. `problem` completes a sentence such as "port abc ...". A secret value is never echoed. */
export class InvalidSetting extends Error {
  readonly fix: string;
  readonly isSecret: boolean;

  constructor(problem: string, fix: string, isSecret = false) {
    super(problem);
    this.fix = fix;
    this.isSecret = isSecret;
  }
}

export interface Settings {
  address: string;
  port: number;
  /** Null uses the address from each request. */
  publicUrl: string | null;
  /** Defaults to `publicUrl`. */
  peerUrl: string | null;
  data: string;
  /** Null uses the embedded PostgreSQL. */
  database: string | null;
  /** `own` or a file path. Null leaves the choice to `withDefaultTls`. */
  certificate: string | null;
  certificateKey: string | null;
  trustedProxies: string[];
  logLevel: string;
}

interface Field<T> {
  option: string;
  help: string;
  /** Throws `InvalidSetting`. Paths are relative to `base`. */
  read(text: string, base: string): T;
}

export const fields: { [K in keyof Settings]: Field<Settings[K]> } = {
  address: {
    option: "--host <address>",
    help: "address to listen on; 0.0.0.0 or :: for all addresses (default 127.0.0.1)",
    read: readAddress,
  },
  port: { option: "--port <n>", help: "TCP port (default 7700)", read: readPort },
  publicUrl: {
    option: "--public-url <url>",
    help: "URL at which browsers and nodes reach this controller",
    read: readPublicUrl,
  },
  peerUrl: {
    option: "--peer-url <url>",
    help: "URL at which other controllers reach this one (default: the public URL)",
    read: readPublicUrl,
  },
  data: {
    option: "--data <dir>",
    help: "directory for data and keys",
    read: (text, base) => {
      if (text === "") throw new InvalidSetting("is empty", "Specify a directory, or omit the setting.");
      return resolve(base, text);
    },
  },
  database: {
    option: "--database-url <url>",
    help: "external PostgreSQL database; if the URL has a password, prefer the settings file or BULKHEAD_DATABASE_URL",
    read: readDatabase,
  },
  certificate: {
    option: "--certificate <file>",
    help: "certificate file for HTTPS, or own to use the built-in certificate authority",
    read: (text, base) => (text === "own" ? text : readFile(text, base)),
  },
  certificateKey: {
    option: "--certificate-key <file>",
    help: "the certificate's private key",
    read: readFile,
  },
  trustedProxies: {
    option: "--trusted-proxies <list>",
    help: "reverse proxies trusted to forward the client's address, for example 127.0.0.1,10.0.0.0/8",
    read: (text) =>
      text
        .split(/[\s,]+/)
        .filter(Boolean)
        .map(readProxy),
  },
  logLevel: {
    option: "--log-level <level>",
    help: "debug, info, warn or error (default info)",
    read(text) {
      if (["debug", "info", "warn", "error"].includes(text)) return text;
      throw new InvalidSetting("is not a log level", "Use debug, info, warn or error.");
    },
  },
};

function readFile(text: string, base: string): string {
  if (text === "") throw new InvalidSetting("is empty", "Specify a PEM file.");
  return resolve(base, text);
}

function readProxy(text: string): string {
  const [address = "", bits] = text.split("/");
  const bitsMax = isIP(address) === 4 ? 32 : 128;
  if (isIP(address) !== 0 && (bits === undefined || (/^\d{1,3}$/.test(bits) && Number(bits) <= bitsMax)))
    return text;
  throw new InvalidSetting(
    "contains an invalid address",
    "Use addresses or networks, for example 127.0.0.1 or 10.0.0.0/8.",
  );
}

function readAddress(text: string): string {
  const address = text.replace(/^\[(.*)\]$/, "$1");
  const isName = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/i.test(address) && !/^[\d.]+$/.test(address);
  if (isIP(address) !== 0 || isName) return address;
  throw new InvalidSetting(
    "is not an address",
    "Use one of this machine's addresses without a port, for example 192.0.2.10, or 0.0.0.0 for all addresses.",
  );
}

function readPort(text: string): number {
  if (/^\d{1,5}$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new InvalidSetting("is not a port", "Use a number from 1 to 65535.");
}

/** The controller is served at the root of a host, so any other URL component would be lost. */
function readPublicUrl(text: string): string {
  const url = URL.parse(text);
  if (!url || !/^https?:$/.test(url.protocol))
    throw new InvalidSetting(
      "is not a URL",
      "Start it with https://, for example https://bulkhead.example.org.",
    );
  if (url.href === `${url.origin}/`) return url.origin;
  throw new InvalidSetting(
    "must contain only a host name and a port",
    `Use ${url.origin}: Bulkhead needs its own host name.`,
    true,
  );
}

function readDatabase(text: string): string {
  try {
    readDatabaseUrl(text);
    return text;
  } catch (error) {
    if (!(error instanceof InvalidDatabaseUrl)) throw error;
    throw new InvalidSetting(
      "is invalid",
      `Reason: ${error.message}. Use the form postgresql://user:password@host:5432/name, and encode special characters in the password as %XX.`,
      true,
    );
  }
}
