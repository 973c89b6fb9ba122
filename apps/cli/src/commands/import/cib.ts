/** `bulkhead import cib`: the adoption report and fleet file for a saved Pacemaker configuration. */
import { errorText, nameProblem } from "@bulkhead/core/fleet";
import type { SavedCibFindings } from "@bulkhead/pacemaker";
import type { Command } from "commander";
import { Failure } from "../../failure.ts";
import { displayName } from "../../fleet-file.ts";
import type { Session } from "../../session.ts";
import { printAdoption } from "../mscs/adopt.ts";
import { readInput } from "./read-input.ts";

const maxBytes = 20_000_000;

export function addImportCib(group: Command, session: Session): void {
  group
    .command("cib")
    .description("show what would change if Bulkhead adopted the pair in a saved Pacemaker configuration")
    .argument("<file>", `output of cibadmin --query, up to ${maxBytes / 1e6} MB, or - for standard input`)
    .option("-o, --output <file>", "write the fleet file to a new file")
    .option("--name <name>", "name of the pair (default: the cluster's name in the file)")
    .action(async (file: string, { output, name }: { output?: string; name?: string }) => {
      const problem = name === undefined ? null : nameProblem("cluster", name);
      if (problem !== null) throw new Failure(`${problem.message}. ${problem.fix}`, { exitCode: 2 });
      const { policy, ...report } = await findingsIn(file, name);
      const { formatPair } = await import("@bulkhead/spec");
      const marks = report.unknown.map(({ object, text }) => `#   ${object}: ${text}\n`).join("");
      const fleetFile = policy
        ? `# Not in a CIB, so check these:\n${marks}version: 1\n${formatPair(policy)}`
        : "";
      printAdoption(session, { ...report, fleetFile }, output);
    });
}

async function findingsIn(file: string, name: string | undefined): Promise<SavedCibFindings> {
  const text = await readInput(file, maxBytes);
  const { adoptSavedCib } = await import("@bulkhead/pacemaker");
  try {
    return adoptSavedCib(text, name);
  } catch (error) {
    throw new Failure(`Cannot import ${displayName(file)}: ${errorText(error)}`);
  }
}
