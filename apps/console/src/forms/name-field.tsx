/** The name field of an object. For an existing one, it shows what a rename costs, or why it is refused. */

import type { Path } from "@bulkhead/core/draft/plain-data";
import { coversCluster } from "@bulkhead/core/people";
import { useFormContext } from "react-hook-form";
import { EffectList } from "../actions/confirmation.tsx";
import { disruptiveFirst } from "../actions/effect.ts";
import { useMe } from "../auth/role.ts";
import { kindAt, namesTaken } from "../fleet-file/rename.ts";
import { FormText } from "./fields.tsx";
import { useOpenedDraft } from "./form-page.tsx";
import { renameBlockedBy, renameConflict, renameEffects } from "./rename-effects.ts";
import { type ValidationResult, validateName } from "./validators.ts";

interface NameFieldProps {
  /** The map that has the object. */
  parent: Path;
  /** Null for a new object. */
  name: string | null;
  example?: string;
  /** The names in use, if the file does not spell them all out. */
  others?: readonly string[];
}

export function NameField({ parent, name, example, others }: NameFieldProps) {
  const files = useOpenedDraft();
  const me = useMe();
  const typed = useFormContext<{ name: string }>().watch("name");
  const path = [...parent, name ?? ""];
  const kind = kindAt(path);
  const blockedBy = name === null ? null : renameBlockedBy(files, path);
  const validate = (text: string): ValidationResult => {
    if (text === name) return true;
    if (text === "") return "Enter a name.";
    const taken = (others ?? namesTaken(files.file, parent)).filter((other) => other !== name);
    const result = validateName(kind === "group" || kind === "resource" ? "object" : "cluster", text, taken);
    if (result !== true || name === null) return result;
    if (parent.length === 1 && me && !coversCluster(me, text))
      return `Your role does not include ${text}. Ask an admin of the whole fleet to rename it.`;
    return renameConflict(files, path, text) ?? true;
  };
  const isRenamed = name !== null && typed !== name && validate(typed) === true;
  return (
    <>
      <FormText<{ name: string }>
        name="name"
        label="Name"
        mono
        readOnly={blockedBy !== null}
        help={name === null ? `For example, ${example}.` : blockedBy}
        validate={validate}
      />
      {isRenamed ? (
        <div role="status" className="grid gap-2 rounded-md border bg-surface px-3 py-2.5">
          <p className="font-medium wrap-anywhere">
            Renaming {name} to {typed}
          </p>
          <EffectList lines={disruptiveFirst(renameEffects(files, path, typed))} />
        </div>
      ) : null}
    </>
  );
}
