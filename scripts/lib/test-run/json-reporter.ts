/** Vitest's JSON report, plus the errors outside of tests. Its own omits those of a hook in `describe`, and unhandled ones. */
import { JsonReporter, type JsonTestResults, type SerializedError, type TestModule } from "vitest/node";

export interface VitestReport extends JsonTestResults {
  errors: { place: string; message: string }[];
}

export default class JsonReporterWithErrors extends JsonReporter {
  #errors: VitestReport["errors"] = [];

  override onTestRunEnd(
    files: readonly TestModule[],
    unhandled: readonly SerializedError[] = [],
  ): Promise<void> {
    const ofFiles = files.flatMap((file) =>
      [file, ...file.children.allSuites()]
        .flatMap((suite) => suite.errors())
        .map(({ message }) => ({ place: file.moduleId, message })),
    );
    this.#errors = [...ofFiles, ...unhandled.map(({ message }) => ({ place: "unhandled error", message }))];
    return super.onTestRunEnd(files);
  }

  override writeReport(report: string): Promise<void> {
    return super.writeReport(JSON.stringify({ ...(JSON.parse(report) as object), errors: this.#errors }));
  }
}
