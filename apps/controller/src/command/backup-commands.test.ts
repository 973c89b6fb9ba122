import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { passphraseOf } from "./backup-commands.ts";

it.each([
  ["random bytes", [0x61, 0xff, 0x00, 0x62, 0x0a], "a\ufffd\0b"],
  ["UTF-16", [0xff, 0xfe, 0x61, 0x00], "\ufffd\ufffda\0"],
  ["a byte order mark and CRLF", [0xef, 0xbb, 0xbf, 0x61, 0x0d, 0x0a], "a"],
])("reads a passphrase file with %s as every release has", async (_, bytes, passphrase) => {
  const directory = mkdtempSync(join(tmpdir(), "bulkhead-passphrase-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const passphraseFile = join(directory, "passphrase");
  writeFileSync(passphraseFile, Buffer.from(bytes));
  const terminal = { isInteractive: () => false, prompt: async () => [] };
  expect(await passphraseOf({ passphraseFile, terminal }, false)).toBe(passphrase);
});
