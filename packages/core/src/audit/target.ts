/** Where the audit log is sent as it grows, and how an event looks to a syslog server. */
import { isOwnMachine, readServerAddress, type ServerAddress } from "../fleet/index.ts";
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

export const targetFormats = ["ndjson", "ocsf"] as const;
export type TargetFormat = (typeof targetFormats)[number];

/** The event as an export has it, with number and hash. */
export function targetRow(format: TargetFormat, record: AuditRecord): string {
  const row = recordRow("ndjson", record);
  return format === "ocsf" ? ocsfRow({ row, seal: "" }) : row;
}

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
