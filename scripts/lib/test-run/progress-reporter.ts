/** A Vitest reporter that shows each failure at once. It names every test of a lab, and otherwise counts files. */
import type { Reporter, SerializedError, TestCase, TestModule, TestSpecification } from "vitest/node";
import { showFailure, showProgress, showResult } from "./progress.ts";

function errorText({ message, diff, stacks = [] }: SerializedError): string {
  const place = stacks.slice(0, 1).map(({ file, line }) => `at ${file}:${line}`);
  return [message, ...place, typeof diff === "string" ? diff : ""].join("\n");
}

export default class ProgressReporter implements Reporter {
  #files = 0;
  #done = 0;
  #namesEachTest = false;

  onTestRunStart(files: readonly TestSpecification[]): void {
    this.#files = files.length;
    this.#namesEachTest = files.every(({ moduleId }) => moduleId.includes("/e2e/src/"));
  }

  onTestCaseResult(test: TestCase): void {
    const { state, errors = [] } = test.result();
    const name = `${test.module.relativeModuleId} > ${test.fullName}`;
    if (state === "failed") showFailure(name, errors.map(errorText).join("\n"));
    else if (state === "passed" && this.#namesEachTest)
      showResult(test.fullName, test.diagnostic()?.duration ?? 0);
  }

  onTestModuleEnd(file: TestModule): void {
    for (const error of [file, ...file.children.allSuites()].flatMap((suite) => suite.errors()))
      showFailure(file.relativeModuleId, errorText(error));
    const quarters = (): number => Math.floor((4 * this.#done) / this.#files);
    const before = quarters();
    this.#done += 1;
    if (!this.#namesEachTest && quarters() > before)
      showProgress(`    ${this.#done} of ${this.#files} files`);
  }
}
