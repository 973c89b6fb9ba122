/** Runs the command line in a test, and logs what it prints. */
import { expect } from "vitest";
import { bulkhead } from "./system.ts";

/** Returns everything that the command printed. */
export async function cli(exitCode: number, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await bulkhead(...args);
  console.log(`$ bulkhead ${args.join(" ")}\n${stdout}${stderr}`);
  expect(code, stdout + stderr).toBe(exitCode);
  return stdout + stderr;
}
