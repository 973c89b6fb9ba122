/** `bulkhead move`: moves a worker, or a group as `mscs move` does. */
import { shellWord } from "@bulkhead/core/fleet";
import { type FleetObject, fullName, isNode, nodeKinds, placeKinds, resolveName } from "@bulkhead/core/names";
import type { Command } from "commander";
import { Failure } from "../failure.ts";
import { loadNames } from "../fleet-names.ts";
import { printReport } from "../output.ts";
import type { Session } from "../session.ts";
import { addVerb, type CommandOptions, runCommand } from "./mscs/control.ts";
import { parseObject } from "./mscs/object-argument.ts";
import { setExitCode } from "./wlbs/outcomes.ts";

export function addMove(program: Command, session: Session): void {
  const move = program
    .command("move")
    .description("move a group to the other node of its pair, or a worker to another host")
    .argument("<service>", "a group, such as sql or data/sql, or a worker, such as web/jobs")
    .hook("preAction", ({ args: [name = ""] }) => requireMovable(session, name));
  addVerb(move, session, "move");
  move.action(async (name: string, given: CommandOptions) => {
    const [found] = resolveName(await loadNames(session), name, ["group", "worker"]);
    if (found?.kind === "worker") return await moveWorker(session, found, given);
    await runCommand(session, "move", { target: parseObject(name, ["group"]), mode: null, given });
  });
}

async function moveWorker(session: Session, worker: FleetObject, given: CommandOptions): Promise<void> {
  if (!given.wait || given.deadline !== undefined || given.longTransactions !== undefined)
    throw new Failure(
      `${fullName(worker)} is a worker. --no-wait, --deadline and --long-transactions apply only to groups.`,
      { exitCode: 2, wantsHint: false },
    );
  const request = { cluster: worker.cluster ?? "", worker: worker.name, to: given.to ?? null };
  let outcome = await session.api().wlbs.moveWorker.mutate(request);
  // The old host can take longer to finish its work than one request may last.
  while (outcome.code === "draining")
    outcome = await session.api().wlbs.moveWorker.mutate({ ...request, to: outcome.node });
  printReport(session.json(), outcome, ({ message }) => message);
  setExitCode([outcome]);
}

/** Says what to run instead if the name is something that cannot move. */
async function requireMovable(session: Session, name: string): Promise<void> {
  const all = await loadNames(session);
  if (resolveName(all, name, ["group", "worker"]).length > 0) return;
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
