/** `bulkhead mscs foreign|adopt`: lists unmanaged pairs and previews their adoption. */
import fs from "node:fs";
import type { ForeignPairRow } from "@bulkhead/api";
import type { AdoptionItem, AdoptionReport } from "@bulkhead/core/mscs";
import type { Command } from "commander";
import { Failure } from "../../failure.ts";
import { ago, print } from "../../output.ts";
import type { Session } from "../../session.ts";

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
export function printAdoption(session: Session, report: AdoptionReport, output?: string): void {
  if (report.obstacles.length > 0) process.exitCode = 1;
  else if (output !== undefined) writeNewFile(output, report.fleetFile);
  print(session.json(), report, (value) => adoptionText(value, output));
}

/** Fails instead of overwriting an existing file. */
export function writeNewFile(file: string, text: string): void {
  try {
    fs.writeFileSync(file, text, { flag: "wx" });
  } catch (error) {
    const code = error instanceof Error && "code" in error ? String(error.code) : "error";
    throw new Failure(`Cannot write the fleet file section to ${file} (${code}).`);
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

function adoptionText(report: AdoptionReport, output?: string): string {
  const file = output === undefined ? ["", report.fleetFile.trimEnd()] : [`Written to ${output}.`];
  return [
    report.obstacles.length === 0
      ? `${report.pair} can be adopted. Add the section below to the fleet file and apply it.`
      : `${report.pair} cannot be adopted:`,
    ...report.obstacles.map((line) => `  ${line}`),
    ...section("managed as is", report.asIs),
    ...section("rewritten", report.changes),
    ...section("left untouched", report.kept),
    ...(report.obstacles.length === 0 ? file : []),
  ].join("\n");
}
