/** Cluster status, problems, history and heartbeats. These work even while hosts are offline. */
import type { FleetSnapshot, WlbsSnapshot } from "@bulkhead/api";
import { wlbsCommand } from "@bulkhead/core/fields";
import type { Command } from "commander";
import { deployed } from "../../fleet-names.ts";
import { printReport } from "../../output.ts";
import type { Session } from "../../session.ts";
import { parseHostSelector } from "./arguments.ts";
import { findingsOf, findingsText } from "./findings.ts";
import { heartbeatsText, historyText, queryText } from "./format.ts";
import { printResponses } from "./outcomes.ts";

export function addStatusCommands(wlbs: Command, session: Session): void {
  wlbs
    .command("query")
    .aliases(["show", "list", "ls"])
    .description(wlbsCommand("query").help)
    .argument("[cluster[:host]]", "a cluster or one of its hosts (default: all clusters)")
    .action(async (name?: string) => {
      const place = name === undefined ? undefined : parseHostSelector(name);
      if (place && place.host !== null)
        return printResponses(session, await session.api().wlbs.ask.query({ ...place, verb: "query" }));
      const fleet = await session.api().fleet.snapshot.query();
      const selected = place ? [deployed(fleet.wlbs, place.cluster, "WLBS cluster")] : fleet.wlbs;
      printReport(
        session.json(),
        selected,
        (list) => list.map((one) => queryText(one, fleet)).join("\n\n") || "No WLBS clusters yet.",
      );
    });
  addListCommand(wlbs, session, {
    verb: "history",
    description: "list a cluster's convergences, newest first, with their causes and members",
    of: ({ history }) => history,
    text: (cluster) => historyText(cluster),
  });
  addListCommand(wlbs, session, {
    verb: "findings",
    description: "list a cluster's problems with evidence and fixes; exits with 1 if any is an error",
    of: findingsOf,
    text: findingsText,
    isBad: (cluster, fleet) => findingsOf(cluster, fleet).some(({ severity }) => severity === "error"),
  });
  addListCommand(wlbs, session, {
    verb: "heartbeats",
    description: "show heartbeat loss and jitter between hosts; exits with 1 if a running host is not heard",
    of: ({ heartbeats }) => heartbeats,
    text: (cluster) => heartbeatsText(cluster),
    isBad: ({ heartbeats }) => heartbeats.some(({ verdict }) => verdict === "unheard"),
  });
}

interface ListCommand {
  verb: string;
  description: string;
  /** Returns the value that --json prints. */
  of(cluster: WlbsSnapshot, fleet: FleetSnapshot): unknown;
  text(cluster: WlbsSnapshot, fleet: FleetSnapshot): string;
  isBad?(cluster: WlbsSnapshot, fleet: FleetSnapshot): boolean;
}

function addListCommand(
  wlbs: Command,
  session: Session,
  { verb, description, of, text, isBad }: ListCommand,
): void {
  wlbs
    .command(verb)
    .description(description)
    .argument("<cluster>")
    .action(async (name: string) => {
      const fleet = await session.api().fleet.snapshot.query();
      const cluster = deployed(fleet.wlbs, name, "WLBS cluster");
      printReport(session.json(), of(cluster, fleet), () => text(cluster, fleet));
      if (isBad?.(cluster, fleet)) process.exitCode = 1;
    });
}
