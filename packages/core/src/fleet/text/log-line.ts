/** A line of a node's or the controller's log, and its form in terminals and files. */

/** Another program's text, with its secrets masked, and control characters other than newlines and tabs escaped. */
export type OutsideText = string & { readonly brand: "OutsideText" };

export interface LogLine {
  /** Epoch milliseconds, by the clock of the machine that logged it. */
  at: number;
  level: "error" | "warning" | "info" | "debug";
  /** The program that logged it. */
  source: string;
  /** Secrets are masked, and control characters other than newlines and tabs are escaped. */
  message: OutsideText;
}

/** Indents further lines of a message, so that they cannot pass for entries of their own. */
export function logLineText({ level, source, message }: LogLine, time: string): string {
  return `${time} ${source}: ${level === "info" ? "" : `[${level}] `}${message.replaceAll("\n", "\n    ")}`;
}
