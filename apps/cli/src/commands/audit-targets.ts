/** `bulkhead audit targets`, `send-to` and `stop-sending`: audit log forwarding. */

import type { AuditTargetView } from "@bulkhead/api";
import {
  syslogSizeNote,
  type TargetFormat,
  type TargetType,
  targetFormats,
  targetFormatText,
  targetTypes,
} from "@bulkhead/core/audit";
import { readLimited } from "@bulkhead/runtime/user-input";
import { type Command, InvalidArgumentError, Option } from "commander";
import { Failure } from "../failure.ts";
import { print, table, timeText } from "../output.ts";
import type { Session } from "../session.ts";

export function addTargets(audit: Command, session: Session): void {
  audit
    .command("targets")
    .description("list the targets that the log is forwarded to, with their delivery status")
    .action(async () => print(session.json(), await session.api().audit.targets.query(), targetsText));
  audit
    .command("send-to")
    .description(
      "forward the log and all new events to a syslog server, Splunk, Elasticsearch or an HTTP collector",
    )
    .argument("<url>", "syslog+tls://HOST:6514 or https://HOST/PATH")
    .addOption(
      new Option("--type <type>", "API of an HTTP target; inferred from the URL for a new target").choices(
        targetTypes,
      ),
    )
    .addOption(
      new Option(
        "--format <format>",
        "event format; defaults to the target's current format, or ndjson",
      ).choices(targetFormats),
    )
    .option("--ca <file>", "CA certificate (PEM) used to verify the server")
    .option("--cert <file>", "client certificate (PEM) to present to the server")
    .option("--key <file>", "private key for --cert, if it is in a separate file")
    .option("--no-cert", "remove the client certificate")
    .option(
      "--auth-file <file>",
      "file containing the bearer token, HEC token, API key, or USER:PASSWORD for Elasticsearch",
    )
    .addOption(new Option("--bearer-file <file>", "alias for --auth-file").conflicts("authFile"))
    .option("--after <n>", "start after this event number", parseEventNumber)
    .action(async (url: string, options: SendOptions) => {
      const { type, format, ca, authFile, bearerFile, after } = options;
      const [authority, token] = [ca, authFile ?? bearerFile].map((file) =>
        file === undefined ? file : readLimited(file),
      );
      const target = {
        url,
        type,
        format,
        authority,
        token,
        clientCertificate: readClientCertificate(options),
        after,
      };
      print(session.json(), await session.api().audit.sendTo.mutate(target), (saved) =>
        [
          `Sending to ${saved.url}. To check delivery, run: bulkhead audit targets`,
          ...certificateLines(saved),
          ...(/^syslog/i.test(saved.url) ? [syslogSizeNote] : []),
        ].join("\n"),
      );
    });
  audit
    .command("stop-sending")
    .description("stop forwarding the log to a target")
    .argument("<url>")
    .action(async (url: string) => {
      const done = await session.api().audit.stopSending.mutate({ url });
      print(session.json(), done, ({ stopped }) => `Stopped sending to ${stopped}.`);
    });
}

interface SendOptions {
  type?: TargetType;
  format?: TargetFormat;
  ca?: string;
  /** False when `--no-cert` is given. */
  cert?: string | false;
  key?: string;
  authFile?: string;
  bearerFile?: string;
  after?: number;
}

function readClientCertificate({ cert, key }: SendOptions) {
  if (typeof cert === "string") return { certificate: readLimited(cert), key: readLimited(key ?? cert) };
  if (key !== undefined) throw new Failure("--key requires --cert.", { exitCode: 2 });
  return cert === false ? null : undefined;
}

export function parseEventNumber(text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("Expected an event number, such as 1234.");
}

function targetsText(targets: readonly AuditTargetView[]): string {
  if (targets.length === 0) return "No audit log targets. To add one, run: bulkhead audit send-to URL";
  const rows = targets.map((target) => [
    target.url,
    targetFormatText(target.type, target.format),
    String(target.sentSeq),
    target.failing ? `failing since ${timeText(target.failing.since)}: ${target.failing.why}` : "delivering",
  ]);
  return [
    table(["target", "format", "last event sent", "state"], rows),
    ...targets.flatMap(certificateLines),
  ].join("\n");
}

function certificateLines({ url, clientCertificate }: AuditTargetView): string[] {
  if (!clientCertificate) return [];
  const { subject, fingerprint, expiresAt } = clientCertificate;
  return [`Client certificate for ${url}: ${subject}, valid until ${timeText(expiresAt)}, ${fingerprint}`];
}
