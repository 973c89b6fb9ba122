/** Sign-in settings: the second-factor requirement and single sign-on. */
import { factorRules, grantText } from "@bulkhead/core/people";
import { Button } from "@bulkhead/ui/button.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { LoadingSkeleton } from "@bulkhead/ui/page.tsx";
import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { ConfirmButton } from "../actions/confirm-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC, useTRPCClient } from "../api/trpc.ts";
import { ProviderDialog } from "./provider-dialog.tsx";
import { SegmentedControl } from "./segmented-control.tsx";

const rules = factorRules.map((value) => ({ value, label: value }));

export function SignIn() {
  const [trpc, client] = [useTRPC(), useTRPCClient()];
  const queries = useQueryClient();
  const onSuccess = () => void queries.invalidateQueries();
  const { data, error } = useQuery(trpc.signIn.settings.queryOptions());
  const requireFactor = useMutation(trpc.signIn.requireFactor.mutationOptions({ onSuccess }));
  const [isOpen, setOpen] = useState(false);
  const [warning, setWarning] = useState<string | null>(null);
  if (!data) return error ? <ErrorNotice error={error} /> : <LoadingSkeleton />;
  const { provider } = data;
  const close = (message: string | null) => {
    setOpen(false);
    setWarning(message);
    onSuccess();
  };
  return (
    <div className="grid gap-4">
      <div className="flex flex-wrap items-start gap-x-10 gap-y-4">
        <SegmentedControl
          label="Require a second factor for"
          options={rules}
          value={data.secondFactor}
          onChange={(of) => requireFactor.mutate({ of })}
        />
        <div className="grid gap-1.5">
          <h3 className="text-dense font-medium">Single sign-on</h3>
          <div className="flex flex-wrap items-center gap-2">
            {provider ? (
              <span className="mr-2 font-mono text-dense wrap-anywhere">{provider.issuer}</span>
            ) : null}
            <Button onClick={() => setOpen(true)}>{provider ? "Edit provider" : "Connect a provider"}</Button>
            {provider ? (
              <ConfirmButton
                label="Disconnect"
                title="Disconnect single sign-on"
                effect={`All users of ${provider.name} lose access. Its settings and client secret are deleted.`}
                args={["users", "sso", "remove"]}
                onConfirm={() => client.signIn.removeProvider.mutate()}
              />
            ) : null}
          </div>
          <p className="text-dense text-muted">
            {provider?.groups.map((line) => `${line.group}: ${grantText(line)}`).join(" · ")}
          </p>
        </div>
      </div>
      {warning ? <Notice role="warn" title={warning} live /> : null}
      <ErrorNotice error={requireFactor.error} />
      {isOpen ? <ProviderDialog {...data} onClose={close} /> : null}
    </div>
  );
}
