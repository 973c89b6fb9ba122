/** Requests to the controller's sign-in. What goes wrong is thrown in words for people. */
import { signInProblem } from "@bulkhead/core/people";
import { mayChangeSession } from "./session-change.ts";

export class AuthProblem extends Error {
  readonly code: string;

  constructor(message: string, code = "") {
    super(message);
    this.code = code;
  }
}

/** With a body it is a POST. */
export async function authCall<T>(path: string, body?: object): Promise<T> {
  const post = body && {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(body),
  };
  const response = await mayChangeSession(fetch(`/api/auth/${path}`, post)).catch(() => {
    throw new AuthProblem("The controller did not answer. Check that it is running, then try again.");
  });
  const answer = (await response.json().catch(() => ({}))) as { code?: string; error?: string };
  if (response.ok) return answer as T;
  throw new AuthProblem(signInProblem(response.status, answer), answer.code ?? answer.error);
}
