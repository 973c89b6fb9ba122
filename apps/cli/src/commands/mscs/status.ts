/** Pair status, history and drift. The controller answers these, so they work while nodes are offline. */

import { type Command, Option } from "commander";
import { deployed } from "../../fleet-names.ts";
import { parseLimit } from "../../option-values.ts";
import { print, printReport } from "../../output.ts";
import type { Session } from "../../session.ts";
import { importText, writeNewFile } from "./adopt.ts";
import { driftText, groupsText, historyText, showText } from "./format.ts";

const noPairsMessage = "No MSCS pairs yet.";

export function addStatusCommands(mscs: Command, session: Session): void {
  mscs
    .command("groups")
    .aliases(["list", "ls"])
    .description("show the groups and resources of one or all pairs")
    .argument("[pair]")
    .action(async (name?: string) => {
      const fleet = await session.api().fleet.snapshot.query();
      const selected = name === undefined ? fleet.mscs : [deployed(fleet.mscs, name, "MSCS pair")];
      printReport(
        session.json(),
        selected,
        (list) => list.map((pair) => groupsText(pair, fleet)).join("\n\n") || noPairsMessage,
      );
    });
  mscs
    .command("show")
    .alias("query")
    .description(
      "show the full status of one or all pairs; exits with 1 unless every pair is known to be protected",
    )
    .argument("[pair]")
    .action(async (name?: string) => {
      const fleet = await session.api().fleet.snapshot.query();
      const selected = name === undefined ? fleet.mscs : [deployed(fleet.mscs, name, "MSCS pair")];
      const value = name === undefined ? selected : selected[0];
      printReport(
        session.json(),
        value,
        () => selected.map((pair) => showText(pair, fleet)).join("\n\n") || noPairsMessage,
      );
      if (selected.some(({ protection }) => !protection.isProtected)) process.exitCode = 1;
    });
  addHistory(mscs, session);
  mscs
    .command("drift")
    .description("show manual changes to the Pacemaker configuration; exits with 1 if there are any")
    .argument("<pair>")
    .option("-o, --output <file>", "write a fleet file for this pair that includes the changes")
    .action(async (cluster: string, { output }: { output?: string }) => {
      if (output !== undefined) return importDrift(session, cluster, output);
      const answer = await session.api().mscs.drift.query({ cluster });
      printReport(session.json(), answer, driftText);
      if (answer.lines.length > 0) process.exitCode = 1;
    });
  mscs
    .command("agents")
    .description("list the resource agents installed on a pair, or show an agent's parameters")
    .argument("<pair>")
    .argument("[agent]", "for example ocf:heartbeat:nginx")
    .action((cluster: string, agent?: string) => showAgents(session, cluster, agent));
}

async function importDrift(session: Session, cluster: string, output: string): Promise<void> {
  const pair = deployed((await session.api().fleet.snapshot.query()).mscs, cluster, "MSCS pair");
  const node = pair.viewFrom ?? pair.nodes[0]?.name ?? "";
  const report = await session.api().mscs.adoption.query({ node });
  if (report.obstacles.length === 0) writeNewFile(output, report.fleetFile);
  print(session.json(), report, (value) => importText(value, output));
  if (report.obstacles.length > 0) process.exitCode = 1;
}

function addHistory(mscs: Command, session: Session): void {
  mscs
    .command("history")
    .description("list a pair's failovers, newest first")
    .argument("<pair>")
    .option("--group <group>", "show only this group")
    .option("--steps", "include every step", false)
    .addOption(
      new Option("--limit <n>", "number of failovers to show, up to 500").argParser(parseLimit).default(50),
    )
    .action(
      async (cluster: string, { group, steps, limit }: { group?: string; steps: boolean; limit: number }) => {
        const rows = await session.api().mscs.history.query({ cluster, group: group ?? null, limit });
        printReport(session.json(), rows, (list) => historyText(cluster, list, steps));
      },
    );
}

async function showAgents(session: Session, cluster: string, agent: string | undefined): Promise<void> {
  if (agent === undefined) {
    const list = await session.api().mscs.agents.query({ cluster });
    printReport(session.json(), list, (all) =>
      all.map((one) => `${one.agent}  ${one.title}`.trimEnd()).join("\n"),
    );
    return;
  }
  const form = await session.api().mscs.agentForm.query({ cluster, agent });
  printReport(session.json(), form, ({ title, help, fields }) =>
    [
      `${agent}: ${title}`,
      help,
      ...fields.map(({ name, isRequired, fallback, help: text }) => {
        const rest = isRequired
          ? "required"
          : fallback === null
            ? ""
            : `default ${typeof fallback === "string" ? fallback : JSON.stringify(fallback)}`;
        return `  ${name}${rest ? ` (${rest})` : ""}: ${text}`;
      }),
    ].join("\n"),
  );
}
