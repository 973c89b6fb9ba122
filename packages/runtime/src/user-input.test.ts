import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { runCommand } from "./run-program.ts";
import { readLimited } from "./user-input.ts";

it("stops reading an endless file", () => {
  expect(() => readLimited("/dev/zero")).toThrow("Cannot read /dev/zero: it is larger than 1 MB.");
  expect(readLimited("/dev/null")).toBe("");
});

it("reads a secret as PowerShell saves it, and never replaces an invalid byte", () => {
  const directory = mkdtempSync(join(tmpdir(), "bulkhead-input-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "secret");
  writeFileSync(file, "\ufeffgrüße", "utf16le");
  expect(readLimited(file)).toBe("grüße");
  writeFileSync(file, "grüße", "latin1");
  expect(() => readLimited(file)).toThrow("Save it as UTF-8.");
});

it("runs a program in the fixed language, whatever the user's", async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("LANGUAGE", "fr").stubEnv("LC_ALL", "fr_FR.UTF-8");
  expect((await runCommand("printenv", ["LANGUAGE", "LC_ALL"])).stdout).toBe("C\nC\n");
});
