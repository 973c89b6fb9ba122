import { Command } from "commander";
import { expect, it } from "vitest";
import { withCloseHints } from "./usage-hints.ts";

it.each([
  ["undrain", ""],
  ["drian", "(Did you mean drain?)\n"],
  ["ofline", "(Did you mean offline?)\n"],
])("the hint for %s", (word, hint) => {
  let output = "";
  const program = new Command()
    .exitOverride()
    .configureOutput({ outputError: (text) => (output += withCloseHints(text)) });
  for (const name of ["drain", "online", "offline"]) program.command(name);
  expect(() => program.parse([word], { from: "user" })).toThrow();
  expect(output).toBe(`error: unknown command '${word}'\n${hint}`);
});
