/** `bulkhead show`: the details of anything that has a name. */

import type { FleetSnapshot } from "@bulkhead/api";
import { workerRole } from "@bulkhead/api/conditions";
import { percent } from "@bulkhead/core/format";
import { type FleetObject, fullName, isNode, resolveName } from "@bulkhead/core/names";
import type { Service } from "@bulkhead/core/services";
import type { Command } from "commander";
import { Failure } from "../failure.ts";
import { deployed, loadNames } from "../fleet-names.ts";
import { everyKind } from "../name-arguments.ts";
import { machineWord, printReport, table } from "../output.ts";
import type { Session } from "../session.ts";
import { isTerminal } from "../terminal.ts";
import { databaseOf } from "./database/find.ts";
import { databaseText } from "./database/format.ts";
import { groupTable, lagLines, showText } from "./mscs/format.ts";
import { showNode } from "./nodes-show.ts";
import { servicesNamed, statusReport } from "./status.ts";
import { queryText, ruleText } from "./wlbs/format.ts";

export function addShow(program: Command, session: Session): void {
  program
    .command("show")
    .description("show the details of a service, cluster, pair or node")
    .argument(
      "<name>",
      "a service (port rule, worker or group), cluster, pair or node; a resource shows its group",
    )
    .action(async (name: string) => {
      const [object] = resolveName(await loadNames(session), name, everyKind);
      if (object === undefined)
        throw new Failure(`Nothing is named ${name}. To list names, run bulkhead status or bulkhead nodes.`);
      if (isNode(object)) return await showNode(session, object.name);
      const fleet = await session.api().fleet.snapshot.query();
      if (object.kind === "cluster")
        return printReport(session.json(), deployed(fleet.wlbs, object.name, "WLBS cluster"), (cluster) =>
          queryText(cluster, fleet),
        );
      if (object.kind === "pair")
        return printReport(session.json(), deployed(fleet.mscs, object.name, "MSCS pair"), (pair) =>
          showText(pair, fleet),
        );
      await showService(session, fleet, object);
    });
}

async function showService(session: Session, fleet: FleetSnapshot, object: FleetObject): Promise<void> {
  const name = fullName(object).split("/").slice(0, 2).join("/");
  const services = servicesNamed(fleet.services, name);
  const status = session.json() ? "" : await statusReport(session, fleet, { name, services });
  for (const service of services) {
    const { tier, cluster, name: group } = service;
    const database = tier === "mscs" ? await databaseOf(session, { cluster, group }) : null;
    printReport(session.json(), database ? { ...service, database } : service, () =>
      [
        status,
        partsText(fleet, service, object),
        ...(database ? [databaseText(database, fleet.at)] : []),
      ].join("\n\n"),
    );
  }
}

function workerTable(nodes: Service["nodes"]): string {
  return table(
    ["host", "role", "details"],
    nodes.map((one) => [one.node, workerRole(one).toLowerCase(), one.detail ?? ""]),
  );
}

function partsText(
  fleet: FleetSnapshot,
  { tier, cluster, name, nodes, units, isWorker }: Service,
  { addresses }: FleetObject,
): string {
  const facts = [
    ...(addresses.length > 0 ? [`Address: ${addresses.join(", ")}`] : []),
    ...(units ? [`Unit: ${units.join(", ")}`] : []),
  ];
  if (tier === "mscs") {
    const pair = deployed(fleet.mscs, cluster, "MSCS pair");
    return [...facts, ...lagLines(pair, name), groupTable(pair, fleet, name)].join("\n");
  }
  if (isWorker) return [...facts, workerTable(nodes)].join("\n");
  const front = deployed(fleet.wlbs, cluster, "WLBS cluster");
  const rows = nodes.map(({ node, health, share, detail }) => [
    node,
    isTerminal() ? machineWord(fleet, node) : health,
    percent(share, 1),
    detail ?? "",
  ]);
  return [
    ...facts,
    `Rule: ${ruleText(front, deployed(front.rules, name, "port rule"))}`,
    table(["host", isTerminal() ? "state" : "health", "new clients", "details"], rows),
  ].join("\n");
}
