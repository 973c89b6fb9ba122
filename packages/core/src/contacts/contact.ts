/** A contact point is a destination for notifications. This file validates and masks its settings. */
import {
  createRefusal,
  defineMessages,
  inSentence,
  isLoopbackHost,
  type Message,
  maskUrl,
  type Refusal,
  type RefusalText,
  readServerAddress,
  render,
  valueText,
} from "../fleet/index.ts";
import type { IncidentProblem } from "../incidents/index.ts";
import { type ContactField, type ContactKind, contactKinds, fieldsOf } from "./kinds.ts";
import { storedSigningSecret } from "./signing-secret.ts";

/** Values by field name. Empty fields are left out. */
export type ContactSettings = Readonly<Record<string, string>>;

export interface Contact {
  name: string;
  kind: ContactKind;
  /** The minimum severity to notify. */
  least: IncidentProblem["severity"];
  settings: ContactSettings;
}

/** Trims the submitted settings and fills in the previous secrets, unless the server has changed. */
export function withStoredSecrets(contact: Contact, before: Contact | null): Contact {
  const written = Object.entries(contact.settings).filter(([, value]) => value.trim() !== "");
  const settings = Object.fromEntries(written.map(([name, value]) => [name, value.trim()]));
  const { secret } = settings;
  if (secret !== undefined) settings["secret"] = storedSigningSecret(secret, before?.settings["secret"]);
  const isSameServer = before?.kind === contact.kind && !changesServer(contact, before.settings);
  const kept = fieldsOf(contact.kind).flatMap(({ name, isSecret }) => {
    const value = isSecret && isSameServer ? before?.settings[name] : undefined;
    return value === undefined ? [] : [[name, value] as const];
  });
  return { ...contact, settings: { ...Object.fromEntries(kept), ...settings } };
}

/** A secret address that is left empty is unchanged. */
export function changesServer(
  { kind, settings }: Pick<Contact, "kind" | "settings">,
  before: ContactSettings,
): boolean {
  return fieldsOf(kind).some(({ name, isServer, isSecret }) => {
    const value = settings[name]?.trim() ?? "";
    return isServer && value !== before[name] && !(isSecret && value === "");
  });
}

/**
 * Refuses to lose a part of `before`, which has the same name. With `replace` undefined, a contact point of the same kind and
 * destination is an update. A secret that is given as empty is meant to be dropped.
 */
export function refuseOverwrite(written: Contact, before: Contact, replace: boolean | undefined): Refusal[] {
  const isSameKind = written.kind === before.kind;
  const isMoved = isSameKind && changesServer(written, before.settings);
  const hasSameRecipients = withStoredSecrets(written, before).settings["to"] === before.settings["to"];
  if (!(replace ?? (isSameKind && !isMoved && hasSameRecipients)))
    return [createRefusal("B-contact-exists", [], render(overwrite("exists", before.name)))];
  const isLost = ({ name, isSecret }: ContactField): boolean =>
    isMoved && isSecret === true && name in before.settings && !(name in written.settings);
  return fieldsOf(before.kind)
    .filter(isLost)
    .map((field) => createRefusal("B-contact", [], render(overwrite("secret-lost", field))));
}

const overwrite = defineMessages({
  exists: (name: string) => ({
    message: `Contact point ${name} already exists`,
    reason: "Adding this one would replace its settings.",
    fix: "Choose another name. To change the existing contact point, edit it in the console, or add --replace.",
  }),
  "secret-lost": ({ name, title }: ContactField) => ({
    message: `The new server needs the ${inSentence(title)} again`,
    reason: "A stored secret is never sent to another server.",
    fix: `Pass it again. To continue without it, pass an empty value, as with --${name}-file /dev/null.`,
  }),
});

type SettingError = Message<Pick<RefusalText, "message" | "fix">>;

