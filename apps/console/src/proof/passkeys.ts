/** The browser's part of passkeys. */
import { errorText } from "@bulkhead/core/fleet";
import { startAuthentication, startRegistration } from "@simplewebauthn/browser";
import { AuthProblem, authCall } from "./auth-call.ts";

type OptionsOf<T> = T extends (given: { optionsJSON: infer Options }) => unknown ? Options : never;

/** Signs in, or confirms who is signed in. */
export async function showPasskey(): Promise<void> {
  const options = await authCall<OptionsOf<typeof startAuthentication>>(
    "passkey/generate-authenticate-options",
  );
  const response = await startAuthentication({
    optionsJSON: { ...options, userVerification: "required" },
  }).catch(explain);
  await authCall("passkey/verify-authentication", { response });
}

export async function addPasskey(name: string): Promise<void> {
  const optionsJSON = await authCall<OptionsOf<typeof startRegistration>>(
    "passkey/generate-register-options",
  );
  const response = await startRegistration({ optionsJSON }).catch(explain);
  await authCall("passkey/verify-registration", { response, name });
}

const byName =
  "Passkeys work only if you open the console by its host name, not an IP address, and with HTTPS or as localhost.";

const reasons: Record<string, string> = {
  SecurityError: byName,
  InvalidStateError: "This device already has a passkey for your account.",
  NotAllowedError:
    "No passkey was used: it was cancelled, the device has none, or the browser does not trust the controller's certificate.",
};

function explain(error: Error): never {
  throw new AuthProblem(isSecureContext ? (reasons[error.name] ?? errorText(error)) : byName);
}
