/** A named secret reaches the program of a Generic Application as text, whatever characters it has. */
import { execFileSync } from "node:child_process";
import { resolveSecrets, secretReference } from "@bulkhead/core/secrets";
import { expect, it } from "vitest";

const value = String.raw`a b'c"d $HOME $(echo e) ${"`echo f`"} \g; * ~ # é`;

it.each([
  ["@", ""],
  ["'@'", ""],
  ['"@"', ""],
  [`"it's "@`, "it's "],
  [`'"'"@"`, '"'],
  [String.raw`\''x @'`, "'x "],
])("in printf %%s %s", (word, prefix) => {
  const written = { command: `printf %s ${word.replace("@", () => secretReference("a@1"))}` };
  const { command } = resolveSecrets(written, { "a@1": value });
  expect(execFileSync("/bin/sh", ["-c", `exec ${command}`], { encoding: "utf8" })).toBe(prefix + value);
});
