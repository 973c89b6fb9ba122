/** Maps errors to a message and an exit code: 1 for refused or failed, 2 for a usage error. */
import { errorText, escapeControls, type Refusal, refusalLine } from "@bulkhead/core/fleet";
import { TRPCClientError } from "@trpc/client";
import { connectionErrorText } from "./connection-errors.ts";

export class Failure extends Error {
  readonly exitCode: 1 | 2;
  readonly refusals: readonly Refusal[];
  /** False if no mistyped name can be the cause, or if the message already says what to type. */
  readonly wantsHint: boolean;

  constructor(message: string, options: Partial<Pick<Failure, "exitCode" | "refusals" | "wantsHint">> = {}) {
    super(message);
    this.exitCode = options.exitCode ?? 1;
    this.refusals = options.refusals ?? [];
    this.wantsHint = options.wantsHint ?? true;
  }
}

/** Converts any error to a Failure, extracting API refusals. `url` is the controller contacted, if any. */
export function toFailure(error: unknown, url: string | null): Failure {
  if (error instanceof Failure) return error;
  const connectionError = url !== null && error instanceof Error ? connectionErrorText(error, url) : null;
  if (connectionError !== null) return new Failure(connectionError, { wantsHint: false });
  if (error instanceof TRPCClientError) {
    const refusals = extractRefusals(error.data);
    // 400 and 422 mean that the input is invalid regardless of the fleet's state.
    const exitCode = [400, 422].includes(httpStatusOf(error)) ? 2 : 1;
    if (refusals.length > 0)
      return new Failure(refusals.map((each) => escapeControls(refusalMessage(each))).join("\n"), {
        refusals,
        exitCode,
      });
    const wantsHint = !("similar" in Object(error.data));
    return new Failure(escapedMessage(error), {
      exitCode,
      wantsHint,
    });
  }
  return new Failure(errorText(error));
}

/** The HTTP status of a failed API call. An error without a response counts as 503. */
export function httpStatusOf(error: unknown): number {
  return (error as { data?: { httpStatus?: number } }).data?.httpStatus ?? 503;
}

/** The code of a system error, such as ENOENT. */
export function errorCode(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : "error";
}

/** Mentions `--yes` when the API asks for confirmation. */
function refusalMessage(refusal: Refusal): string {
  return refusal.rule === "B-confirm" ? `${refusalLine(refusal)} (--yes)` : refusalLine(refusal);
}

/** Invalid input gets one line per field. */
function escapedMessage({ message, data }: { message: string; data?: unknown }): string {
  const { issues = [{ path: "", message }] } = Object(data) as {
    issues?: { path: string; message: string }[];
  };
  return issues
    .map((issue) => escapeControls(`${issue.path && `${issue.path}: `}${issue.message}`))
    .join("\n");
}

function extractRefusals(data: unknown): readonly Refusal[] {
  if (typeof data !== "object" || data === null || !("refusals" in data) || !Array.isArray(data.refusals))
    return [];
  return data.refusals as Refusal[];
}
