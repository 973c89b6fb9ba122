/** Password rules and sign-out. better-auth keeps the session in an HttpOnly cookie. */
import { draftKeys } from "../stored-drafts.ts";

/** Returns an error message, or null if the password is acceptable. */
export function passwordError(password: string): string | null {
  if (password.length >= minPasswordLength) return null;
  return `Use at least ${minPasswordLength} characters. A short sentence is easy to remember.`;
}

export const minPasswordLength = 12;

/** Signs out and redirects to the sign-in page. A draft has the whole fleet file, so none may stay for the browser's next user. */
export async function signOut(): Promise<void> {
  if (
    draftKeys().length > 0 &&
    !confirm("Signing out discards the unapplied drafts of the fleet file in this browser. Sign out?")
  )
    return;
  for (const key of draftKeys()) localStorage.removeItem(key);
  await (await import("../auth-flow/auth-call.ts")).authCall("sign-out", {});
  location.assign("/sign-in");
}
