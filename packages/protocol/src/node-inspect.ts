/** Parses the argument and the response of `node.inspect`, and the responses of `node.survey` and `mscs.backup`. */

import type { BackupReport } from "@bulkhead/core/mscs";
import { type Survey } from "@bulkhead/core/proposal";
import {
  backupReport,
  type MachineQuery,
  type MachineReport,
  machineQuery,
  machineReport,
  survey,
} from "@bulkhead/core/schema";
import type { Parsed } from "./parsed.ts";
import { readText } from "./read.ts";

export function parseMachineQuery(text: string): Parsed<MachineQuery> {
  return readText(text, machineQuery, { what: "query" });
}

export function parseMachineReport(data: unknown): Parsed<MachineReport> {
  return readText(JSON.stringify(data ?? null), machineReport, { what: "report" });
}

export function parseSurvey(data: unknown): Parsed<Survey> {
  return readText(JSON.stringify(data ?? null), survey, { what: "survey" });
}

export function parseBackupReport(data: unknown): Parsed<BackupReport> {
  return readText(JSON.stringify(data ?? null), backupReport, { what: "backup report" });
}
