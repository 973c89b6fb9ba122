/** `bulkhead import keepalived`: converts the hosts' keepalived.conf files to a fleet file, and reports every line. */
import type { Machine } from "@bulkhead/core/keepalived";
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
      const [{ readHostFiles }, { importText }, { importKeepalived }] = await Promise.all([
        import("./keepalived-files.ts"),
        import("./keepalived-text.ts"),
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
