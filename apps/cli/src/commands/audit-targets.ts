/** `bulkhead audit targets`, `send-to` and `stop-sending`: where the audit log is sent. */
import fs from "node:fs";
import type { AuditTargetView } from "@bulkhead/api";
import {
  syslogSizeNote,
  type TargetFormat,
  type TargetType,
  targetFormats,
  targetFormatText,
  targetTypes,
} from "@bulkhead/core/audit";
import { type Command, InvalidArgumentError, Option } from "commander";
import { Failure } from "../failure.ts";
import { print, table, timeText } from "../output.ts";
import type { Session } from "../session.ts";

export function addTargets(audit: Command, session: Session): void {
  audit
    .command("targets")
    .description("where the log is sent as it grows, and whether it arrives")
    .action(async () => print(session.json(), await session.api().audit.targets.query(), targetsText));
  audit
    .command("send-to")
    .description(
      "send the log, and each new event, to a syslog server, Splunk, Elasticsearch or an HTTP collector",
    )
    .argument("<url>", "syslog+tls://HOST:6514 or https://HOST/PATH")
    .addOption(
      new Option("--type <type>", "API of an HTTP target; for a new one it follows from the URL").choices(
        targetTypes,
      ),
    )
    .addOption(
      new Option("--format <format>", "ndjson, unless the target has another").choices(targetFormats),
    )
    .option("--ca <file>", "certificate (PEM) of the authority that the server's certificate is from")
    .option("--cert <file>", "client certificate (PEM) to present to the server")
    .option("--key <file>", "its private key, unless that is in the same file")
    .option("--no-cert", "remove the client certificate")
    .option(
      "--auth-file <file>",
      "file with the bearer token, HEC token, API key, or USER:PASSWORD for Elasticsearch",
    )
    .addOption(new Option("--bearer-file <file>", "the same as --auth-file").conflicts("authFile"))
    .option("--after <n>", "begin behind this event", eventNumber)
    .action(async (url: string, options: SendOptions) => {
      const { type, format, ca, authFile, bearerFile, after } = options;
      const [authority, token] = [ca, authFile ?? bearerFile].map((file) =>
        file === undefined ? file : read(file),
      );
      const target = {
        url,
        type,
        format,
        authority,
        token,
        clientCertificate: clientCertificateOf(options),
        after,
      };
      print(session.json(), await session.api().audit.sendTo.mutate(target), (made) =>
        [
          `Sending to ${made.url}. See: bulkhead audit targets`,
          ...certificateLines(made),
          ...(/^syslog/i.test(made.url) ? [syslogSizeNote] : []),
        ].join("\n"),
      );
    });
  audit
    .command("stop-sending")
    .description("no longer send the log there")
    .argument("<url>")
    .action(async (url: string) => {
      const done = await session.api().audit.stopSending.mutate({ url });
      print(session.json(), done, ({ stopped }) => `Nothing more is sent to ${stopped}.`);
    });
}

interface SendOptions {
  type?: TargetType;
  format?: TargetFormat;
  ca?: string;
  /** False = `--no-cert`. */
  cert?: string | false;
  key?: string;
  authFile?: string;
  bearerFile?: string;
  after?: number;
}

const read = (file: string): string => fs.readFileSync(file, "utf8");

function clientCertificateOf({ cert, key }: SendOptions) {
  if (typeof cert === "string") return { certificate: read(cert), key: read(key ?? cert) };
  if (key !== undefined) throw new Failure("--key needs --cert.", { exitCode: 2 });
  return cert === false ? null : undefined;
}

export function eventNumber(text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("Write the number of an event, for example 1234.");
}

function targetsText(targets: readonly AuditTargetView[]): string {
  if (targets.length === 0) return "The audit log is sent nowhere. Begin with: bulkhead audit send-to URL";
  const rows = targets.map((target) => [
    target.url,
    targetFormatText(target.type, target.format),
    String(target.sentSeq),
    target.failing ? `fails since ${timeText(target.failing.since)}: ${target.failing.why}` : "arrives",
  ]);
  return [
    table(["to", "format", "last event there", "state"], rows),
    ...targets.flatMap(certificateLines),
  ].join("\n");
}

function certificateLines({ url, clientCertificate }: AuditTargetView): string[] {
  if (!clientCertificate) return [];
  const { subject, fingerprint, expiresAt } = clientCertificate;
  return [`Client certificate for ${url}: ${subject}, valid until ${timeText(expiresAt)}, ${fingerprint}`];
}
