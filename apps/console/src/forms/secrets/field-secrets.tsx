/** The controls below a form field that can refer to secrets, so that no password is typed into the fleet file. */

import { entriesAt } from "@bulkhead/core/draft/plain-data";
import { isSameName } from "@bulkhead/core/fleet";
import { referencesIn, secretsUsedBy } from "@bulkhead/core/secrets";
import { Button } from "@bulkhead/ui/button.tsx";
import { ChoiceField, TextField } from "@bulkhead/ui/field.tsx";
import { StateIcon } from "@bulkhead/ui/state.tsx";
import { KeyRound } from "lucide-react";
import { createContext, type ReactNode, use, useState } from "react";
import { useFormContext } from "react-hook-form";
import { ActionButton } from "../../actions/action-button.tsx";
import { useMe } from "../../auth/role.ts";
import { toFieldText } from "../field-text.ts";
import { useOpenedDraft } from "../form-page.tsx";
import { validateParameters } from "../validators.ts";
import { SecretDialog } from "./secret-dialog.tsx";
import {
  hasLiteral,
  literalParameter,
  pendingText,
  type SecretSlot,
  secretsFor,
  withSecret,
} from "./secret-text.ts";
import { useSecrets } from "./use-secrets.ts";

/** The cluster or pair that a form's secrets belong to. Empty until a new one has a valid name. */
export const SecretScope = createContext("");

interface SecretTarget {
  /** The form field. */
  name: string;
  label: string;
  slot: SecretSlot;
  /** The parameter to set, if the user does not choose it. */
  parameter?: string;
  /** The start of the suggested name for a new secret. Default: the name in the form. */
  stem?: string;
}

/** @param children The form field. */
export function FieldSecrets({ children, ...target }: SecretTarget & { children: ReactNode }) {
  const text = toFieldText(useFormContext().watch(target.name));
  return (
    <div className="grid justify-items-stretch gap-1">
      {children}
      {hasLiteral(target.slot, text) ? (
        <p className="flex items-center gap-1.5 text-dense">
          <StateIcon role="warn" /> This looks like a password. The fleet file is not encrypted, so use a
          secret.
        </p>
      ) : null}
      {[...new Set(referencesIn(text))].map((secret) => (
        <Reference key={secret} name={secret} />
      ))}
      <UseSecretButton {...target} />
    </div>
  );
}

const unnamed = "Enter a valid name at the top of the form first.";

function Reference({ name }: { name: string }) {
  const cluster = use(SecretScope);
  const { deployedFile } = useOpenedDraft();
  const { data } = useSecrets();
  const isLimited = Boolean(useMe()?.clusters);
  const [isOpen, setOpen] = useState(false);
  if (!data) return null;
  const secret = secretsFor(data, cluster).get(name);
  const isDeployed = [...entriesAt(deployedFile, "wlbs"), ...entriesAt(deployedFile, "mscs")].some(
    ([each, values]) => isSameName(each, cluster) && secretsUsedBy(values).includes(name),
  );
  if (!secret && isLimited && isDeployed)
    return <p className="text-dense text-muted">Secret {name} is managed by the fleet's admins.</p>;
  const problem = secret ? pendingText(secret) : `Secret ${name} is not set, so the plan will be refused`;
  return (
    <div className="flex flex-wrap items-center gap-x-1.5 text-dense">
      <StateIcon role={problem ? "warn" : "ok"} />
      {problem ?? `Secret ${name} is set`}.
      <Button
        size="sm"
        variant="quiet"
        blockedBy={secret || cluster ? null : unnamed}
        onClick={() => setOpen(true)}
      >
        {secret ? "Replace value" : "Set value"}
        <span className="sr-only"> of {name}</span>
      </Button>
      {isOpen ? (
        <SecretDialog
          title={`${secret ? "Replace" : "Set"} the value of ${name}`}
          name={name}
          cluster={secret ? secret.cluster : cluster}
          onClose={() => setOpen(false)}
        />
      ) : null}
    </div>
  );
}

export function UseSecretButton(target: SecretTarget) {
  const cluster = use(SecretScope);
  const [isOpen, setOpen] = useState(false);
  return (
    <div>
      <ActionButton
        needs="deploy"
        size="sm"
        variant="quiet"
        className="-ml-2.5"
        blockedBy={cluster ? null : unnamed}
        onClick={() => setOpen(true)}
      >
        <KeyRound aria-hidden /> Use a secret<span className="sr-only"> in {target.label}</span>
      </ActionButton>
      {isOpen ? <UseSecretDialog {...target} onClose={() => setOpen(false)} /> : null}
    </div>
  );
}

function UseSecretDialog({ name, slot, onClose, ...target }: SecretTarget & { onClose: () => void }) {
  const cluster = use(SecretScope);
  const { getValues, setValue } = useFormContext();
  const text = toFieldText(getValues(name));
  const available = secretsFor(useSecrets().data ?? [], cluster);
  const [parameter, setParameter] = useState(target.parameter ?? literalParameter(text) ?? "password");
  const [choice, setChoice] = useState("");
  const isValid = validateParameters(`${parameter}=`) === true && !parameter.includes("=");
  const error = isValid ? null : "Enter the parameter's name, such as password.";
  const stem = target.stem ?? toFieldText(getValues("name"));
  return (
    <SecretDialog
      title="Use a secret"
      cluster={cluster}
      suggestedName={[stem, parameter].filter(Boolean).join("-")}
      taken={available}
      chosen={available.get(choice)}
      blockedBy={error}
      onDone={(secret) =>
        setValue(name, withSecret(slot, text, { name: secret.name, parameter }), { shouldValidate: true })
      }
      onClose={onClose}
    >
      {slot === "parameters" && target.parameter === undefined ? (
        <TextField
          label="Parameter"
          mono
          autoComplete="off"
          value={parameter}
          onChange={(event) => setParameter(event.target.value.trim())}
          error={error}
        />
      ) : null}
      {available.size === 0 ? null : (
        <ChoiceField label="Secret" value={choice} onChange={(event) => setChoice(event.target.value)}>
          <option value="">A new secret for {cluster}</option>
          {[...available.keys()].map((each) => (
            <option key={each}>{each}</option>
          ))}
        </ChoiceField>
      )}
    </SecretDialog>
  );
}
