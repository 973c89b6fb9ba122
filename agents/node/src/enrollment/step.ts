/** One step of a role's preparation. */
import type { RunCommand } from "@bulkhead/runtime";

export interface PreparationStep {
  /** Shown before the admin agrees. */
  text: string;
  /** Makes the change and verifies it. Resolves with one line about the result, and rejects with the cause. It is safe to repeat. */
  run(): Promise<string>;
}

export interface MachineTools {
  root: string;
  run: RunCommand;
}

/** Resolves with the program's output, and rejects with its error. */
export async function succeed(run: RunCommand, [file = "", ...args]: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(file, args);
  if (code === 0) return stdout;
  throw new Error(stderr.trim() || stdout.trim() || `${file} is missing, or did not finish.`);
}
