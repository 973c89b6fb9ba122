/** The kinds of contact points and their settings. The API, the console and the CLI all use these definitions. */
import type { Field } from "../fleet/index.ts";
import { secretsPattern } from "./signing-secret.ts";

export interface ContactField extends Field {
  kind: "text" | "choice";
  fallback: string | null;
  /** The value is never shown or logged. */
  isSecret?: true;
  /** The field identifies the server. If it changes, the secrets must be entered again. */
  isServer?: true;
  /** The value has several lines, like a PEM file. */
  isLong?: true;
}

interface ContactKindRow {
  title: string;
  /** One sentence. */
  text: string;
  fields: readonly ContactField[];
  /** How often to repeat the notification of an open incident, for receivers that expire alerts. */
  repeatMs?: number;
}

const optional = { kind: "text", fallback: null, isRequired: false } as const;
const required = { kind: "text", fallback: null, isRequired: true } as const;

const authority = {
  ...optional,
  name: "ca",
  title: "Certificate authority",
  help: "The PEM certificate of the CA that issued the server's certificate, if the system does not trust it.",
  isLong: true,
  pattern: { source: "^-----BEGIN CERTIFICATE-----", says: "Provide a certificate in PEM format." },
} as const;

const url = { ...required, name: "to", title: "To", isServer: true } as const;
const bearer = {
  ...optional,
  name: "bearer",
  title: "Bearer token",
  help: "Sent in the Authorization header.",
  isSecret: true,
  pattern: { source: "^[!-~]+$", says: "A token must not contain spaces." },
} as const;

/** A chat webhook URL is a secret, because anyone who has it can post to the channel. */
const channel = {
  ...url,
  title: "Webhook URL",
  isSecret: true,
  pattern: { source: "^https://[^\\s/@]+/", says: "Paste the complete URL, starting with https://." },
} as const;
const user = {
  ...optional,
  name: "user",
  title: "User name",
  help: "Leave empty if the server does not require authentication.",
} as const;
const password = {
  ...optional,
  name: "password",
  title: "Password",
  help: "The password for that user name.",
  isSecret: true,
} as const;

const mailbox = '[^\\s@,;:<>()"]+@[^\\s@,;:<>()"]+';

export const contactKinds = {
  mail: {
    title: "E-mail",
    text: "Sends email through your mail server.",
    fields: [
      {
        ...required,
        name: "to",
        title: "To",
        help: "One or more email addresses, separated by commas.",
        pattern: {
          source: `^${mailbox}(\\s*,\\s*${mailbox})*$`,
          says: "Enter addresses such as ops@example.org, separated by commas.",
        },
      },
      {
        ...required,
        name: "from",
        title: "From",
        help: "An address that the mail server accepts as the sender.",
        pattern: { source: `^${mailbox}$`, says: "Enter an email address, such as bulkhead@example.org." },
      },
      {
        ...required,
        name: "server",
        title: "Mail server",
        help: "HOST or HOST:PORT. The default port is 587 with STARTTLS, 465 with TLS, and 25 without encryption.",
        isServer: true,
        pattern: {
          source: "^(\\[[0-9a-fA-F:.]+\\]|[^\\s/:@\\[\\]]+)(:\\d{1,5})?$",
          says: "Enter HOST or HOST:PORT, such as mail.example.org:587.",
        },
      },
      {
        name: "encryption",
        title: "Encryption",
        help: "Authentication requires STARTTLS or TLS.",
        kind: "choice",
        choices: ["starttls", "tls", "none"],
        fallback: "starttls",
        isRequired: false,
      },
      user,
      password,
      authority,
      {
        ...optional,
        name: "ehlo",
        title: "EHLO name",
        help: "The name that the controller sends in EHLO. Defaults to its fully qualified host name.",
        pattern: {
          source: "^([A-Za-z0-9.-]{1,253}|\\[(IPv6:)?[0-9a-fA-F:.]+\\])$",
          says: "Enter a host name, such as bulkhead.example.org.",
        },
      },
    ],
  },
  webhook: {
    title: "Webhook",
    text: "Posts the incident as JSON, optionally signed.",
    fields: [
      { ...url, help: "https://HOST/PATH" },
      {
        ...optional,
        name: "secret",
        title: "Signing secret",
        help: "whsec_ followed by base64, as in Standard Webhooks. The receiver uses it to verify requests.",
        isSecret: true,
        pattern: { source: secretsPattern.source, says: "Enter at least 16 characters, without spaces." },
      },
      bearer,
      authority,
    ],
  },
  slack: {
    title: "Slack",
    text: "Posts to a channel in Slack or in a compatible chat, such as Mattermost.",
    fields: [{ ...channel, help: "The URL of an incoming webhook." }],
  },
  teams: {
    title: "Microsoft Teams",
    text: "Posts a card to a Microsoft Teams channel or chat.",
    fields: [{ ...channel, help: 'The URL of a "When a Teams webhook request is received" workflow.' }],
  },
  alertmanager: {
    title: "Alertmanager",
    text: "Sends alerts to Prometheus Alertmanager, which groups and routes them.",
    fields: [
      { ...url, help: "Alertmanager's base URL, such as http://HOST:9093." },
      user,
      password,
      bearer,
      authority,
    ],
    repeatMs: 60_000,
  },
  deadman: {
    title: "Dead man's switch",
    text: "Gets a request every minute instead of incidents, so that its service can alert you when the controller has failed.",
    fields: [
      // Whoever has the URL can hide a failure.
      {
        ...url,
        title: "Ping URL",
        help: "The URL of a check that expects regular requests.",
        isSecret: true,
      },
      bearer,
      authority,
    ],
  },
} as const satisfies Record<string, ContactKindRow>;

export type ContactKind = keyof typeof contactKinds;

export const contactKindIds = Object.keys(contactKinds) as [ContactKind, ...ContactKind[]];

/** Returns null if notifications of this kind are not repeated. */
export const repeatMsOf = (kind: ContactKind): number | null =>
  (contactKinds[kind] as ContactKindRow).repeatMs ?? null;

/** How often a dead man's switch gets its request. */
export const signalPeriodMs = 60_000;

export const getsIncidents = ({ kind }: { kind: ContactKind }): boolean => kind !== "deadman";

/** What a contact point is notified of, for a list. */
export function subjectsOf(contact: { kind: ContactKind; least: "error" | "warn" }): string {
  if (!getsIncidents(contact)) return "a failed controller";
  return contact.least === "error" ? "errors" : "errors and warnings";
}

export const fieldsOf = (kind: ContactKind): readonly ContactField[] => contactKinds[kind].fields;
