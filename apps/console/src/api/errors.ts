/** The single place where API errors are converted to user-facing messages. */
import { errorText, type Refusal, sentence } from "@bulkhead/core/fleet";
import { isTRPCClientError } from "@trpc/client";

export interface ApiError {
  message: string;
  refusals: Refusal[];
  /** The user is not signed in, or the session has expired. */
  signedOut: boolean;
  /** The controller did not respond at all. */
  unreachable: boolean;
}

interface Issue {
  path: string;
  message: string;
}

interface ErrorData {
  issues?: Issue[];
  code?: string;
  refusals?: Refusal[];
}

/** Normalizes any thrown value. */
export function toApiError(error: unknown): ApiError {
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
      "The controller is not responding. Hosts and pairs keep serving without it. Check that it is running, then check its log.";
    return { message, refusals: [], signedOut: false, unreachable: true };
  }
  return {
    message: data.issues?.map(issueText).join(" ") ?? error.message,
    refusals: data.refusals ?? [],
    signedOut: data.code === "UNAUTHORIZED",
    unreachable: false,
  };
}

export const isRefusedBy = (error: unknown, rule: string): boolean =>
  toApiError(error).refusals.some((refusal) => refusal.rule === rule);

/** Names the field as a form would: `groups.0.clientId` becomes "Client id", and `drainTimeoutS` "Drain timeout". */
function issueText({ path, message }: Issue): string {
  const name = path.split(".").findLast((key) => !/^\d+$/.test(key)) ?? "";
  const words = name.replace(/(At|Ms|S)$/, "").replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  return words === "" ? message : sentence(`${words}: ${message}`);
}
