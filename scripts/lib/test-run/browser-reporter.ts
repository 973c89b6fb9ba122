/** A Playwright reporter that shows each test's result. */
import type { Reporter, TestCase, TestResult } from "@playwright/test/reporter";
import { showFailure, showResult } from "./progress.ts";

export default class BrowserReporter implements Reporter {
  onTestEnd({ title, location }: TestCase, { status, duration, errors }: TestResult): void {
    if (status === "passed") showResult(title, duration);
    else if (status !== "skipped")
      showFailure(
        `${location.file}:${location.line} > ${title}`,
        errors.map(({ message }) => message).join("\n"),
      );
  }
}
