/** The targets that the audit log is forwarded to, and the syslog format of an event. */
import { isLoopbackHost, type RefusalText, readServerAddress, type ServerAddress } from "../fleet/index.ts";
import { recordRow } from "./export.ts";
import { ocsfRow } from "./ocsf.ts";
import type { AuditOutcome, AuditRecord } from "./types.ts";

const ports = { "syslog+tls": 6514, https: 443, http: 80 };
export type TargetAddress = ServerAddress<keyof typeof ports>;

/** Parses a target URL. Returns the address, or an error message without a final period. */
export function readTargetAddress(text: string): TargetAddress | string {
  const form = "Use the form syslog+tls://HOST:6514 or https://HOST/PATH, without a username or password";
  const found = readServerAddress(text, { ports, form });
  if (typeof found === "string") return found;
  if (found.protocol === "http" && !isLoopbackHost(found))
    return "Without TLS, anyone on the network path could read the log. Use https://";
  if (found.protocol === "syslog+tls" && found.path.length > 1) return "A syslog URL cannot have a path";
  return found;
}

/** The API of an HTTP target. `generic` sends one event per line, and is also the type of syslog targets. */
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
export function targetTypeProblem(
  url: string,
  type: TargetType,
): Pick<RefusalText, "message" | "fix"> | null {
  const endpoint = endpoints.find((candidate) => candidate.type === type);
  const hasNoIndex = type === "elasticsearch" && /^[^/]*\/\/[^/]*\/_bulk/.test(url);
  if (endpoint === undefined || (targetTypeOf(url) === type && !hasNoIndex)) return null;
  const message = hasNoIndex
    ? "The URL does not include an index"
    : `The URL is not a valid ${targetTypeTitles[type]} endpoint`;
  return { message, fix: `Use the form ${endpoint.example}.` };
}

/** For example "ocsf" or "ocsf (Splunk HEC)". */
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

/** The event as it appears in an export, with its sequence number and hash. */
export function targetRow(format: TargetFormat, record: AuditRecord): string {
  const row = recordRow("ndjson", record);
  return format === "ocsf" ? ocsfRow({ row, seal: "" }) : row;
}

/** Shown to the admin who adds a syslog target, because the controller can't detect truncation. */
export const syslogSizeNote =
  'The server must accept long messages. In rsyslog, set global(maxMessageSize="256k"), or events over 8 kB will be corrupted.';

/** Syslog priorities in facility 13, "log audit". */
const priorities: Record<AuditOutcome, number> = {
  done: 13 * 8 + 6,
  refused: 13 * 8 + 4,
  failed: 13 * 8 + 3,
};

/** Formats an event as an RFC 5424 message. */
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
