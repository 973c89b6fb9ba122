/** The controller's command line in a checkout. Prefer BULKHEAD_DATABASE_URL for a URL that contains a password. */
import { resolve } from "node:path";
import { Command, InvalidArgumentError } from "commander";
import { fields, InvalidSetting } from "./setting-fields.ts";

export interface CommandLine {
  data: string;
  port: number;
  host: string;
  databaseUrl: string | null;
  publicUrl: string | null;
  trustedProxies: string[];
  lifeline: boolean;
  logLevel: string;
}

/** Takes `process.argv`, and exits with a message if it is invalid. */
export function readCommandLine(argv: readonly string[], env: NodeJS.ProcessEnv): CommandLine {
  const command = new Command("controller")
    .description("Bulkhead's fleet controller: API, console, agent links.")
    .requiredOption("--data <dir>", "directory for data, secrets and sockets")
    .option("--port <n>", "TCP port; 0 for any free port", portOption, 7700)
    .option("--host <address>", "address to listen on", "127.0.0.1")
    .option("--database-url <url>", "PostgreSQL to use instead of the embedded one; or BULKHEAD_DATABASE_URL")
    .option("--public-url <url>", "URL at which browsers and nodes reach this controller", urlOption)
    .option(fields.trustedProxies.option, fields.trustedProxies.help, proxiesOption, [])
    .option("--lifeline", "exit when standard input closes", false)
    .option("--log-level <level>", "debug, info, warn or error", "info")
    .parse([...argv]);
  const options = command.opts<{
    data: string;
    port: number;
    host: string;
    databaseUrl?: string;
    publicUrl?: string;
    trustedProxies: string[];
    lifeline: boolean;
    logLevel: string;
  }>();
  return {
    ...options,
    data: resolve(options.data),
    databaseUrl: options.databaseUrl ?? env["BULKHEAD_DATABASE_URL"] ?? null,
    publicUrl: options.publicUrl ?? null,
  };
}

function portOption(text: string): number {
  const port = Number(text);
  if (!/^\d{1,5}$/.test(text) || port > 65_535)
    throw new InvalidArgumentError("Use a number from 0 to 65535.");
  return port;
}

function proxiesOption(text: string): string[] {
  try {
    return fields.trustedProxies.read(text, process.cwd());
  } catch (error) {
    throw error instanceof InvalidSetting ? new InvalidArgumentError(error.fix) : error;
  }
}

function urlOption(text: string): string {
  const url = URL.parse(text);
  if (!url || !/^https?:$/.test(url.protocol))
    throw new InvalidArgumentError("Use an http:// or https:// URL.");
  return url.origin;
}
