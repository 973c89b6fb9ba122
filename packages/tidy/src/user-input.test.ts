/** A command reads a user's file or standard input only through a reader that stops at a limit. */
import { expect, it } from "vitest";
import { isTest, sourceFiles } from "./source.ts";

const commandLines =
  /^(apps\/cli\/src|apps\/controller\/src\/command|agents\/node\/src\/(main\.ts|commands|enrollment))/;
const unlimited = /\b(readFileSync|createReadStream)\(|await readFile\(|process\.stdin\b(?!\.isTTY)/;

const exceptions: Record<string, string> = {
  "apps/cli/src/fleet-file.ts": "It stops at the limit of a fleet file or an import.",
  "apps/cli/src/commands/import/keepalived-files.ts": "It checks the size first.",
  "apps/cli/src/commands/audit-checks.ts": "A log has any length. It is streamed, and each row has a limit.",
  "apps/cli/src/checkpoint-files.ts": "The same.",
  "apps/cli/src/connect.ts": "The controller's own file.",
  "apps/cli/src/login.ts": "The command's own file.",
  "apps/cli/src/running-controllers.ts": "/proc",
  "agents/node/src/enrollment/logged-script.ts": "The agent's own log.",
  "agents/node/src/enrollment/proxy-settings.ts": "The agent's own file.",
};

it("no command reads input without a limit", () => {
  const readers = sourceFiles()
    .filter(({ name, text }) => commandLines.test(name) && !isTest(name) && unlimited.test(text))
    .map(({ name }) => name);
  expect(readers.sort(), "Use readLimited or limitedStdin.").toEqual(Object.keys(exceptions).sort());
});
