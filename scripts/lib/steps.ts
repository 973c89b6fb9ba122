/** Terminal output: one line per step with its duration, and a clear message when a script cannot continue. */

/** A problem that the admin can fix. It is printed without a stack trace. */
export class UserError extends Error {
  readonly exitCode: number;

  constructor(problem: string, fix = "", exitCode = 1) {
    super(`${problem} ${fix}`.trim());
    this.exitCode = exitCode;
  }
}

/** The work was stopped by a signal, or because other work failed. */
export class Canceled extends Error {}

/** The steps in progress. A terminal shows them on its last line. */
const running = new Set<{ title: string }>();

/** Runs one step and prints its title and duration. Steps may overlap. */
export async function step<T>(title: string, run: () => Promise<T>): Promise<T> {
  const begin = performance.now();
  const entry = { title };
  running.add(entry);
  write("");
  const finish = (mark: string, remark = "") => {
    running.delete(entry);
    printStep(mark, performance.now() - begin, `${title}${remark}`);
  };
  try {
    const result = await run();
    finish("✓");
    return result;
  } catch (error) {
    if (error instanceof Canceled) finish("-", " (canceled)");
    else finish("✗");
    throw error;
  }
}

export function printStep(mark: string, durationMs: number, title: string): void {
  print(`  ${mark} ${`${(durationMs / 1000).toFixed(1)} s`.padStart(7)}  ${title}`);
}

/** Prints a message above the steps in progress. */
export function print(text: string): void {
  write(`${text}\n`);
}

let shownStatus = "";

function write(lines: string): void {
  const { isTTY, columns } = process.stderr;
  const erase = shownStatus === "" ? "" : "\r\x1b[K";
  const titles = [...running].map(({ title }) => title).join(", ");
  // A line that wraps cannot be erased.
  shownStatus = isTTY && titles !== "" ? `  …  ${titles}`.slice(0, (columns || 80) - 1) : "";
  process.stderr.write(`${erase}${lines}${shownStatus}`);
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
