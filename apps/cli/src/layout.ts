/** Fits text and tables to a width. Nothing is cut off: what doesn't fit continues on the next line. */

type Row = readonly string[];

const gap = "  ";
/** A narrower column of prose is harder to read than a line of its own. */
const proseWidthMin = 28;

/** A word, or a whole command, which must stay on one line to be copied. */
const unbreakable =
  / *(?:(?:(?<=\brun: )|(?:bulkhead(?:-agent)?|systemctl|journalctl|cibadmin|curl|sudo) ).+?(?:[.,](?= )|(?= to )|$)|\d+ (?:%|m?s|min|[kMG]B)(?!\w)\S*|[^ ]+)/g;

function wrapLine(line: string, width: number, indent = ""): string[] {
  if (line.length <= width) return [line];
  const [first = "", ...pieces] = line.match(unbreakable) ?? [];
  const lines = [first];
  for (const piece of pieces) {
    const word = piece.trimStart();
    if (`${lines.at(-1)}${piece}`.length <= width) lines[lines.length - 1] += piece;
    else lines.push(`${indent.length + word.length > width ? indent.slice(0, 2) : indent}${word}`);
  }
  return lines;
}

/** A line that begins with a label continues below its value, and any other is indented. */
export function wrap(text: string, width: number): string {
  return text
    .split("\n")
    .flatMap((line) => {
      const [lead = ""] = /^ +[A-Z][a-z ]{1,10}: +|^\w[\w ]{1,9} {2,}|^ +(\| )?/.exec(line) ?? [];
      return wrapLine(line, width, " ".repeat(Math.min(lead.length || 2, width / 2)));
    })
    .join("\n");
}

/** A log has no commands to copy, so it breaks at any space, and within a word that is longer than a line. */
export function wrapLog(text: string, width: number): string {
  const indent = "    ";
  const room = Math.max(1, width - indent.length);
  const piece = new RegExp(`.{1,${room}}(?: |$)|.{${room}}`, "gu");
  const wrapped = (line: string): string =>
    (line.match(piece) ?? []).map((part) => part.trimEnd()).join(`\n${indent}`);
  return text
    .split("\n")
    .map((line) => (line.length <= width ? line : wrapped(line)))
    .join("\n");
}

const widthsOf = (head: Row, rows: readonly Row[]): number[] =>
  head.map((title, column) => Math.max(title.length, ...rows.map((row) => row[column]?.length ?? 0)));

const lineOf = (cells: Row, widths: readonly number[]): string =>
  cells
    .map((cell, column) => cell.padEnd(widths[column] ?? 0))
    .join(gap)
    .trimEnd();

/** Columns are as wide as their widest cell, and each row is one line. */
export function plainTable(head: Row, rows: readonly Row[]): string {
  const widths = widthsOf(head, rows);
  return [head.map((title) => title.toUpperCase()), ...rows].map((row) => lineOf(row, widths)).join("\n");
}

/** Long cells wrap. If that is not enough, the last columns go below their row. */
export function fittedTable(head: Row, rows: readonly Row[], width: number): string {
  const widths = fittedWidths(head, rows, width);
  const linesOf = (row: Row): string[] => {
    const cells = widths.map((own, column) => wrapLine(row[column] ?? "", own));
    const length = Math.max(...cells.map((lines) => lines.length));
    return Array.from({ length }, (_, at) =>
      lineOf(
        cells.map((lines) => lines[at] ?? ""),
        widths,
      ),
    );
  };
  const below = (row: Row): string[] => {
    const rest = row.flatMap((cell, column) =>
      column < widths.length || cell === ""
        ? []
        : [head[column] ? `${head[column].toLowerCase()}: ${cell}` : cell],
    );
    return rest.length === 0 ? [] : wrapLine(`    ${rest.join("; ")}`, width, "    ");
  };
  return [
    ...linesOf(head.map((title) => title.toUpperCase())),
    ...rows.flatMap((row) => [...linesOf(row), ...below(row)]),
  ].join("\n");
}

/** The widths of as many columns as fit. */
function fittedWidths(head: Row, rows: readonly Row[], width: number): number[] {
  const full = widthsOf(head, rows);
  const widths = full.map((own, column) => {
    const words = rows.flatMap((row) => row[column]?.match(unbreakable) ?? []);
    return Math.min(
      own,
      words.reduce((most, { length }) => Math.max(most, length), proseWidthMin),
    );
  });
  const spare = (): number => widths.reduce((left, own) => left - own - gap.length, width + gap.length);
  while (widths.length > 1 && spare() < 0) widths.pop();
  for (const [column, own] of widths.entries())
    widths[column] = Math.min(full[column] ?? 0, own + Math.max(0, spare()));
  return widths;
}
