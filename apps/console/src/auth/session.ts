/** Passwords, and signing out. The session is a cookie that scripts cannot read; better-auth keeps it. */

/** What a new password must be like; null = it is good. */
export function passwordProblem(password: string): string | null {
  if (password.length >= passwordLengthMin) return null;
  return `Use at least ${passwordLengthMin} characters. A short sentence is easy to remember.`;
}

export const passwordLengthMin = 12;

/** Ends the session and leaves for the sign-in page. */
export async function signOut(): Promise<void> {
  await (await import("../proof/auth-call.ts")).authCall("sign-out", {});
  location.assign("/sign-in");
}
