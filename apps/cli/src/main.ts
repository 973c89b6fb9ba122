/** Entry point of the `bulkhead` CLI. Exit codes: 0 success, 1 refused or failed, 2 usage error. */

import { type Command, CommanderError } from "commander";
import { loadServer } from "./commands/server.ts";
import { toFailure } from "./failure.ts";
import { loadNames, namesIfAvailable, resolveArguments } from "./fleet-names.ts";
import { buildProgram, globalOptions } from "./program.ts";
import { Session } from "./session.ts";
import { nameHint } from "./suggestions.ts";
import { writeLine } from "./terminal.ts";

// Exit as if killed by SIGPIPE when the reader closes the pipe, as in "| head".
process.stdout.on("error", () => process.exit(141));

const session = new Session();
const program = buildProgram(session, process.argv[2]);
let running: Command | undefined;
program.hook("preAction", async (_program, action) => {
  running = action;
  await resolveArguments(action, () => loadNames(session));
});
try {
  if (process.argv[2] === "__complete") await printCompletions(process.argv[3] ?? "");
  else await program.parseAsync(process.argv);
} catch (error) {
  process.exitCode = await reportError(error);
}

async function printCompletions(line: string): Promise<void> {
  const { complete } = await import("./completion/complete.ts");
  const loadFleet = (command: Command) => {
    session.configure(globalOptions(command));
    return namesIfAvailable(session);
  };
  for (const candidate of await complete(program, line, { loadFleet, loadServer })) writeLine(candidate);
}

async function reportError(error: unknown): Promise<number> {
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
  const failure = toFailure(error, session.contactedUrl());
  if (session.json()) {
    writeLine(JSON.stringify({ error: failure.message, refusals: failure.refusals }, null, 2));
    return failure.exitCode;
  }
  writeLine(failure.message, "stderr");
  if (running && failure.wantsHint && session.contactedUrl() !== null) {
    const hint = await nameHint(running, () => namesIfAvailable(session));
    if (hint !== null) writeLine(hint, "stderr");
  }
  return failure.exitCode;
}
