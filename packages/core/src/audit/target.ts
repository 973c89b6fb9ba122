/** Where the audit log is sent as it grows, and how an event looks to a syslog server. */
import { isOwnMachine, type Refusal, readServerAddress, type ServerAddress } from "../fleet/index.ts";
import { recordRow } from "./export.ts";
import { ocsfRow } from "./ocsf.ts";
import type { AuditOutcome, AuditRecord } from "./types.ts";

const ports = { "syslog+tls": 6514, https: 443, http: 80 };
export type TargetAddress = ServerAddress<keyof typeof ports>;

/** What was typed, or what is wrong with it, as a sentence without its full stop. */
export function readTargetAddress(text: string): TargetAddress | string {
  const form = "Write it as syslog+tls://HOST:6514 or https://HOST/PATH, without user and password";
  const found = readServerAddress(text, { ports, form });
  if (typeof found === "string") return found;
  if (found.protocol === "http" && !isOwnMachine(found))
    return "Without TLS everybody on the way could read the log. Write https:// in front";
  if (found.protocol === "syslog+tls" && found.path.length > 1) return "A syslog server has no path";
  return found;
}

/** The API of an HTTP target. `generic` is one event per line, and is also what a syslog target has. */
export const targetTypes = ["generic", "splunk", "elasticsearch"] as const;
export type TargetType = (typeof targetTypes)[number];

export const targetTypeTitles: Record<TargetType, string> = {
  generic: "Generic",
  splunk: "Splunk HEC",
  elasticsearch: "Elasticsearch",
};

const endpoints = [
  {
    type: "splunk",
    path: /\/services\/collector(\/event(\/1\.0)?)?\/?$/,
    example: "https://HOST:8088/services/collector/event",
  },
  { type: "elasticsearch", path: /\/_bulk\/?$/, example: "https://HOST:9200/INDEX/_bulk" },
] as const;

/** The type that the path of a URL suggests. */
export function targetTypeOf(url: string): TargetType {
  const [withoutQuery = ""] = url.split("?");
  return endpoints.find(({ path }) => path.test(withoutQuery))?.type ?? "generic";
}

/** Why a target of this type can't have this URL, or null. */
export function targetTypeProblem(url: string, type: TargetType): Pick<Refusal, "message" | "cure"> | null {
  const endpoint = endpoints.find((candidate) => candidate.type === type);
  const hasNoIndex = type === "elasticsearch" && /^[^/]*\/\/[^/]*\/_bulk/.test(url);
  if (endpoint === undefined || (targetTypeOf(url) === type && !hasNoIndex)) return null;
  const message = hasNoIndex
    ? "The URL names no index"
    : `The URL is not an endpoint of ${targetTypeTitles[type]}`;
  return { message, cure: `Write it as ${endpoint.example}.` };
}

/** "ocsf", or "ocsf (Splunk HEC)". */
export function targetFormatText(type: TargetType, format: string): string {
  return type === "generic" ? format : `${format} (${targetTypeTitles[type]})`;
}

/** PEM. The certificate may be followed by its intermediates. */
export interface ClientCertificate {
  certificate: string;
  key: string;
}

export const targetFormats = ["ndjson", "ocsf"] as const;
export type TargetFormat = (typeof targetFormats)[number];

/** The event as an export has it, with number and hash. */
export function targetRow(format: TargetFormat, record: AuditRecord): string {
  const row = recordRow("ndjson", record);
  return format === "ocsf" ? ocsfRow({ row, seal: "" }) : row;
}

/** For the admin who adds a syslog target: the controller can't detect this loss. */
export const syslogSizeNote =
  'The server must accept long messages. In rsyslog set global(maxMessageSize="256k"), or it damages events of over 8 kB.';

/** Of the facility "log audit". */
const priorities: Record<AuditOutcome, number> = {
  done: 13 * 8 + 6,
  refused: 13 * 8 + 4,
  failed: 13 * 8 + 3,
};

/** A message as RFC 5424 has it. */
export function syslogMessage(
  record: AuditRecord,
  hostname: string,
  format: TargetFormat = "ndjson",
): string {
  const printable = (text: string, length: number) => text.replace(/[^!-~]/g, "").slice(0, length) || "-";
  const { at, action, outcome } = record;
  const head = [
    `<${priorities[outcome]}>1`,
    new Date(at).toISOString(),
    printable(hostname, 255),
    "bulkhead",
    "-",
    printable(action, 32),
    "-",
  ];
  return `${head.join(" ")} ${targetRow(format, record)}`;
}
