/**
 * Vitest's JSON report, plus the errors outside of tests, and the values that differ in a failed comparison. Its own omits the
 * errors of a hook in `describe`, and unhandled ones.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { stripVTControlCharacters } from "node:util";
import { JsonReporter, type JsonTestResults, type SerializedError, type TestModule } from "vitest/node";

const changesMax = 20;

export interface VitestReport extends JsonTestResults {
  errors: { place: string; message: string }[];
}

/** The changed lines of a diff, each run of them after the line that opens its object or array. */
function changesIn(diff: string): string[] {
  const lines = stripVTControlCharacters(diff).split("\n");
  const isChanged = (line: string): boolean => /^[+-] /.test(line);
  const openerOf = (index: number): number =>
    lines.findLastIndex((line, at) => at < index && /[[{]$/.test(line));
  const changed = lines.flatMap((line, index) => (isChanged(line) ? [index] : [])).slice(0, changesMax);
  return [...new Set(changed.flatMap((index) => [openerOf(index), index]))].flatMap(
    (index) => lines[index] ?? [],
  );
}

export default class JsonReporterWithErrors extends JsonReporter {
  override async onTestRunEnd(
    files: readonly TestModule[],
    unhandled: readonly SerializedError[] = [],
  ): Promise<void> {
    const ofFiles = files.flatMap((file) =>
      [file, ...file.children.allSuites()]
        .flatMap((suite) => suite.errors())
        .map(({ message }) => ({ place: file.moduleId, message })),
    );
    const errors = [...ofFiles, ...unhandled.map(({ message }) => ({ place: "unhandled error", message }))];
    for (const test of files.flatMap((file) => [...file.children.allTests("failed")]))
      for (const error of test.result().errors ?? [])
        if (typeof error.diff === "string")
          error.stack = [error.message, ...changesIn(error.diff)].join("\n");
    await super.onTestRunEnd(files);
    const { json: path } = this.ctx.config.outputFile as { json: string };
    writeFileSync(path, JSON.stringify({ ...(JSON.parse(readFileSync(path, "utf8")) as object), errors }));
  }
}
