/** Counts test results, and keeps the names of failed and skipped tests. */
import fs from "node:fs";
import { stripVTControlCharacters } from "node:util";
import type { JSONReport, JSONReportSuite } from "@playwright/test/reporter";
import type { JsonAssertionResult } from "vitest/node";
import type { VitestReport } from "./test-run/json-reporter.ts";

const playwrightStatus = { expected: "passed", flaky: "passed", skipped: "skipped", unexpected: "failed" };

export class Tally {
  passed = 0;
  readonly failed: string[] = [];
  readonly skipped: string[] = [];

  /** Counts a single check, such as types or lint. */
  record(name: string, isGood: boolean): void {
    if (isGood) this.passed++;
    else this.failed.push(name);
  }

  fail(name: string, message: string): void {
    this.failed.push(`${name}: ${reason(message)}`);
  }

  skip(name: string, reason: string): void {
    this.skipped.push(`${name}: ${reason}`);
  }

  /** Turns the skips that match into failures. */
  failSkipped(matches: (skip: string) => boolean): void {
    for (const skip of this.skipped.splice(0))
      if (matches(skip)) this.failed.push(`${skip} (skipped, which CI does not allow)`);
      else this.skipped.push(skip);
  }

  add({ passed, failed, skipped }: Tally): void {
    this.passed += passed;
    this.failed.push(...failed);
    this.skipped.push(...skipped);
  }

  /**
   * Counts a Vitest JSON report. Returns false if there is none, which means that the run itself failed. Vitest also reports
   * the tests that were not selected as skipped.
   */
  vitest(file: string, isSelected: (test: JsonAssertionResult) => boolean = () => true): boolean {
    const report = readJson(file) as Partial<VitestReport> | null;
    if (report === null) return false;
    for (const { place, message } of report.errors ?? []) this.fail(short(place), message);
    for (const suite of report.testResults ?? []) {
      for (const test of suite.assertionResults.filter((one) => one.status !== "skipped" || isSelected(one)))
        this.#count(
          test.status,
          `${short(suite.name)} > ${test.fullName}`,
          reason(test.failureMessages?.[0] ?? suite.message),
        );
    }
    return true;
  }

  /** Counts a Playwright JSON report. Returns false if there is none. */
  playwright(file: string): boolean {
    const report = readJson(file) as Partial<JSONReport> | null;
    if (report === null) return false;
    const walk = (suite: Partial<JSONReportSuite>, path: string): void => {
      for (const spec of suite.specs ?? []) {
        for (const test of spec.tests ?? []) {
          const status = playwrightStatus[test.status] ?? "failed";
          const errors = test.results.flatMap((result) => result.errors ?? []);
          this.#count(status, `${path} > ${spec.title}`, reason(errors[0]?.message));
        }
      }
      for (const child of suite.suites ?? []) walk(child, `${path}${path ? " > " : ""}${child.title}`);
    };
    for (const error of report.errors ?? []) this.fail("browser tests", error.message ?? "");
    walk(report, "");
    return true;
  }

  #count(status: string, name: string, why: string): void {
    if (status === "passed") this.passed++;
    else if (status === "failed") this.failed.push(why === "" ? name : `${name}: ${why}`);
    else this.skipped.push(name);
  }

  /** The totals come last, where other programs read them. */
  print(): void {
    for (const name of this.skipped) console.log(`skipped: ${name}`);
    for (const name of this.failed) console.log(`FAILED: ${name}`);
    const skipped = this.skipped.length > 0 ? `, ${this.skipped.length} skipped` : "";
    console.log(`${this.passed} passed, ${this.failed.length} failed${skipped}`);
  }
}

function readJson(file: string): unknown {
  try {
    return JSON.parse(fs.readFileSync(file, "utf8"));
  } catch {
    return null;
  }
}

const short = (name: string): string => name.replace(`${process.cwd()}/`, "");

/** A failure message on one line, for readers who see only the end of the output. Keeps its end, where programs print errors. */
function reason(message = ""): string {
  const plain = stripVTControlCharacters(message);
  const lines = plain.split("\n").filter((line) => line.trim() !== "" && !/^\s+at /.test(line));
  const text = lines.join(" ").replace(/\s+/g, " ").trim();
  return text.length > 600 ? `${text.slice(0, 200)} … ${text.slice(-400)}` : text;
}
