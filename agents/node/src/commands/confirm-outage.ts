/** Warns before a local command that would leave a service without a node. It then needs a confirmation, or --yes. */

import { createInterface } from "node:readline";
import type { CommandResult } from "@bulkhead/protocol";
import { requestLocalServer } from "@bulkhead/runtime";
import { limitedStdin } from "@bulkhead/runtime/user-input";
import type { LocalRequest } from "../base/local-protocol.ts";
import { write, writeLine } from "../base/terminal.ts";

export const yesOption = ["--yes", "confirm that a service may be left without a node"] as const;

/** Resolves with false if nobody confirms. If the agent does not respond, the command itself reports that. */
export async function confirmOutage(
  socket: string,
  query: LocalRequest,
  { yes, json }: { yes?: boolean; json?: boolean },
): Promise<boolean> {
  const response = await requestLocalServer(socket, query, { timeoutMs: 10_000 }).catch(() => null);
  const warnings = (response as CommandResult | null)?.data;
  if (!Array.isArray(warnings) || warnings.length === 0) return true;
  for (const warning of warnings) writeLine(`Warning: ${String(warning)}`, "stderr");
  if (yes) return true;
  if (json || !process.stdin.isTTY || !process.stderr.isTTY) {
    writeLine("To continue without being asked, add --yes.", "stderr");
    return false;
  }
  write('Continue? Type "yes": ', "stderr");
  const lines = createInterface({ input: limitedStdin() });
  const answer = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return String(answer.value).trim().toLowerCase() === "yes";
}
