/** What a one-time link leads to: the first administrator, an invited colleague, or a new password. */
import type { LinkPurpose } from "@bulkhead/api";
import { grantText, roles } from "@bulkhead/core/people";
import { Button } from "@bulkhead/ui/button.tsx";
import { TextField } from "@bulkhead/ui/field.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { Waiting } from "@bulkhead/ui/page.tsx";
import { skipToken, useMutation, useQuery } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { TroubleNotice } from "../api/trouble-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { useSearchParams } from "../navigation.ts";
import { authCall } from "../proof/auth-call.ts";
import { textOf } from "../proof/use-attempt.tsx";
import { AuthFrame } from "./frame.tsx";
import { passwordLengthMin, passwordProblem } from "./session.ts";

export function SetupPage() {
  const trpc = useTRPC();
  const token = useSearchParams().get("token") ?? "";
  const needed = useQuery(trpc.setup.needed.queryOptions());
  const isLink = needed.data === false && token !== "";
  // Its answer changes once it is used, and the page that used it must not turn into another.
  const link = useQuery(
    trpc.setup.link.queryOptions(isLink ? { token } : skipToken, { staleTime: Number.POSITIVE_INFINITY }),
  );
  // No form before it is known which: what somebody has begun to write must not go.
  if (needed.isPending || (isLink && link.isPending)) return <Waiting />;
  if (needed.data === false) {
    return link.data ? <LinkPage token={token} purpose={link.data} /> : <UsedPage />;
  }
  return (
    <AuthFrame
      title="Create the first administrator"
      lead="With this account you enrol nodes, deploy the fleet file and invite others."
    >
      {token === "" ? (
        <Notice role="warn" title="The token is missing from the address">
          Open the complete setup link that the controller printed when it started.
        </Notice>
      ) : null}
      <SetupForm token={token} purpose={null} button="Create administrator" />
    </AuthFrame>
  );
}

function UsedPage() {
  return (
    <AuthFrame
      title="This link is no longer valid"
      lead="Each link works once and expires. If you have no account yet, ask an admin for a new link."
    >
      <a href="/sign-in" className="font-medium text-active underline underline-offset-2">
        Sign in
      </a>
    </AuthFrame>
  );
}

function LinkPage({ token, purpose }: { token: string; purpose: LinkPurpose }) {
  const { role, email, clusters = null } = purpose;
  return role ? (
    <AuthFrame
      title="Create your account"
      lead={`Your role is ${grantText({ role, clusters })}. ${clusters ? "You see nothing else of the fleet." : roles[role].text}`}
    >
      <SetupForm token={token} purpose={purpose} button="Create account" />
    </AuthFrame>
  ) : (
    <AuthFrame title="Choose a new password" lead={`For ${email}. This signs the account out everywhere.`}>
      <SetupForm token={token} purpose={purpose} button="Set password" />
    </AuthFrame>
  );
}

interface SetupFormProps {
  token: string;
  /** Null = the first administrator. */
  purpose: LinkPurpose | null;
  button: string;
}

function SetupForm({ token, purpose, button }: SetupFormProps) {
  const trpc = useTRPC();
  const [busy, setBusy] = useState(false);
  const [weak, setWeak] = useState<string | null>(null);
  const complete = useMutation(trpc.setup.complete.mutationOptions());
  const submit = async (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const read = (name: string) => textOf(form.get(name));
    const password = read("password");
    const email = purpose?.email ?? read("email");
    const problem = passwordProblem(password);
    setWeak(problem);
    if (problem) return;
    setBusy(true);
    try {
      await complete.mutateAsync({ token, name: purpose?.name ?? read("name"), email, password });
      // If this makes no session, as with a second factor, the overview leads to the sign-in.
      await authCall("sign-in/email", { email, password }).catch(() => {});
      location.assign("/");
    } catch {
      setBusy(false);
    }
  };
  return (
    <form onSubmit={(event) => void submit(event)} className="grid gap-4">
      {purpose?.name ? null : (
        <TextField
          label="Name"
          name="name"
          autoComplete="name"
          required
          help="The audit log shows it with everything you do."
        />
      )}
      <TextField
        label="E-mail address"
        name="email"
        type="email"
        autoComplete="username"
        required
        {...(purpose ? { value: purpose.email, readOnly: true } : {})}
      />
      <TextField
        label="Password"
        name="password"
        type="password"
        autoComplete="new-password"
        required
        error={weak}
        help={`At least ${passwordLengthMin} characters.`}
      />
      <TroubleNotice error={complete.error} />
      <Button type="submit" look="primary" size="lg" disabled={busy || token === ""}>
        {busy ? "One moment" : button}
      </Button>
    </form>
  );
}
