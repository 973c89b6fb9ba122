/** Sets up or removes an authenticator app, or regenerates recovery codes. Each asks for the password first. */
import { codeStep } from "@bulkhead/core/people";
import { Button } from "@bulkhead/ui/button.tsx";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { TextField } from "@bulkhead/ui/field.tsx";
import { useState } from "react";
import { encode } from "uqr";
import { authCall } from "../auth-flow/auth-call.ts";
import { useAttempt } from "../auth-flow/use-attempt.tsx";
import { useReauthentication } from "./use-reauthentication.ts";

/** Dialog titles, keyed by API path. */
const titles = {
  enable: "Set up an authenticator app",
  disable: "Remove the authenticator app",
  "generate-backup-codes": "Regenerate recovery codes",
};
export type AuthenticatorChange = keyof typeof titles;

interface Secrets {
  totpURI?: string;
  backupCodes?: string[];
}

export function AuthenticatorDialog({
  change,
  onClose,
}: {
  change: AuthenticatorChange;
  onClose: () => void;
}) {
  const withReauth = useReauthentication();
  const { busy, notice, submit } = useAttempt();
  const [{ totpURI, backupCodes }, setSecrets] = useState<Secrets>({});
  const submitStep = submit(async (field) => {
    if (!backupCodes) {
      const created = await withReauth(() =>
        authCall<Secrets>(`two-factor/${change}`, { password: field("password") }),
      );
      return created.backupCodes ? setSecrets(created) : onClose();
    }
    if (!totpURI) return onClose();
    await withReauth(() => authCall("two-factor/verify-totp", codeStep(field("code")).body));
    setSecrets({ backupCodes });
  });
  const isLast = backupCodes && !totpURI;
  return (
    <Dialog open onClose={onClose} title={isLast ? "Save your recovery codes" : titles[change]}>
      <form onSubmit={submitStep} className="grid gap-4">
        {backupCodes ? null : (
          <TextField
            label="Your password"
            name="password"
            type="password"
            autoComplete="current-password"
            required
            autoFocus
          />
        )}
        {totpURI ? (
          <>
            <p>Scan this QR code with your app, or enter the key manually.</p>
            <QrCode text={totpURI} />
            <CopyBlock label="Key" text={new URL(totpURI).searchParams.get("secret") ?? ""} />
            <TextField
              label="Code from the app"
              name="code"
              inputMode="numeric"
              autoComplete="one-time-code"
              mono
              required
              autoFocus
            />
          </>
        ) : null}
        {isLast ? (
          <>
            <p>
              If you lose access to the app, use one of these codes instead. Each works once, and they won't
              be shown again.
            </p>
            <CopyBlock label="Recovery codes" text={backupCodes.join("\n")} />
          </>
        ) : null}
        {notice}
        <Button
          type="submit"
          variant={change === "disable" ? "danger" : "primary"}
          className="justify-self-end"
          disabled={busy}
        >
          {isLast ? "I have saved them" : change === "disable" ? "Remove" : "Next"}
        </Button>
      </form>
    </Dialog>
  );
}

/** Always black on white, because some scanners cannot read inverted codes. */
function QrCode({ text }: { text: string }) {
  const { size, data } = encode(text, { border: 4 });
  const squares = data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : "")));
  return (
    <svg
      role="img"
      aria-label="QR code"
      viewBox={`0 0 ${size} ${size}`}
      shapeRendering="crispEdges"
      className="mx-auto size-56 rounded-md"
    >
      <rect width={size} height={size} fill="#fff" />
      <path d={squares.join("")} fill="#000" />
    </svg>
  );
}
