/** Finds the log of a service's PostgreSQL server. */

import { serverLogName } from "@bulkhead/core/fields";
import { shellLine } from "@bulkhead/core/fleet";
import { nodeKinds, resolveName } from "@bulkhead/core/names";
import { Failure } from "../../failure.ts";
import { loadNames } from "../../fleet-names.ts";
import type { Session } from "../../session.ts";
import { writeLine } from "../../terminal.ts";
import { groupNamed, idOf } from "./find.ts";

/** Null unless the name is a group's. A node of the same name wins, as it always has. */
export async function findServerLog(
  session: Session,
  name: string,
  chosenUnit?: string,
): Promise<{ name: string; unit: string } | null> {
  const all = await loadNames(session);
  const target = resolveName(all, name, nodeKinds).length > 0 ? null : groupNamed(all, name);
  if (target === null) return null;
  const pair = (await session.api().fleet.snapshot.query()).mscs.find((one) => one.name === target.cluster);
  const nodes = pair?.nodes.map((node) => node.name) ?? [];
  const server = pair?.groups
    .find((one) => one.name === target.group)
    ?.resources.find(({ type }) => type === "postgresql" || type === "replicatedPostgresql");
  const seen = pair?.view?.groups.find((one) => one.name === target.group);
  // A server that doesn't start has no owner, and its log is needed most.
  const node = seen?.resources.find((one) => one.name === server?.name)?.owner ?? seen?.owner ?? nodes[0];
  if (server === undefined || node === undefined)
    throw new Failure(
      `${idOf(target)} has no PostgreSQL server. Name one of its nodes instead: ${nodes.join(", ")}.`,
      { wantsHint: false },
    );
  if (chosenUnit !== undefined) return { name: node, unit: chosenUnit };
  const unit = serverLogName(target.group, server.name);
  const other = nodes.find((each) => each !== node) ?? node;
  if (!session.json())
    writeLine(
      `The log of PostgreSQL on ${node}. For the other node: bulkhead logs ${shellLine([other, "--unit", unit])}`,
      "stderr",
    );
  return { name: node, unit };
}
