/** Who must have a second factor, and when it is asked for again. */
import type { Refusal } from "../fleet/refusals/refusal.ts";
import type { RoleId } from "./roles.ts";

/** Of whom a second factor is required. */
export const factorRules = ["nobody", "admins", "everybody"] as const;
export type FactorRule = (typeof factorRules)[number];

/** Long enough for the acts that belong together, too short for a desk that was left. */
const proofLastsMs = 5 * 60_000;

/** `factor`: nothing is allowed until the person has set one up. `proof`: grave acts wait until it is shown again. */
export type Owed = "factor" | "proof";

export const isFactorRequired = (rule: FactorRule, role: RoleId): boolean =>
  rule === "everybody" || (rule === "admins" && role === "admin");

export const isProofOld = (provedAt: number | null, now: number): boolean =>
  provedAt === null || now - provedAt > proofLastsMs;

export const owedRefusals: Record<Owed, Refusal> = {
  factor: {
    rule: "B-second-factor",
    severity: "error",
    objects: [],
    message: "Your account has no second factor",
    reason: "An admin has required one for your role.",
    cure: "Open the console, and add a passkey or an authenticator app.",
  },
  proof: {
    rule: "B-ask-again",
    severity: "error",
    objects: [],
    message: "Confirm that it is you",
    reason:
      "This ends a service or changes who has access, and you have not confirmed in the last five minutes.",
    cure: "Try again in the console or at a terminal, and answer the question. A script uses an API token.",
  },
};

/** How the command line names itself when it signs in through a browser. */
export const commandLineClient = "bulkhead-cli";

const startOver = "This sign-in has ended. Sign in again.";

/** By the codes of better-auth. */
const problems: Record<string, string> = {
  INVALID_EMAIL: "Wrong e-mail address or password.",
  INVALID_EMAIL_OR_PASSWORD: "Wrong e-mail address or password.",
  INVALID_PASSWORD: "Wrong password.",
  INVALID_CODE:
    "Wrong code. If the next one fails too, check the clocks of your device and of the controller.",
  INVALID_BACKUP_CODE: "This recovery code is wrong or was used already. A code from the app has six digits.",
  INVALID_TWO_FACTOR_COOKIE: startOver,
  TOO_MANY_ATTEMPTS_REQUEST_NEW_CODE: startOver,
  ACCOUNT_TEMPORARILY_LOCKED: "Too many wrong codes. Wait 15 minutes, or use a passkey.",
  PASSKEY_NOT_FOUND: "This controller does not know this passkey. Use another one, or your password.",
  SESSION_NOT_FRESH: "Your session is older than a day. Sign out and in, then try again.",
};

/** Why a step of the sign-in was refused, for console and command line. */
export function signInProblem(
  status: number,
  { code = "", message }: { code?: string; message?: string },
): string {
  const other = status === 429 ? "Too many attempts. Wait a minute, then try again." : message;
  return problems[code] ?? other ?? `The controller has refused this (HTTP ${status}).`;
}

/** One field takes both kinds of code. Apps show theirs with a space. */
export function codeStep(typed: string): { path: string; body: { code: string } } {
  const code = typed.replace(/\s/g, "");
  return {
    path: `two-factor/${/^\d{6}$/.test(code) ? "verify-totp" : "verify-backup-code"}`,
    body: { code },
  };
}
