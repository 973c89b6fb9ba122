/** What an authenticator app shows, by another library than the controller's. */
import { TOTP } from "otpauth";

/** `steps`: so many periods of 30 seconds from now. */
export function appCode(secret: string, steps = 0): string {
  return new TOTP({ secret }).generate({ timestamp: Date.now() + steps * 30_000 });
}
