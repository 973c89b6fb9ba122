/** Renders a validation report as a self-contained, printable HTML page. */

import type { ValidationCategory, ValidationReport, ValidationTest } from "@bulkhead/core/mscs";
import { type ReportEntry, reportPage } from "../../../base/report-page.ts";

const marks: Record<ValidationTest["result"], string> = {
  pass: "Passed",
  warning: "Warning",
  fail: "Failed",
  skipped: "Skipped",
};

const categories: Record<ValidationCategory, string> = {
  inventory: "Inventory",
  network: "Network",
  storage: "Storage",
  configuration: "Configuration",
};

export function validationPage(report: ValidationReport): string {
  const { pair, nodes, at, by, result, tests, planHash, id } = report;
  const facts: [string, string][] = [
    ["Result", marks[result]],
    ["Nodes", nodes.join(", ")],
    ["Tested", `${new Date(at).toISOString()} by ${by}`],
    ["Subject", planHash === null ? "the pair as deployed" : `plan ${planHash}`],
    ["Tests", countText(tests)],
    ["Report", id],
  ];
  const sections = (Object.keys(categories) as ValidationCategory[]).map((category) => ({
    title: categories[category],
    entries: tests
      .filter((test) => test.category === category)
      .toSorted((a, b) => order.indexOf(a.result) - order.indexOf(b.result))
      .map(entryOf),
  }));
  return reportPage({
    title: `Validation of ${pair}`,
    mark: { tone: result, word: marks[result] },
    facts,
    sections,
  });
}

/** Results that need action come first. */
const order: ValidationTest["result"][] = ["fail", "warning", "skipped", "pass"];

function entryOf({ title, result, found, cure, node }: ValidationTest): ReportEntry {
  const where = node === null ? "" : ` on ${node}`;
  return { mark: { tone: result, word: marks[result] }, title: title + where, text: found, fix: cure };
}

function countText(tests: readonly ValidationTest[]): string {
  const count = (wanted: ValidationTest["result"]) => tests.filter(({ result }) => result === wanted).length;
  return `${count("pass")} passed, ${count("warning")} with a warning, ${count("fail")} failed, ${count("skipped")} skipped`;
}
