/** A Vitest reporter for runs with many files. It prints a line after each tenth of them, and names a failed file at once. */
import type { Reporter, TestModule, TestSpecification } from "vitest/node";

export default class ProgressReporter implements Reporter {
  #files = 0;
  #done = 0;
  #failed = 0;

  onTestRunStart(files: readonly TestSpecification[]): void {
    this.#files = files.length;
  }

  onTestModuleEnd(file: TestModule): void {
    const tenths = () => Math.floor((10 * this.#done) / this.#files);
    const before = tenths();
    this.#done += 1;
    if (file.state() === "failed") {
      this.#failed += 1;
      console.log(`  ✗ ${file.relativeModuleId}`);
    }
    if (tenths() === before) return;
    const failed = this.#failed === 0 ? "" : `, ${this.#failed} failed`;
    console.log(`    ${this.#done} of ${this.#files} files${failed}`);
  }
}
