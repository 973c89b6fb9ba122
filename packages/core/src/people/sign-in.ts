/** Decides who needs a second factor, and when a person must authenticate again. */

import { getOwn } from "../fleet/records.ts";
import { createRefusal } from "../fleet/refusals/create.ts";
import type { Refusal } from "../fleet/refusals/refusal.ts";
import type { RoleId } from "./roles.ts";

/** The settings for who must have a second factor. */
export const factorRules = ["nobody", "admins", "everybody"] as const;
export type FactorRule = (typeof factorRules)[number];

/** Long enough for a series of related actions, but too short to exploit an unattended session. */
const reauthWindowMs = 5 * 60_000;

/** `factor`: nothing is allowed until the person sets up a second factor. `proof`: sensitive actions require authenticating again. */
export type PendingAuthStep = "factor" | "proof";

export const isFactorRequired = (rule: FactorRule, role: RoleId): boolean =>
  rule === "everybody" || (rule === "admins" && role === "admin");

export const needsReauth = (provedAt: number | null, now: number): boolean =>
  provedAt === null || now - provedAt > reauthWindowMs;

export const authStepRefusals: Record<PendingAuthStep, Refusal> = {
  factor: createRefusal("B-second-factor", [], {
    message: "Your account has no second factor",
    reason: "An admin requires one for your role.",
    fix: "Open the console and add a passkey or an authenticator app.",
  }),
  proof: createRefusal("B-ask-again", [], {
    message: "Confirm your identity",
    reason:
      "This action stops a service or changes access, and you have not confirmed your identity in the last five minutes.",
    fix: "Try again in the console or in an interactive terminal, and confirm when prompted. For scripts, use an API token.",
  }),
};

/** The client ID that the CLI uses when it signs in through a browser. */
export const commandLineClient = "bulkhead-cli";

const expiredMessage = "This sign-in attempt has expired. Sign in again.";

/** Messages by better-auth error code. */
const problems: Record<string, string> = {
  INVALID_EMAIL: "Incorrect email or password.",
  INVALID_EMAIL_OR_PASSWORD: "Incorrect email or password.",
  INVALID_PASSWORD: "Incorrect password.",
  PASSWORD_TOO_SHORT: "Use at least 12 characters.",
  PASSWORD_TOO_LONG: "A password has at most 128 characters.",
  VALIDATION_ERROR: "A field is empty or invalid. Check what you have entered.",
  INVALID_CODE:
    "Incorrect code. If the next one also fails, check the clocks on your device and on the controller.",
  INVALID_BACKUP_CODE:
    "This recovery code is incorrect or already used. Authenticator app codes have six digits.",
  INVALID_TWO_FACTOR_COOKIE: expiredMessage,
  TOO_MANY_ATTEMPTS_REQUEST_NEW_CODE: expiredMessage,
  ACCOUNT_TEMPORARILY_LOCKED: "Too many incorrect codes. Wait 15 minutes, or use a passkey.",
  PASSKEY_NOT_FOUND: "This passkey is not registered here. Use a different passkey or your password.",
  SESSION_NOT_FRESH: "Your session is more than a day old. Sign out, sign in again, and retry.",
};

/** The message for a failed sign-in step, for the console and the CLI. */
export function signInProblem(
  status: number,
  { code = "", message }: { code?: string; message?: string },
): string {
  const other = status === 429 ? "Too many attempts. Wait a minute, then try again." : message;
  return getOwn(problems, code) ?? other ?? `The controller rejected the request (HTTP ${status}).`;
}

/** One field accepts both authenticator and recovery codes. Authenticator apps display codes with a space. */
export function codeStep(typed: string): { path: string; body: { code: string } } {
  const code = typed.replace(/\s/g, "");
  return {
    path: `two-factor/${/^\d{6}$/.test(code) ? "verify-totp" : "verify-backup-code"}`,
    body: { code },
  };
}
