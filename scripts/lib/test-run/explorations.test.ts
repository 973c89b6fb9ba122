import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { digestOfInputs } from "./explorations.ts";

it("changes the digest with the code that a test imports, and with nothing else", async () => {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), "bulkhead-inputs-"));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  const write = (name: string, text: string) => fs.writeFileSync(path.join(directory, name), text);
  write("test.ts", 'import { limit } from "./index.ts"; console.log(limit);');
  write("index.ts", 'export * from "./rules.ts";');
  const digestWith = (rules: string) => {
    write("rules.ts", rules);
    return digestOfInputs(path.join(directory, "test.ts"));
  };
  const first = await digestWith("export const limit = 1;");
  expect(await digestWith("/** Why. */ export const limit: number = 1; export const unused = 2;")).toBe(
    first,
  );
  expect(await digestWith("export const limit = 2;")).not.toBe(first);
});
