/** `bulkhead mscs foreign|adopt`: lists unmanaged pairs and previews their adoption. */
import fs from "node:fs";
import type { ForeignPairRow } from "@bulkhead/api";
import { plural } from "@bulkhead/core/format";
import type { AdoptionItem, AdoptionReport } from "@bulkhead/core/mscs";
import type { Command } from "commander";
import { errorCode, Failure } from "../../failure.ts";
import { ago, print } from "../../output.ts";
import type { Session } from "../../session.ts";

/** A saved CIB also says what it leaves unknown. */
type Report = AdoptionReport & { unknown?: AdoptionItem[] };

export function addAdopt(mscs: Command, session: Session): void {
  mscs
    .command("foreign")
    .description("list pairs that were set up outside Bulkhead")
    .action(async () => {
      print(session.json(), await session.api().mscs.foreign.query(), foreignText);
    });
  mscs
    .command("adopt")
    .description("show what would change if Bulkhead adopted a node's pair (dry run)")
    .argument("<node>")
    .option("-o, --output <file>", "write the pair's fleet file section to a new file")
    .action(async (node: string, { output }: { output?: string }) => {
      printAdoption(session, await session.api().mscs.adoption.query({ node }), output);
    });
}

/** Writes the fleet file section to `output`, unless the pair cannot be adopted. */
export function printAdoption(session: Session, report: Report, output?: string): void {
  if (report.obstacles.length > 0) process.exitCode = 1;
  else if (output !== undefined) writeNewFile(output, report.fleetFile);
  print(session.json(), report, (value) => adoptionText(value, output));
}

/** Fails instead of overwriting an existing file. */
export function writeNewFile(file: string, text: string): void {
  try {
    fs.writeFileSync(file, text, { flag: "wx" });
  } catch (error) {
    throw new Failure(`Cannot write the fleet file section to ${file} (${errorCode(error)}).`);
  }
}

function foreignText(rows: readonly ForeignPairRow[]): string {
  if (rows.length === 0) return "No unmanaged pairs found.";
  return rows
    .map(({ cluster, nodes, pair, at }) => {
      const states = pair.view.nodes.map(({ name, state }) => `${name} ${state}`).join(", ");
      return `${cluster}: ${states || "nodes unknown"}; reported by ${nodes.join(", ")}, ${ago(at)}`;
    })
    .join("\n");
}

function section(title: string, items: readonly AdoptionItem[]): string[] {
  return items.length === 0 ? [] : [`${title}:`, ...items.map(({ object, text }) => `  ${object}: ${text}`)];
}

/** Describes the manual changes that are imported into the fleet file instead of being reverted. */
export function importText({ changes, kept, obstacles }: AdoptionReport, output: string): string {
  return [
    ...obstacles,
    ...section("imported", changes),
    ...section("not imported", kept),
    ...(obstacles.length > 0
      ? []
      : [`Written to ${output}. Replace the pair in your fleet file with it, then apply the fleet file.`]),
  ].join("\n");
}

function adoptionText(report: Report, output?: string): string {
  const { pair, obstacles, counts, unknown = [] } = report;
  const lists = [
    ...section("rewritten", report.changes),
    ...section("left untouched", report.kept),
    ...section("managed as is", report.asIs),
  ];
  if (obstacles.length > 0)
    return [`${pair} cannot be adopted:`, ...obstacles.map((line) => `  ${line}`), ...lists].join("\n");
  const share = counts
    ? `: ${counts.adopted} of ${plural(counts.resources, "resource")}, without a restart`
    : "";
  const next = `Add the pair to your fleet file, enroll both nodes, then plan and apply it.`;
  return [
    `${pair} can be adopted${share}.`,
    ...lists,
    ...section("not in the CIB", unknown),
    ...(output === undefined ? [next, "", report.fleetFile.trimEnd()] : [`Written to ${output}. ${next}`]),
  ].join("\n");
}
