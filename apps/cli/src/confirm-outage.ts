/** Warns before a command that would leave a service without a node or lose something, and asks on a terminal. */
import { Failure, httpStatusOf } from "./failure.ts";
import { confirmYes, isInteractive } from "./prompt.ts";
import type { Session } from "./session.ts";
import { writeLine } from "./terminal.ts";

/** Resolves with whether the command is confirmed, and rejects if the admin declines. */
export async function confirmOutage(
  session: Session,
  yes: boolean,
  warningsOf: (confirm: boolean) => Promise<string[]>,
): Promise<boolean> {
  const canAsk = !yes && !session.json() && isInteractive();
  const warnings = await warningsOf(yes || canAsk).catch((error: unknown) => {
    if (isLeftToCommand(error)) return [];
    throw error;
  });
  for (const warning of warnings) writeLine(`Warning: ${warning}`, "stderr");
  if (warnings.length === 0 || !canAsk) return yes;
  if (await confirmYes('Continue? Type "yes":')) return true;
  throw new Failure("Nothing was changed.");
}

/** The command itself reports and audits a wrong name or a missing permission. */
function isLeftToCommand(error: unknown): boolean {
  return [403, 404].includes(httpStatusOf(error));
}
