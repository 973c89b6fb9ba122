/** Formats the report of `import keepalived`. */
import { escapeControls, formatList, shellLine, shellWord } from "@bulkhead/core/fleet";
import { verdictTitles } from "@bulkhead/core/keepalived";
import type { KeepalivedImport } from "@bulkhead/spec/keepalived";

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [`${title}:`, ...lines.map((line) => `  ${escapeControls(line)}`), ""];

/** Warnings come last, so that they stay visible in a terminal. */
export function importText(
  { clusters, fleetFile, missing, warnings, items }: KeepalivedImport,
  output?: string,
): string {
  const report = Object.entries(verdictTitles).flatMap(([verdict, title]) => {
    const own = items.filter((item) => item.verdict === verdict);
    const width = own.reduce((max, { file, line }) => Math.max(max, `${file}:${line}`.length), 0);
    const lines = own.flatMap(({ file, line, statement, note }) => [
      `${`${file}:${line}`.padEnd(width)}  ${statement}`,
      ...(note === "" ? [] : [`${" ".repeat(width)}    ${note}`]),
    ]);
    return section(`${title} (${own.length})`, lines);
  });
  const attention = [...section("Check before you switch", warnings), ...section("Missing", missing)];
  if (clusters.length === 0)
    return [
      ...report,
      ...attention,
      "Nothing to import: the files have no virtual IP that a cluster could serve.",
    ].join("\n");
  const only = ["-f", output ?? "FILE", "--only", ...clusters];
  return [
    ...report,
    ...(output === undefined ? [fleetFile] : []),
    ...attention,
    output === undefined
      ? "To save the fleet file, add -o FILE."
      : `Wrote ${formatList(clusters)} to ${output}.`,
    "It has only what was imported. --only adds that to your fleet, and keeps your other clusters and pairs:",
    `  bulkhead plan ${shellLine(only)}`,
    `  bulkhead apply ${shellLine(only)}`,
    "keepalived keeps serving until you run:",
    ...clusters.map((name) => `  bulkhead wlbs switch ${shellWord(name)}`),
  ].join("\n");
}
