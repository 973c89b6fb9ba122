/** What an editor or a spreadsheet did to an export when it saved the file: told from the first row. */
import { type ExportFormat, headerRow, rowEnd } from "./export.ts";
import { partHeaderRow } from "./part.ts";

/** Each takes back one habit of such programs, in the first line. */
const habits: [what: string, undo: (line: string) => string][] = [
  ["the commas became semicolons", (line) => (line.includes(",") ? line : line.replaceAll(";", ","))],
  ["the commas became tabs", (line) => (line.includes(",") ? line : line.replaceAll("\t", ","))],
  ["the cells were put in quotes", (line) => (line.startsWith("{") ? line : line.replaceAll('"', ""))],
];

/** Null: the text does not begin with the header of an export, whoever saved it. */
export function savedAgain(text: string): string | null {
  const isWide = text.includes("\0");
  const [, first = "", end] =
    /^([^\r\n]*)(\r\n|\r|\n)/.exec(isWide ? text.replace(/[\0\uFFFD]/g, "") : text) ?? [];
  const done = isWide ? ["its encoding became UTF-16"] : [];
  const mark = /^\uFEFF/;
  let line = first.replace(mark, "");
  for (const [what, undo] of habits) {
    const before = undo(line);
    if (before !== line) done.push(what);
    line = before;
  }
  const formats: ExportFormat[] = ["csv", "ndjson"];
  const headers = formats.flatMap((format) =>
    [headerRow(format), partHeaderRow(format)].map((header) => ({ format, header })),
  );
  const found = headers.find(({ header }) => line === header.replace(mark, ""));
  if (!found) return null;
  if (!isWide && mark.test(first) !== mark.test(found.header))
    done.unshift(
      `${mark.test(first) ? "a byte-order mark was added" : "the byte-order mark was taken away"}`,
    );
  if (end !== rowEnd(found.format)) done.push("the line ends were converted");
  return `a program has saved the file again, and ${done.join(", ")}. Check the file as it was exported, or export it again`;
}
