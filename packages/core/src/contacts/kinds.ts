/** The ways to tell people of incidents, and what each has to know. API, console and command line have it from here. */
import type { Field } from "../fleet/index.ts";
import { secretsPattern } from "./signing-secret.ts";

export interface ContactField extends Field {
  kind: "text" | "choice";
  fallback: string | null;
  /** Never shown again, and in no log. */
  isSecret?: true;
  /** Names the server: its secrets are for this one alone. */
  isServer?: true;
  /** Several lines, as in a file. */
  isLong?: true;
}

interface ContactKindRow {
  title: string;
  /** One sentence. */
  text: string;
  fields: readonly ContactField[];
  /** What lasts is told again and again, because the receiver forgets it otherwise. */
  repeatMs?: number;
}

const optional = { kind: "text", fallback: null, isRequired: false } as const;
const required = { kind: "text", fallback: null, isRequired: true } as const;

const authority = {
  ...optional,
  name: "ca",
  title: "Certificate authority",
  help: "Certificate (PEM) of the authority that the server's certificate is from, if machines do not know it.",
  isLong: true,
  pattern: { source: "^-----BEGIN CERTIFICATE-----", says: "Give a certificate in PEM." },
} as const;

const url = { ...required, name: "to", title: "To", isServer: true } as const;
const bearer = {
  ...optional,
  name: "bearer",
  title: "Bearer token",
  help: "Sent as Authorization: Bearer.",
  isSecret: true,
  pattern: { source: "^[!-~]+$", says: "A token has no spaces." },
} as const;

/** Of a chat: who knows it may write there. */
const channel = {
  ...url,
  isSecret: true,
  pattern: { source: "^https://[^\\s/@]+/", says: "Copy the whole address, which begins with https://." },
} as const;
const user = {
  ...optional,
  name: "user",
  title: "User name",
  help: "Empty if the server wants none.",
} as const;
const password = {
  ...optional,
  name: "password",
  title: "Password",
  help: "Of this user.",
  isSecret: true,
} as const;

const mailbox = '[^\\s@,;:<>()"]+@[^\\s@,;:<>()"]+';

export const contactKinds = {
  mail: {
    title: "E-mail",
    text: "Mails through your mail server.",
    fields: [
      {
        ...required,
        name: "to",
        title: "To",
        help: "One address, or several with commas.",
        pattern: {
          source: `^${mailbox}(\\s*,\\s*${mailbox})*$`,
          says: "Write addresses such as ops@example.org, with commas between them.",
        },
      },
      {
        ...required,
        name: "from",
        title: "From",
        help: "An address that the mail server accepts as the sender.",
        pattern: { source: `^${mailbox}$`, says: "Write an address, for example bulkhead@example.org." },
      },
      {
        ...required,
        name: "server",
        title: "Mail server",
        help: "HOST or HOST:PORT. The port is 587 with STARTTLS, 465 with TLS, and 25 without.",
        isServer: true,
        pattern: {
          source: "^(\\[[0-9a-fA-F:.]+\\]|[^\\s/:@\\[\\]]+)(:\\d{1,5})?$",
          says: "Write HOST or HOST:PORT, for example mail.example.org:587.",
        },
      },
      {
        name: "encryption",
        title: "Encryption",
        help: "Without it no user name and password are sent.",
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
        help: "The name that the controller greets the server with. Default: its fully qualified host name.",
        pattern: {
          source: "^([A-Za-z0-9.-]{1,253}|\\[(IPv6:)?[0-9a-fA-F:.]+\\])$",
          says: "Write a host name, for example bulkhead.example.org.",
        },
      },
    ],
  },
  webhook: {
    title: "Webhook",
    text: "A signed POST request with the incident as JSON, for programs.",
    fields: [
      { ...url, help: "https://HOST/PATH" },
      {
        ...optional,
        name: "secret",
        title: "Signing secret",
        help: "whsec_ followed by base64, as in Standard Webhooks. The receiver uses it to verify requests.",
        isSecret: true,
        pattern: { source: secretsPattern.source, says: "Give at least 16 characters without spaces." },
      },
      bearer,
      authority,
    ],
  },
  slack: {
    title: "Slack",
    text: "Messages in a channel of Slack, or of a chat that takes the same requests, such as Mattermost.",
    fields: [{ ...channel, help: "Address of an incoming webhook." }],
  },
  teams: {
    title: "Microsoft Teams",
    text: "Cards in a channel or chat of Microsoft Teams.",
    fields: [{ ...channel, help: 'Address of a workflow "When a Teams webhook request is received".' }],
  },
  alertmanager: {
    title: "Alertmanager",
    text: "Alerts in Prometheus Alertmanager, which groups them and tells people.",
    fields: [
      { ...url, help: "http://HOST:9093, as you open it in a browser." },
      user,
      password,
      bearer,
      authority,
    ],
    repeatMs: 60_000,
  },
} as const satisfies Record<string, ContactKindRow>;

export type ContactKind = keyof typeof contactKinds;

export const contactKindIds = Object.keys(contactKinds) as [ContactKind, ...ContactKind[]];

/** Null = once is enough. */
export const repeatMsOf = (kind: ContactKind): number | null =>
  (contactKinds[kind] as ContactKindRow).repeatMs ?? null;

export const fieldsOf = (kind: ContactKind): readonly ContactField[] => contactKinds[kind].fields;
