/** `bulkhead import keepalived`: converts the hosts' keepalived.conf files to a fleet file, and reports every line. */
import { escapeControls, formatList } from "@bulkhead/core/fleet";
import type { Machine, Verdict } from "@bulkhead/core/keepalived";
import type { KeepalivedImport } from "@bulkhead/spec/keepalived";
import type { Command } from "commander";
import { toFailure } from "../../failure.ts";
import { print } from "../../output.ts";
import type { Session } from "../../session.ts";
import { writeLine } from "../../terminal.ts";
import { writeNewFile } from "../mscs/adopt.ts";

interface Options {
  output?: string;
  name?: string;
  hosts?: string[];
  offline: boolean;
}

export function addImportKeepalived(group: Command, session: Session): void {
  group
    .command("keepalived")
    .description("convert keepalived.conf files to a front cluster, and report what becomes of each line")
    .argument("<files...>", "one file per host, as FILE or HOST=FILE, or - for standard input")
    .option("-o, --output <file>", "write the fleet file to a new file")
    .option("--name <name>", "name of the cluster (default: from the hosts' names)")
    .option("--hosts <nodes...>", "the hosts that the files don't identify")
    .option("--offline", "don't ask the controller for the enrolled machines", false)
    .action(async (args: string[], { output, offline, ...given }: Options) => {
      const [{ readHostFiles }, { importKeepalived }] = await Promise.all([
        import("./keepalived-files.ts"),
        import("@bulkhead/spec/keepalived"),
      ]);
      const files = await readHostFiles(args);
      const machines = offline ? null : await enrolledMachines(session);
      const result = importKeepalived({ files, machines, ...given });
      if (result.clusters.length === 0) process.exitCode = 1;
      else if (output !== undefined) writeNewFile(output, result.fleetFile);
      print(session.json(), result, () => importText(result, output));
    });
}

/** Null if there is no controller to ask. */
async function enrolledMachines(session: Session): Promise<Machine[] | null> {
  try {
    return await session.api().nodes.list.query();
  } catch (error) {
    const failure = toFailure(error, session.contactedUrl());
    const [reason] = failure.message.split("\n");
    writeLine(`Importing without the enrolled machines. ${reason}\n`, "stderr");
    return null;
  }
}

const verdictTitles: Record<Verdict, string> = {
  "taken-over": "Taken over",
  "behaves-differently": "Behaves differently",
  "no-equivalent": "No equivalent",
};

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [`${title}:`, ...lines.map((line) => `  ${escapeControls(line)}`), ""];

/** What needs attention comes last, where a terminal shows it. */
function importText(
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
  const only = `-f ${output ?? "FILE"} --only ${clusters.join(" ")}`;
  return [
    ...report,
    ...(output === undefined ? [fleetFile] : []),
    ...attention,
    output === undefined
      ? "To save the fleet file, add -o FILE."
      : `Wrote ${formatList(clusters)} to ${output}.`,
    "It has only what was imported. --only adds that to your fleet, and keeps your other clusters and pairs:",
    `  bulkhead plan ${only}`,
    `  bulkhead apply ${only}`,
    "keepalived keeps serving until you run:",
    ...clusters.map((name) => `  bulkhead wlbs switch ${name}`),
  ].join("\n");
}
