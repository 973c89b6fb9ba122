/** `bulkhead audit`: searches and exports the audit log. */

import fs from "node:fs";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import {
  type AuditFilter,
  type AuditRecord,
  auditFilterOptions,
  auditFilterQuery,
  auditFilterText,
  detailLine,
  fileFormats,
  readAuditFilter,
  shortenIds,
} from "@bulkhead/core/audit";
import { shellWord } from "@bulkhead/core/fleet";
import { type Command, Option } from "commander";
import { Failure } from "../failure.ts";
import { parseLimit } from "../option-values.ts";
import { print, table, timeText } from "../output.ts";
import type { Session } from "../session.ts";
import { writeFileStream } from "../terminal.ts";
import { addChecks } from "./audit-checks.ts";
import { addTargets, parseEventNumber } from "./audit-targets.ts";

export function addAudit(program: Command, session: Session): void {
  const audit = program.command("audit").description("search, export, verify and forward the audit log");
  addTargets(audit, session);
  const list = audit
    .command("list")
    .description("list audit events, newest first")
    .option("--limit <n>", "number of events to show, up to 500", parseLimit, 50)
    .action((options: Record<string, unknown> & { limit: number }) => listEvents(session, options));
  addFilterOptions(list);
  const file = audit
    .command("export")
    .description(
      "export the audit log, optionally filtered, to standard output or a file; the export includes its own event",
    )
    .addOption(new Option("--format <format>").choices(fileFormats).default("ndjson"))
    .option("-o, --output <file>", "output file (must not exist)")
    .option(
      "--after <n>",
      "export only events after this number, to continue an earlier export",
      parseEventNumber,
    )
    .action((options: ExportOptions) => exportLog(session, options));
  addFilterOptions(file);
  addChecks(audit, session);
}

function addFilterOptions(command: Command): void {
  for (const [name, { value, help }] of Object.entries(auditFilterOptions))
    command.option(`--${name} <${value}>`, help);
}

function parseFilter(options: Record<string, unknown>): AuditFilter {
  // The list shortens an ID with an ellipsis.
  const object = typeof options.object === "string" ? options.object.replace(/…$/, "*") : undefined;
  const read = readAuditFilter({ ...options, object }, Date.now());
  if ("problem" in read) throw new Failure(`${read.problem}.`, { exitCode: 2 });
  return read.filter;
}

async function listEvents(
  session: Session,
  { limit, ...options }: Record<string, unknown> & { limit: number },
): Promise<void> {
  const filter = parseFilter(options);
  const { audit } = session.api();
  const records = await audit.list.query({ ...filter, limit });
  if (records.length > 0 || session.json()) return print(session.json(), records, recordsText);
  const isAll = auditFilterText(filter) === "";
  print(false, isAll ? "Nothing has been recorded yet." : await audit.whyNone.query(filter), String);
}

function recordsText(records: readonly AuditRecord[]): string {
  const rows = records.map(({ seq, at, actor, action, object, outcome, detail }) => [
    String(seq),
    timeText(at),
    actor.name,
    action,
    shortenIds(object.name),
    outcome,
    detailLine(detail),
  ]);
  return table(["no.", "time", "actor", "action", "object", "outcome", "details"], rows);
}

interface ExportOptions extends Record<string, unknown> {
  format: string;
  output?: string;
  after?: number;
}

async function exportLog(session: Session, options: ExportOptions): Promise<void> {
  const { format, output, after } = options;
  const query = new URLSearchParams({
    format,
    ...auditFilterQuery(parseFilter(options)),
    ...(after === undefined ? {} : { after: String(after) }),
  });
  const { url, headers } = session.connection();
  const address = `${url}/api/audit/export?${query.toString()}`;
  const response = await fetch(address, { headers });
  if (!response.ok || response.body === null) throw await exportFailure(response);
  const source = Readable.fromWeb(response.body);
  if (output === undefined) return writeFileStream(source);
  await pipeline(source, fs.createWriteStream(output, { flags: "wx", mode: 0o600 }));
  print(
    session.json(),
    { file: output, format },
    () => `Exported to ${output}. To verify it, run: bulkhead audit verify ${shellWord(output)}`,
  );
}

/** 400 means an invalid filter and 404 means no matches. Both carry a message for the user. */
async function exportFailure(response: Response): Promise<Failure> {
  const text = await response.text();
  if (response.status !== 400 && response.status !== 404)
    return new Failure(`The controller refused the export (${response.status}): ${text.slice(0, 500)}`);
  const { message } = JSON.parse(text) as { message: string };
  return new Failure(message, { exitCode: response.status === 400 ? 2 : 1 });
}
