/** Terminal output: one line per step with its duration, and a clear message when a script cannot continue. */

/** A problem that the admin can fix. It is printed without a stack trace. */
export class UserError extends Error {
  readonly exitCode: number;

  constructor(problem: string, fix = "", exitCode = 1) {
    super(`${problem} ${fix}`.trim());
    this.exitCode = exitCode;
  }
}

const isTerminal = process.stderr.isTTY === true;

/** Runs one step and prints its title and duration. `note` adds a remark to that line. */
export async function step<T>(title: string, run: (note: (text: string) => void) => Promise<T>): Promise<T> {
  const begin = performance.now();
  let added = "";
  if (isTerminal) process.stderr.write(`\r\x1b[K  …  ${title}`);
  const line = (mark: string) => {
    const time = `${((performance.now() - begin) / 1000).toFixed(1)} s`.padStart(7);
    process.stderr.write(
      `${isTerminal ? "\r\x1b[K" : ""}  ${mark} ${time}  ${title}${added ? ` (${added})` : ""}\n`,
    );
  };
  try {
    const result = await run((text) => {
      added = text;
    });
    line("✓");
    return result;
  } catch (error) {
    line("✗");
    throw error;
  }
}

/** Prints a message between steps. */
export function print(text: string): void {
  process.stderr.write(`${text}\n`);
}

/** Prints a failure and returns the exit code for it. */
export function reportError(error: unknown): number {
  if (error instanceof UserError) {
    print(`\n${error.message}`);
    return error.exitCode;
  }
  print(`\n${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  return 1;
}
