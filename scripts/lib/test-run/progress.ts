/** A test runner's output goes to a log. Only the lines that its reporter marks are also shown. */
import { stripVTControlCharacters } from "node:util";

const mark = "progress> ";
/** The log has the rest. */
const errorLinesMax = 30;

export function showProgress(text: string): void {
  process.stdout.write(`\n${text.replaceAll(/^/gm, mark)}\n`);
}

export function showResult(name: string, durationMs: number): void {
  showProgress(`    ✓ ${name} (${Math.round(durationMs / 1000)} s)`);
}

export function showFailure(name: string, error: string): void {
  const lines = stripVTControlCharacters(error).trim().split("\n").slice(0, errorLinesMax);
  showProgress([`    ✗ ${name}`, ...lines.map((line) => `        ${line.slice(0, 400)}`)].join("\n"));
}

/** Null for a line that belongs only in the log. */
export function progressIn(line: string): string | null {
  return line.startsWith(mark) ? line.slice(mark.length) : null;
}
