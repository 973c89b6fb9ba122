/** Adds or edits a contact point. The fields for each kind are defined in core. */

import {
  type ContactField,
  type ContactKind,
  changesServer,
  contactKindIds,
  contactKinds,
  fieldProblem,
  fieldsOf,
  getsIncidents,
} from "@bulkhead/core/contacts";
import { render } from "@bulkhead/core/fleet";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { Field, inputStyles, SelectField, TextField } from "@bulkhead/ui/field.tsx";
import { useMutation } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { FormFooter } from "../actions/form-footer.tsx";
import { type Outputs, useTRPC } from "../api/trpc.ts";

type Contact = Outputs["alerts"]["contacts"][number];

const askedAgainHelp = "Enter it again. A stored secret is never sent to another server.";

interface ContactDialogProps {
  /** Null closes the dialog. */
  contact: Contact | "new" | null;
  onClose: () => void;
}

export function ContactDialog({ contact, onClose }: ContactDialogProps) {
  const before = contact === "new" ? null : contact;
  return (
    <Dialog
      open={contact !== null}
      onClose={onClose}
      title={before ? `Edit ${before.name}` : "Add contact point"}
      lead="Contact points are notified when an incident opens, escalates from warning to error, or is resolved."
    >
      {contact === null ? null : <ContactForm before={before} onClose={onClose} />}
    </Dialog>
  );
}

function ContactForm({ before, onClose }: { before: Contact | null; onClose: () => void }) {
  const trpc = useTRPC();
  const [name, setName] = useState(before?.name ?? "");
  const [kind, setKind] = useState<ContactKind>(before?.kind ?? "mail");
  const [least, setLeast] = useState(before?.least ?? "warn");
  const [settings, setSettings] = useState<Record<string, string>>(before?.settings ?? {});
  const save = useMutation(trpc.alerts.setContact.mutationOptions({ onSuccess: onClose }));
  /** Errors are shown only after the first attempt to save. */
  const [isTried, setTried] = useState(false);
  /** The stored secrets that a new server does without. */
  const [dropped, setDropped] = useState<readonly string[]>([]);
  const isMoved = before !== null && changesServer({ kind, settings }, before.settings);
  const isStored = ({ name }: ContactField): boolean => before?.secrets.includes(name) ?? false;
  const isAskedAgain = (field: ContactField): boolean => isMoved && isStored(field) && !field.isServer;
  const errorOf = (field: ContactField): string | undefined => {
    const value = settings[field.name]?.trim() || undefined;
    if (value === undefined && isAskedAgain(field))
      return dropped.includes(field.name) ? undefined : "Enter it again, or continue without it.";
    const problem = value === undefined && isStored(field) ? null : fieldProblem(field, value);
    return problem ? render(problem).fix : undefined;
  };
  const submit = (event: FormEvent) => {
    event.preventDefault();
    setTried(true);
    if (fieldsOf(kind).some(errorOf)) return;
    const known = Object.fromEntries(fieldsOf(kind).map(({ name }) => [name, settings[name] ?? ""]));
    save.mutate({ name, kind, least, settings: known, replace: before !== null });
  };
  return (
    <form onSubmit={submit} className="grid gap-4">
      <div className="flex flex-wrap gap-x-6 gap-y-2">
        <SelectField
          label="Type"
          value={kind}
          disabled={before !== null}
          onChange={(event) => setKind(contactKindIds.find((id) => id === event.target.value) ?? kind)}
        >
          {contactKindIds.map((id) => (
            <option key={id} value={id}>
              {contactKinds[id].title}
            </option>
          ))}
        </SelectField>
        {getsIncidents({ kind }) ? (
          <SelectField
            label="Notify on"
            value={least}
            onChange={(event) => setLeast(event.target.value === "error" ? "error" : "warn")}
          >
            <option value="warn">errors and warnings</option>
            <option value="error">errors</option>
          </SelectField>
        ) : null}
      </div>
      <TextField
        label="Name"
        help={contactKinds[kind].text}
        value={name}
        disabled={before !== null}
        onChange={(event) => setName(event.target.value)}
        required
        maxLength={100}
        autoComplete="off"
      />
      {fieldsOf(kind).map((field) => (
        <div key={`${kind} ${field.name}`} className="grid gap-1.5">
          <SettingField
            field={isAskedAgain(field) ? { ...field, help: askedAgainHelp } : field}
            value={settings[field.name] ?? ""}
            isKept={isStored(field) && !isAskedAgain(field)}
            error={isTried ? errorOf(field) : undefined}
            onChange={(value) => setSettings({ ...settings, [field.name]: value })}
          />
          {isAskedAgain(field) && !settings[field.name] ? (
            <label className="flex items-center gap-2 text-dense">
              <input
                type="checkbox"
                checked={dropped.includes(field.name)}
                onChange={({ target }) =>
                  setDropped(
                    target.checked ? [...dropped, field.name] : dropped.filter((one) => one !== field.name),
                  )
                }
              />
              Continue without it
            </label>
          ) : null}
        </div>
      ))}
      <FormFooter command={save} label="Save" onClose={onClose} />
    </form>
  );
}

interface SettingFieldProps {
  field: ContactField;
  value: string;
  /** True if a secret is already stored. Leaving the field empty keeps it. */
  isKept: boolean;
  error: string | undefined;
  onChange: (value: string) => void;
}

function SettingField({ field, value, isKept, error, onChange }: SettingFieldProps) {
  const { title, help, choices, fallback, isSecret, isLong } = field;
  if (choices)
    return (
      <SelectField
        label={title}
        value={value === "" ? String(fallback) : value}
        onChange={(event) => onChange(event.target.value)}
      >
        {choices.map((choice) => (
          <option key={choice}>{choice}</option>
        ))}
      </SelectField>
    );
  if (isLong)
    return (
      <Field label={title} help={help} error={error}>
        {(inputProps) => (
          <textarea
            {...inputProps}
            className={`${inputStyles} h-16 py-1.5 font-mono text-dense`}
            value={value}
            onChange={(event) => onChange(event.target.value)}
            spellCheck={false}
          />
        )}
      </Field>
    );
  return (
    <TextField
      label={title}
      help={help}
      error={error}
      type={isSecret ? "password" : "text"}
      placeholder={isKept ? "unchanged" : ""}
      value={value}
      onChange={(event) => onChange(event.target.value)}
      autoComplete={isSecret ? "new-password" : "off"}
      spellCheck={false}
    />
  );
}
