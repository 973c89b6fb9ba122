/** Shows a new connection string once, and whether it works. */
import type { CreatedDatabase } from "@bulkhead/api";
import { secretReference } from "@bulkhead/core/secrets";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { createContext, type ReactNode, useContext, useEffect } from "react";
import { ActionFooter } from "../actions/action-footer.tsx";
import { databaseFormPath } from "../paths.ts";
import { TextLink } from "../text-link.tsx";
import type { DatabaseFormProps } from "./job-form.tsx";

/** The dialog provides it. */
export const KeepOpenContext = createContext<(isKept: boolean) => void>(() => {});

/** While a password is on its way or on the screen, Esc and a click beside the dialog must not discard it. */
export function useKeepOpen(isKept: boolean): void {
  const keep = useContext(KeepOpenContext);
  useEffect(() => keep(isKept), [keep, isKept]);
}

interface NewLoginProps extends DatabaseFormProps {
  name: string;
  login: CreatedDatabase;
  /** Shown instead of the result of the test login. */
  progress?: ReactNode;
}

export function NewLogin({ name, login, progress, target, onClose }: NewLoginProps): ReactNode {
  const { uri, secret, loginError, missingClients } = login;
  return (
    <div className="grid gap-4">
      <p className="wrap-anywhere">
        Copy the connection string now. Its password is never shown again.
        {secret ? ` An application's environment gets it as ${secretReference(secret)}.` : null}
      </p>
      <CopyBlock label="Connection string" text={uri} />
      {progress ??
        (loginError === null ? (
          <Notice role="ok" title={`${name} can log in`} live />
        ) : (
          <Notice role="warn" title={`${name} cannot log in yet`} live>
            <span className="wrap-anywhere">{loginError}</span>
          </Notice>
        ))}
      {missingClients ? (
        <>
          <p>
            To admit {name} from the web hosts, add this to{" "}
            {missingClients.isDeclared ? (
              <TextLink href={databaseFormPath(target, "settings")}>Settings and clients</TextLink>
            ) : (
              "pg_hba.conf on both nodes, and reload them"
            )}
            :
          </p>
          <CopyBlock label="Missing clients" text={missingClients.lines.join("\n")} />
        </>
      ) : null}
      <ActionFooter about={target.cluster} onClose={onClose} />
    </div>
  );
}
