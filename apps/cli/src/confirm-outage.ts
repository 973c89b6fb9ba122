/** Warns before a command that would leave a service without a node or lose something. It then needs a confirmation, or --yes. */
import { Failure, httpStatusOf } from "./failure.ts";
import { confirmYes, isInteractive } from "./prompt.ts";
import type { Session } from "./session.ts";
import { writeLine } from "./terminal.ts";

/** Resolves with whether the command is confirmed, and rejects if it has a warning that nobody confirms. */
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
  if (warnings.length === 0 || yes) return yes;
  if (!canAsk) throw needsYes();
  if (await confirmYes('Continue? Type "yes":')) return true;
  throw new Failure("Nothing was changed.");
}

/** The refusal of a command that needs a confirmation, but cannot ask for it. */
export function needsYes(): Failure {
  return new Failure("Nothing was changed. To continue without being asked, add --yes.", {
    wantsHint: false,
  });
}

/** The command itself reports and audits a wrong name or a missing permission. */
function isLeftToCommand(error: unknown): boolean {
  return [403, 404].includes(httpStatusOf(error));
}
