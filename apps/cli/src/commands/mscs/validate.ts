/** `bulkhead mscs validate|validations`: the equivalent of Test-Cluster. */

import { howToFix } from "@bulkhead/core/fleet";
import type { ValidationReport, ValidationTest } from "@bulkhead/core/mscs";
import type { Command } from "commander";
import { saveHtmlReport } from "../../html-report.ts";
import { findPlanId, idPrefix } from "../../ids.ts";
import { printReport, table } from "../../output.ts";
import type { Session } from "../../session.ts";

export function addValidate(mscs: Command, session: Session): void {
  mscs
    .command("validate")
    .description("test a pair's inventory, network, storage and configuration; exits with 1 if a test fails")
    .argument("<pair>")
    .option("--plan <id>", "validate the pair as it would be after applying this plan", idPrefix)
    .option("--html <file>", "also save the report as HTML (the file must not exist)")
    .action(async (cluster: string, { plan, html }: { plan?: string; html?: string }) => {
      const planId = plan === undefined ? null : await findPlanId(session.api(), plan);
      const report = await session.api().mscs.validate.mutate({ cluster, planId });
      printReport(session.json(), report, reportText);
      if (html !== undefined) await saveHtmlReport(session, `/api/validation/${report.id}.html`, html);
      if (report.result === "fail") process.exitCode = 1;
    });
  mscs
    .command("validations")
    .description("list past validation reports, newest first")
    .argument("[pair]")
    .action(async (cluster?: string) => {
      const rows = await session.api().mscs.validations.query({ cluster: cluster ?? null });
      printReport(session.json(), rows, listText);
    });
}

const resultLabels: Record<ValidationTest["result"], string> = {
  pass: "pass   ",
  warning: "WARNING",
  fail: "FAIL   ",
  skipped: "skipped",
};

function reportText({ pair, nodes, result, tests, at, by }: ValidationReport): string {
  const count = (wanted: ValidationTest["result"]) => tests.filter((test) => test.result === wanted).length;
  const categories = [...new Set(tests.map(({ category }) => category))];
  const lines = categories.flatMap((category) => [
    `\n${category}`,
    ...tests.filter((test) => test.category === category).flatMap(testLines),
  ]);
  return [
    `${pair} (${nodes.join(", ")}): ${result}, tested ${new Date(at).toISOString()} by ${by}`,
    `${count("pass")} passed, ${count("warning")} with warnings, ${count("fail")} failed, ${count("skipped")} skipped`,
    ...lines,
  ].join("\n");
}

function testLines({ result, title, found, cure, node }: ValidationTest): string[] {
  const where = node === null ? "" : ` on ${node}`;
  const head = `  ${resultLabels[result]}  ${title}${where}`;
  if (result === "pass") return [head];
  const indent = (text: string) => text.replaceAll("\n", "\n           ");
  return [
    head,
    `           ${indent(found)}`,
    ...(cure === null ? [] : [`           ${howToFix} ${indent(cure)}`]),
  ];
}

function listText(rows: readonly ValidationReport[]): string {
  if (rows.length === 0) return "No validation reports yet. To create one, run: bulkhead mscs validate PAIR";
  return table(
    ["tested", "pair", "result", "by", "plan", "id"],
    rows.map(({ at, pair, result, by, planHash, id }) => [
      new Date(at).toISOString(),
      pair,
      result,
      by,
      planHash?.slice(0, 12) ?? "-",
      id,
    ]),
  );
}
