/** Runs a program whose failure must not be mistaken for an empty result. */
import type { RunCommand } from "@bulkhead/runtime";

export async function outputOf(run: RunCommand, file: string, args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(file, args);
  if (code !== 0) throw failureOf(file, stderr);
  return stdout;
}

export function failureOf(file: string, stderr: string): Error {
  return new Error(
    `${file} failed: ${stderr.trim().split("\n")[0] || "it is not installed, or it timed out."}`,
  );
}
