/** `bulkhead server` runs an installed controller. Its subcommands administer the controller locally. */
import { Command, CommanderError, InvalidArgumentError, Option } from "commander";
import { StartupError } from "../base/startup-error.ts";
import { runController } from "../server/run.ts";
import { backupTo, restoreFrom, type Terminal } from "./backup-commands.ts";
import { fingerprint } from "./fingerprint.ts";
import { showPassphrase } from "./passphrase.ts";
import { fields, type Settings } from "./setting-fields.ts";
import { settingsFrom } from "./settings.ts";
import { setupLink } from "./setup-link.ts";
import { notifySystemd, switchToOwnerOf } from "./system.ts";

/** `command` is from `serverCommand`, and `words` are the arguments after `bulkhead server`. */
export async function serve(command: Command, words: readonly string[]): Promise<void> {
  try {
    await command.parseAsync([...words], { from: "user" });
  } catch (error) {
    if (error instanceof CommanderError) process.exit(error.exitCode === 0 ? 0 : 2);
    if (!(error instanceof StartupError)) throw error;
    process.stderr.write(`${error.message}\n`);
    process.exit(error.exitCode);
  }
}

export function serverCommand(terminal: Terminal): Command {
  const command = new Command("bulkhead server")
    .description("Run the controller on this machine: the console, the API and agent connections.")
    .option("--config <file>", "settings file (default /etc/bulkhead/server.yaml)")
    .exitOverride();
  for (const { option, help } of Object.values(fields)) command.option(option, help);
  command.option("--lifeline", "exit when standard input closes").action(() => run(command));
  command
    .command("setup-link")
    .description("show the link that creates the first administrator")
    .option("--wait <seconds>", "how long to wait for a controller that is starting", secondsOf, 0)
    .action(({ wait }: { wait: number }) => setupLink(settingsOf(command).data, wait * 1000));
  command
    .command("fingerprint")
    .description("show the built-in certificate authority's fingerprint, to verify it at the first sign-in")
    .action(() => fingerprint(settingsOf(command).data));
  addBackups(command, terminal);
  for (const one of [command, ...command.commands])
    one.exitOverride().showHelpAfterError("(See bulkhead server --help)");
  return command;
}

function secondsOf(text: string): number {
  if (/^\d{1,4}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("Enter a number of seconds.");
}

function addBackups(command: Command, terminal: Terminal): void {
  const verbs = [
    ["backup", "write the database and keys to a new file, encrypted with a passphrase", backupTo],
    ["restore", "restore a backup and make this machine the fleet's controller", restoreFrom],
  ] as const;
  for (const [name, description, handler] of verbs)
    command
      .command(name)
      .description(description)
      .argument("<file>")
      .option("--passphrase-file <file>", "read the passphrase from this file instead of prompting")
      .action((file: string, options: { passphraseFile?: string }) =>
        handler({ file, ...options, settings: settingsOf(command), terminal }),
      );
  command
    .command("passphrase")
    .description("show the passphrase of the backups that the nodes keep, and check your copy of it")
    .option("--passphrase-file <file>", "check the copy in this file instead")
    .action((options: { passphraseFile?: string }) =>
      showPassphrase({ ...options, dataDir: settingsOf(command).data, terminal }),
    );
}

function settingsOf(command: Command): Settings {
  const { config = null } = command.opts<{ config?: string }>();
  const typed = Object.entries(fields).flatMap(([name, { option }]) => {
    const value: unknown = command.getOptionValue(new Option(option).attributeName());
    return typeof value === "string" ? [[name, value]] : [];
  });
  return settingsFrom({
    file: config,
    options: Object.fromEntries(typed) as Record<string, string>,
    env: process.env,
  });
}

function tlsOf({ certificate, certificateKey }: Pick<Settings, "certificate" | "certificateKey">) {
  if (certificate === null || certificate === "own") return certificate;
  return { certificate, key: certificateKey ?? "" };
}

function run(command: Command): void {
  const { address, port, data, database, logLevel, trustedProxies, ...settings } = settingsOf(command);
  switchToOwnerOf(data);
  runController({
    dataDir: data,
    host: address,
    port,
    databaseUrl: database,
    publicUrl: settings.publicUrl,
    peerUrl: settings.peerUrl,
    tls: tlsOf(settings),
    trustedProxies,
    logLevel,
    hasLifeline: command.getOptionValue("lifeline") === true,
    onReady({ setupUrl }, log) {
      notifySystemd();
      if (setupUrl === null) return;
      // The link is a secret, and output that is not a terminal ends up in a log.
      if (process.stdout.isTTY) process.stdout.write(`First sign-in (works once): ${setupUrl}\n`);
      else log.info({}, "no administrator exists yet; run bulkhead server setup-link");
    },
  });
}

/** For `bulkhead schema`. The bundle of the command line leaves out the parser, to start quickly. */
export { fleetJsonSchema } from "@bulkhead/spec";
