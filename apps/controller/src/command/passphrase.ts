/** `bulkhead server passphrase` shows the passphrase of the backups on the nodes, and checks the admin's copy of it. */
import { markAsSaved, readPassphrase } from "../base/backup/passphrase.ts";
import { StartupError } from "../base/startup-error.ts";
import { passphraseOf, type Terminal } from "./backup-commands.ts";
import { switchToOwnerOf } from "./system.ts";

interface PassphraseArguments {
  dataDir: string;
  passphraseFile?: string;
  terminal: Terminal;
}

export async function showPassphrase({ dataDir, ...given }: PassphraseArguments): Promise<void> {
  // Only root may be able to read the admin's file.
  const fromFile = given.passphraseFile === undefined ? null : await passphraseOf(given, false);
  switchToOwnerOf(dataDir);
  const { text } = await readPassphrase(dataDir).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "EACCES") throw error;
    throw new StartupError("The controller's files belong to another user. Run the command as root.");
  });
  if (fromFile === null) {
    process.stdout.write(`${text}\n`);
    if (!given.terminal.isInteractive() || !process.stdout.isTTY) return;
  }
  if ((fromFile ?? (await askForCopy(given.terminal))) !== text)
    throw new StartupError("That is not the passphrase. Save it, and run this command again.");
  await markAsSaved(dataDir, text);
  process.stdout.write("Your copy is correct. You need it to rebuild the controller.\n");
}

async function askForCopy(terminal: Terminal): Promise<string> {
  process.stdout.write("Save this passphrase outside the fleet, for example in your password manager.\n");
  const [answer = ""] = await terminal.prompt({ question: "Paste it from there:", isSecret: true });
  return answer.trim();
}
