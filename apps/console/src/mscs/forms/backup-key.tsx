/** Generates the encryption key of new backups, shows it once, and stores it as a secret. */
import { Button } from "@bulkhead/ui/button.tsx";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { LoadingSkeleton } from "@bulkhead/ui/page.tsx";
import { type ReactNode, useState } from "react";
import { ErrorNotice } from "../../api/error-notice.tsx";
import { useTRPCClient } from "../../api/trpc.ts";
import { SecretDialog } from "../../forms/secrets/secret-dialog.tsx";
import { secretsFor } from "../../forms/secrets/secret-text.ts";
import { useSecrets } from "../../forms/secrets/use-secrets.ts";

interface KeyPlace {
  cluster: string;
  /** The name of the key's secret, if the fleet file has one. */
  secret: string | undefined;
  /** A repository may exist, which only its own key opens. */
  isDeployed: boolean;
}

interface BackupKey {
  view: ReactNode;
  blockedBy: string | null;
  /** Resolves with false if the key that is shown was not stored. */
  store: () => Promise<boolean>;
}

function newKey(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(32));
  return [...bytes].map((byte) => byte.toString(16).padStart(2, "0")).join("");
}

export function useBackupKey({ cluster, secret, isDeployed }: KeyPlace): BackupKey {
  const client = useTRPCClient();
  const secrets = useSecrets();
  const [key] = useState(newKey);
  const [isSaved, setSaved] = useState(false);
  const [isEntering, setEntering] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const nothingToStore = async (): Promise<boolean> => true;
  if (secret === undefined || isDeployed || secretsFor(secrets.data ?? [], cluster).has(secret))
    return {
      view: (
        <>
          <p>
            The backups are encrypted with the value of secret {secret}. Keep a copy outside the fleet,
            because no backup can be restored without it.
          </p>
          <ErrorNotice error={error} />
        </>
      ),
      blockedBy: null,
      store: nothingToStore,
    };
  if (!secrets.data)
    return {
      view: secrets.error ? <ErrorNotice error={secrets.error} /> : <LoadingSkeleton />,
      blockedBy: "The list of secrets has not loaded.",
      store: async () => false,
    };
  const store = async (): Promise<boolean> => {
    if (!isSaved) return false;
    try {
      // Replacing a key would make its backups unreadable.
      const { data = [] } = await secrets.refetch({ throwOnError: true });
      if (secretsFor(data, cluster).has(secret))
        throw new Error(`Secret ${secret} was set while this form was open. Discard the key that you saved.`);
      await client.secrets.set.mutate({ name: secret, cluster, value: key });
      await secrets.refetch();
      setError(null);
      return true;
    } catch (caught) {
      setError(caught);
      return false;
    }
  };
  const view = (
    <>
      <p>
        Save this key outside the fleet, for example in a password manager. If the controller is lost, no
        backup can be restored without it. Adding to the draft stores it as secret {secret}, and it is never
        shown again.
      </p>
      <CopyBlock label="Encryption key" text={key} />
      <div className="flex flex-wrap items-center justify-between gap-2">
        <label className="flex items-center gap-2 text-dense font-medium">
          <input
            type="checkbox"
            checked={isSaved}
            onChange={({ target }) => setSaved(target.checked)}
            className="size-4 accent-ink"
          />
          I have saved the key
        </label>
        <Button size="sm" variant="quiet" onClick={() => setEntering(true)}>
          Use an existing key
        </Button>
      </div>
      <ErrorNotice error={error} />
      {isEntering ? (
        <SecretDialog
          title="Use an existing key"
          name={secret}
          cluster={cluster}
          onClose={() => setEntering(false)}
        />
      ) : null}
    </>
  );
  return { view, blockedBy: isSaved ? null : "Save the encryption key first.", store };
}
