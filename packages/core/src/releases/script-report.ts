/** A node's answer about one call of the release script, and how a failure is reported. */
import { type Message, paragraph, verbatim } from "../fleet/index.ts";
import type { UpdateReport } from "../patching/progress.ts";
import { sayRelease } from "./messages.ts";

export interface ScriptReport extends Pick<UpdateReport, "state" | "failure"> {
  /** Masked, and without control characters other than line breaks and tabs. */
  output: string;
}

const quoted = { lines: 5, length: 200 };

/** The exit code and the last lines, so that a CI job's log has the cause. */
export function scriptFailure({ failure, output }: ScriptReport): Message {
  const lines = output
    .split("\n")
    .map((line) => Array.from(line.trim()).slice(0, quoted.length).join(""))
    .filter((line) => line !== "")
    .slice(-quoted.lines);
  return paragraph(verbatim(failure), lines.length > 0 && sayRelease("last-lines", lines));
}
