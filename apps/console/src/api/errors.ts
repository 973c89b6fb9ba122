/** What went wrong, in words for people. The one place where errors of the API become text. */
import { errorText, type Refusal } from "@bulkhead/core/fleet";
import { isTRPCClientError } from "@trpc/client";

export interface Trouble {
  message: string;
  refusals: Refusal[];
  /** Nobody is signed in, or the session has ended. */
  signedOut: boolean;
  /** The controller did not answer at all. */
  unreachable: boolean;
}

interface ErrorData {
  code?: string;
  refusals?: Refusal[];
}

/** Any thrown thing as a `Trouble`. */
export function troubleOf(error: unknown): Trouble {
  if (!isTRPCClientError(error)) {
    return {
      message: errorText(error),
      refusals: [],
      signedOut: false,
      unreachable: false,
    };
  }
  const data = error.data as ErrorData | null | undefined;
  if (!data) {
    const message =
      "The controller does not answer. Hosts and pairs keep serving without it. Check that it is running, then check its log.";
    return { message, refusals: [], signedOut: false, unreachable: true };
  }
  return {
    message: plainMessage(error.message),
    refusals: data.refusals ?? [],
    signedOut: data.code === "UNAUTHORIZED",
    unreachable: false,
  };
}

export const isRefusedBy = (error: unknown, rule: string): boolean =>
  troubleOf(error).refusals.some((refusal) => refusal.rule === rule);

/** A refused input arrives as a JSON list of problems; only their sentences are for people. */
function plainMessage(message: string): string {
  if (!message.startsWith("[")) return message;
  try {
    const problems = JSON.parse(message) as { message?: string; path?: (string | number)[] }[];
    return problems
      .map((problem) => `${problem.path?.join(".") ?? "input"}: ${problem.message ?? "not accepted"}`)
      .join(" ");
  } catch {
    return message;
  }
}
