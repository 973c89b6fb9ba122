/** Formats JSON for short diffs: a value that is at most `width` characters long stays on one line. */
export function formatJson(value: unknown, width: number): string {
  const line = JSON.stringify(value);
  if (line.length <= width || typeof value !== "object" || value === null) return line;
  const isList = Array.isArray(value);
  const members = Object.entries(value)
    .map(([key, member]) => (isList ? "" : `${JSON.stringify(key)}: `) + formatJson(member, width))
    .join(",\n")
    .replace(/^/gm, "\t");
  return isList ? `[\n${members}\n]` : `{\n${members}\n}`;
}