const say = defineMessages({
  "unknown-setting": (kind: ContactKind, name: string) => ({
    message: `${contactKinds[kind].title} has no setting "${name}"`,
    fix: `Valid settings: ${fieldsOf(kind)
      .map((field) => field.name)
      .join(", ")}.`,
  }),
  missing: (field: ContactField) => ({ message: `"${field.title}" is required`, fix: fieldFix(field) }),
  invalid: (field: ContactField, value: string) => ({
    message: `Invalid value for "${field.title}"${field.isSecret ? "" : `: "${valueText(value)}"`}`,
    fix: fieldFix(field),
  }),
  "invalid-url": (error: string) => ({ message: error, fix: "Use a URL such as https://HOST/PATH." }),
  "unencrypted-mail": () => ({
    message: "The password would be sent unencrypted",
    fix: "Choose starttls or tls, or remove the user name.",
  }),
  "unencrypted-http": () => ({
    message: "The password or token would be sent unencrypted",
    fix: "Use an https:// URL.",
  }),
});

const fieldFix = ({ pattern, choices, help }: ContactField): string =>
  pattern?.says ?? (choices ? `Choose one of: ${choices.join(", ")}.` : help);

const urlForm = "The URL must have the form https://HOST/PATH, without a user name or password";

export function refuseContact(contact: Contact): Refusal[] {
  const { kind, settings } = contact;
  const fields = fieldsOf(kind);
  const unknownNames = Object.keys(settings).filter((name) => !fields.some((one) => one.name === name));
  const problems = [
    ...unknownNames.map((name) => say("unknown-setting", kind, name)),
    ...fields.flatMap((field) => fieldProblem(field, settings[field.name]) ?? []),
  ];
  const reason = `${contact.name} could not receive notifications with these settings.`;
  const all = problems.length > 0 ? problems : transportErrors(contact);
  return all.map((problem) => createRefusal("B-contact", [], { reason, ...render(problem) }));
}

/** Returns null if the value is valid for the field. */
export function fieldProblem(field: ContactField, value: string | undefined): SettingError | null {
  const { pattern, choices, isRequired } = field;
  if (value === undefined) return isRequired ? say("missing", field) : null;
  const isValid = choices ? choices.includes(value) : !pattern || new RegExp(pattern.source).test(value);
  return isValid ? null : say("invalid", field, value);
}

/** Rejects an invalid URL, and settings that would send credentials unencrypted. */
function transportErrors({ kind, settings }: Contact): SettingError[] {
  const { encryption, user, bearer, to = "" } = settings;
  if (kind === "mail") return encryption === "none" && user !== undefined ? [say("unencrypted-mail")] : [];
  const address = readServerAddress(to, { ports: { https: 443, http: 80 }, form: urlForm });
  if (typeof address === "string") return [say("invalid-url", address)];
  const isUnencrypted = address.protocol === "http" && !isLoopbackHost(address);
  return isUnencrypted && (bearer ?? user) !== undefined ? [say("unencrypted-http")] : [];
}

/** Returns the settings that are safe to show, and only the names of the secret ones. */
export function shownSettings({ kind, settings }: Pick<Contact, "kind" | "settings">): {
  settings: ContactSettings;
  secrets: string[];
} {
  const isSecret = (name: string) => fieldsOf(kind).some((field) => field.name === name && field.isSecret);
  const all = Object.entries(settings);
  return {
    settings: Object.fromEntries(all.filter(([name]) => !isSecret(name))),
    secrets: all.flatMap(([name]) => (isSecret(name) ? [name] : [])),
  };
}

/** Describes a change for the audit log. For secrets, it only records whether they changed. */
export function contactChange(before: Contact | null, after: Contact): Record<"from" | "to", object> {
  const describe = (contact: Contact, other: Contact | null): Record<string, unknown> => {
    const { secrets, settings } = shownSettings(contact);
    const words = secrets.map((name) => {
      const isOld = contact === before || other?.settings[name] === contact.settings[name];
      return [name, isOld ? "a secret" : "a new secret"] as const;
    });
    const { to = "" } = settings;
    const address = to.includes("://") ? { to: maskUrl(to) } : {};
    return {
      kind: contact.kind,
      least: contact.least,
      ...settings,
      ...address,
      ...Object.fromEntries(words),
    };
  };
  return { from: before ? describe(before, after) : {}, to: describe(after, before) };
}
