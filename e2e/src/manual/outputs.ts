/** Runs the commands of the manual's output blocks. With BULKHEAD_RENEW_MANUAL=1, their output replaces what the pages show. */
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { release } from "node:os";
import { join } from "node:path";
import { type OutputBlock, outputBlocksOf, withOutput } from "@bulkhead/testkit/output-blocks";
import { expect } from "vitest";
import { checkout } from "../machines/manual.ts";
import type { Screen } from "./terminal.ts";

export const isRenewing = process.env["BULKHEAD_RENEW_MANUAL"] === "1";

const read = (page: string): string => readFileSync(join(checkout, page), "utf8");

/** The pages that have a block for this state. */
export const pagesWith = (state: string): string[] =>
  globSync(["README.md", "docs/**/*.md"], { cwd: checkout })
    .filter((page) => page !== "docs/contributing.md")
    .filter((page) => outputBlocksOf(read(page)).some((block) => block.state === state))
    .sort();

/** Removes a run's secrets, and the name of this machine's kernel build. */
const withoutSecrets = (screen: string): string =>
  screen
    .replaceAll(release(), release().replace(/-.*/, ""))
    .replaceAll(/\bbh1\.[\w.-]+/g, "bh1.…")
    .replaceAll(/(postgresql:\/\/\w+:)[^@\s]+@/g, "$1PASSWORD@")
    .replaceAll(/([#?&]token=)[\w.-]+/g, "$1…")
    .replaceAll(/(sha256\/\/)[\w+/=]+/g, "$1…")
    .replaceAll(/^ +[\da-f]{64}$/gm, "  KEY");

/** Runs the blocks of a state in the order of the pages, and checks their exit codes. */
export async function showOutputs(
  state: string,
  run: (block: OutputBlock) => Promise<Screen>,
  pages: readonly string[] = pagesWith(state),
): Promise<void> {
  for (const page of pages)
    for (const [at, block] of outputBlocksOf(read(page)).entries()) {
      if (block.state !== state) continue;
      const { code, screen } = await run(block);
      console.log(`${page}\n$ ${block.command}\n${screen}`);
      expect.soft(code, `The exit code of "${block.command}" in ${page}`).toBe(block.exitCode);
      if (isRenewing) writeFileSync(join(checkout, page), withOutput(read(page), at, withoutSecrets(screen)));
    }
}
