/**
 * The result of a check, and the one scale of severity. Checks of a pair and of a database return findings, which become problems,
 * refusals, risks and rows of a validation. The doctor's report and a database's answers have published words of their own, and
 * `riskSeverityOf` and `publishFinding` translate to them.
 */
import type { Message } from "../fleet/text/message.ts";
import type { WrittenFix } from "./fix.ts";

/**
 * `unknown`: the check could not run, so it may hide an error. `note`: a state that an admin asked for, or that passes without help.
 */
export type Severity = "error" | "unknown" | "warn" | "note";

export interface FindingText extends WrittenFix {
  message: string;
}

/** A finding whose severity follows from its place, such as the reason for a refusal. */
export type FindingMessage = Message<FindingText>;

export interface Finding extends FindingText {
  severity: Extract<Severity, "error" | "warn">;
}

export const error = (message: string, fix: string): Finding => ({ severity: "error", message, fix });
export const warning = (message: string, fix: string): Finding => ({ severity: "warn", message, fix });

/** A finding about a database, as the link and the API have it. */
export interface PublishedFinding {
  isError: boolean;
  message: string;
  fix: string;
}

export function publishFinding({ severity, message, fix }: Finding): PublishedFinding {
  return { isError: severity === "error", message, fix };
}

export function readFinding({ isError, message, fix }: PublishedFinding): Finding {
  return (isError ? error : warning)(message, fix);
}
