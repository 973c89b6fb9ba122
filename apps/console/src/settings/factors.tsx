/** Lets users manage their own passkeys and authenticator app. */
import type { OwnFactors } from "@bulkhead/api";
import { Button } from "@bulkhead/ui/button.tsx";
import { TextField } from "@bulkhead/ui/field.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { type ReactNode, useState } from "react";
import { ConfirmButton } from "../actions/confirm-button.tsx";
import { type AuthenticatorChange, AuthenticatorDialog } from "../auth/authenticator-dialog.tsx";
import { useReauthentication } from "../auth/use-reauthentication.ts";
import { authCall } from "../auth-flow/auth-call.ts";
import { addPasskey } from "../auth-flow/passkeys.ts";
import { useAttempt } from "../auth-flow/use-attempt.tsx";

export function Factors({ hasApp, passkeys, isRequired }: OwnFactors) {
  const withReauth = useReauthentication();
  const { busy, notice, submit } = useAttempt();
  const [change, setChange] = useState<AuthenticatorChange | null>(null);
  const mayRemove = !isRequired || passkeys.length + Number(hasApp) > 1;
  return (
    <div className="grid max-w-xl gap-4">
      <ul aria-label="Your second factors" className="divide-y rounded-lg border bg-surface">
        <Row name="Authenticator app" note={hasApp ? "Set up" : "Not set up"}>
          <Button size="sm" onClick={() => setChange(hasApp ? "generate-backup-codes" : "enable")}>
            {hasApp ? "New recovery codes" : "Set up"}
          </Button>
          {hasApp && mayRemove ? (
            <Button size="sm" variant="quiet" onClick={() => setChange("disable")}>
              Remove
            </Button>
          ) : null}
        </Row>
        {passkeys.map(({ id, name, createdAt }) => (
          <Row
            key={id}
            name={name}
            note={
              <>
                Passkey, added <TimeAgo at={createdAt} />
              </>
            }
          >
            {mayRemove ? (
              <ConfirmButton
                label="Remove"
                title={`Remove passkey ${name}`}
                effect="You can no longer sign in with this passkey."
                args={null}
                onConfirm={() => withReauth(() => authCall("passkey/delete-passkey", { id }))}
              />
            ) : null}
          </Row>
        ))}
      </ul>
      <form
        key={passkeys.length}
        onSubmit={submit((field) => withReauth(() => addPasskey(field("name"))))}
        className="flex items-end gap-4"
      >
        <TextField
          className="max-w-60 flex-1"
          label="Passkey name"
          name="name"
          placeholder="work laptop"
          maxLength={60}
          autoComplete="off"
        />
        <Button type="submit" className="h-9" disabled={busy}>
          Add passkey
        </Button>
      </form>
      {notice}
      {change ? <AuthenticatorDialog change={change} onClose={() => setChange(null)} /> : null}
    </div>
  );
}

function Row({ name, note, children }: { name: string; note: ReactNode; children: ReactNode }) {
  return (
    <li className="flex flex-wrap items-center gap-1 px-3 py-2">
      <p className="min-w-0 flex-1 font-medium">
        {name}
        <span className="block text-dense font-normal text-muted">{note}</span>
      </p>
      {children}
    </li>
  );
}
