/** The lab's CLI: `up` starts the lab, and the other commands control a running one. */

import { Command, Option } from "commander";
import { requestLab } from "./client.ts";
import type { LabRequest } from "./control.ts";
import { errorText } from "./error-text.ts";
import { type FabricOptions, runFabric } from "./fabric.ts";
import { preflight } from "./preflight.ts";
import { type LinkName, linkNames, pairChoices, type Tier } from "./topology.ts";
import { type UpOptions, up } from "./up.ts";

// After a plain `su`, root keeps the user's PATH, which lacks the sbin directories.
process.env["PATH"] = `${process.env["PATH"] ?? "/usr/bin:/bin"}:/usr/sbin:/sbin`;

const program = new Command("lab")
  .description("Run a fleet in network namespaces on this machine.")
  .enablePositionalOptions();

interface DataOption {
  data: string;
}

function command(name: string, description: string): Command {
  return program.command(name).description(description).option("--data <dir>", "data directory", ".bulkhead");
}

async function sendAndPrint(options: DataOption, request: LabRequest): Promise<void> {
  const answer = await requestLab(options.data, request);
  console.log(JSON.stringify(answer, null, 2));
  if (!answer.ok) process.exitCode = 1;
}

const pairsOption = () =>
  new Option(
    "--pairs <how>",
    "which back-tier pairs to run (default: those kept in the data directory, or recommended)",
  ).choices(pairChoices);

/** Busy machines need a longer token timeout than the default of 1000 ms. */
const tokenOption = () =>
  new Option("--token-ms <ms>", "Corosync token timeout of the pairs").argParser(Number).default(null);

command("up", "run the lab in the foreground")
  .addOption(pairsOption())
  .addOption(tokenOption())
  .option("--router", "add a router, with a client and two observers behind it", false)
  .option("--lifeline", "exit when standard input closes", false)
  .option("--no-fleet", "only boot the nodes; do not enroll them or apply the fleet file")
  .option(
    "--system <dir>",
    "base the nodes on the system in this root directory instead of this machine",
    "/",
  )
  .action(async ({ data, ...options }: DataOption & Omit<UpOptions, "dataDir">) => {
    process.exit(await up({ dataDir: data, ...options }));
  });

program
  .command("check")
  .description("check whether this machine can run the lab")
  .action(async () => console.log(JSON.stringify(await preflight(), null, 2)));

program
  .command("fabric", { hidden: true })
  .requiredOption("--data <dir>")
  .requiredOption("--tiers <list>")
  .addOption(pairsOption())
  .addOption(tokenOption())
  .option("--router", "add a router, with a client and two observers behind it", false)
  .option("--no-fleet")
  .requiredOption("--system <dir>")
  .addOption(new Option("--control-group <name>").default(null))
  .action(
    async ({
      tiers,
      data,
      ...options
    }: DataOption & Omit<FabricOptions, "dataDir" | "tiers"> & { tiers: string }) => {
      await runFabric({ dataDir: data, tiers: tiers.split(",") as Tier[], ...options });
    },
  );

command("status", "list the nodes and their state").action((options: DataOption) =>
  sendAndPrint(options, { verb: "status" }),
);
command("traffic", "show the client's traffic statistics").action((options: DataOption) =>
  sendAndPrint(options, { verb: "traffic" }),
);

const faults = {
  kill: "cut the power to a node",
  freeze: "suspend all processes on a node",
  heal: "clear all faults on a node",
} as const;

for (const verb of ["kill", "freeze", "heal"] as const) {
  command(verb, faults[verb])
    .argument("<node>")
    .action((node: string, options: DataOption) => sendAndPrint(options, { verb, node }));
}

command("cut", "unplug a node's network cable")
  .argument("<node>")
  .addOption(
    new Option("--link <interface>", "interface to disconnect")
      .choices([...linkNames, "all"])
      .default("eth0"),
  )
  .action((node: string, { link, ...options }: DataOption & { link: LinkName | "all" }) =>
    sendAndPrint(options, { verb: "cut", node, link }),
  );

command("kill-process", "send SIGKILL to all processes with this name")
  .argument("<node>")
  .argument("<name>")
  .action((node: string, name: string, options: DataOption) =>
    sendAndPrint(options, { verb: "kill-process", node, name }),
  );

command("fill", "fill the lab disk that contains a directory")
  .argument("<node>")
  .argument("<path>")
  .action((node: string, path: string, options: DataOption) =>
    sendAndPrint(options, { verb: "fill", node, path }),
  );

command("exec", "run a command on a node")
  .argument("<node>")
  .argument("<argv...>")
  .passThroughOptions()
  .action(async (node: string, argv: string[], options: DataOption) => {
    // Installing a role's packages can take longer than the default of a minute.
    const answer = await requestLab(options.data, { verb: "exec", node, argv, timeoutMs: 480_000 });
    if (!answer.ok) throw new Error(String(answer["error"]));
    process.stdout.write(String(answer["stdout"]));
    process.stderr.write(String(answer["stderr"]));
    process.exitCode = Number(answer["code"]);
  });

program.parseAsync().catch((error: unknown) => {
  console.error(errorText(error));
  process.exit(1);
});
