/** `bulkhead import cib`: the adoption report and fleet file for a saved Pacemaker configuration. */
import type { Command } from "commander";
import type { Session } from "../../session.ts";
import { printAdoption } from "../mscs/adopt.ts";
import { readInput } from "./read-input.ts";

const maxBytes = 20_000_000;

export function addImportCib(group: Command, session: Session): void {
  group
    .command("cib")
    .description("show what would change if Bulkhead adopted the pair in a saved Pacemaker configuration")
    .argument("<file>", `output of cibadmin --query, up to ${maxBytes / 1e6} MB, or - for standard input`)
    .option("-o, --output <file>", "write the pair's fleet file section to a new file")
    .option("--name <name>", "name of the pair (default: the cluster's name in the file)")
    .action(async (file: string, { output, name }: { output?: string; name?: string }) => {
      const text = await readInput(file, maxBytes);
      const [{ adoptionReport }, { parseXml, readCib, sectionItems }, { formatPair }] = await Promise.all([
        import("@bulkhead/core/mscs"),
        import("@bulkhead/pacemaker"),
        import("@bulkhead/spec"),
      ]);
      const cib = parseXml(text, "cib");
      const parsed = readCib(cib);
      const { policy, ...report } = adoptionReport({
        ...parsed,
        cluster: name ?? parsed.model.properties["cluster-name"] ?? "pair",
        nodes: sectionItems(cib, "nodes").map(({ attributes }, index) => ({
          name: attributes["uname"] ?? "",
          nodeId: index + 1,
          addresses: [],
        })),
        networks: [],
        witness: null,
        tokenMs: 3000,
      });
      printAdoption(session, { ...report, fleetFile: policy ? formatPair(policy) : "" }, output);
    });
}
