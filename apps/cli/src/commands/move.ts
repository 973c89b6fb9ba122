/** `bulkhead move`: `mscs move` without the tier's name. */
import { shellWord } from "@bulkhead/core/fleet";
import { fullName, isNode, nodeKinds, placeKinds, resolveName } from "@bulkhead/core/names";
import type { Command } from "commander";
import { Failure } from "../failure.ts";
import { loadNames } from "../fleet-names.ts";
import type { Session } from "../session.ts";
import { addVerb } from "./mscs/control.ts";

export function addMove(program: Command, session: Session): void {
  const move = program
    .command("move")
    .description("move a service to the other node of its pair")
    .argument("<service>", "a group, such as sql or data/sql")
    .hook("preAction", ({ args: [name = ""] }) => requireGroup(session, name));
  addVerb(move, session, "move");
}

/** Says what to run instead if the name is something that cannot move. */
async function requireGroup(session: Session, name: string): Promise<void> {
  const all = await loadNames(session);
  if (resolveName(all, name, ["group"]).length > 0) return;
  const [found] = resolveName(all, name, [...placeKinds, ...nodeKinds, "rule", "resource"]);
  if (found === undefined) return;
  const refuse = (message: string): never => {
    throw new Failure(message, { exitCode: 2, wantsHint: false });
  };
  if (isNode(found))
    refuse(
      `${found.name} is a node. To move all its services off it, run: bulkhead maintain ${shellWord(found.name)}`,
    );
  if (found.kind === "cluster" || found.kind === "rule")
    refuse(
      `${fullName(found)} cannot be moved: it runs on the hosts of a front cluster, which share its clients. To move the clients off one host, run: bulkhead maintain NODE`,
    );
  const groups = all
    .filter(({ kind, cluster }) => kind === "group" && cluster === found.cluster)
    .map(fullName)
    .filter((group) => found.kind === "pair" || fullName(found).startsWith(`${group}/`));
  refuse(
    `${fullName(found)} is a ${found.kind}, and only groups move. Specify a group: ${groups.join(", ") || "it has none"}.`,
  );
}
