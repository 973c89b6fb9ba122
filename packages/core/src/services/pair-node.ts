/** Decides whether one node of a pair runs a group, or could take it over. */
import { takeoverObstacle } from "../mscs/checks/catalog.ts";
import type { GroupView, NodeView, ResourceView } from "../mscs/live/view.ts";
import type { NodeHealth } from "./service.ts";

export const notReporting: [NodeHealth, string] = ["silent", "is not reporting"];

export function nodeFinding(
  pair: string,
  member: NodeView | undefined,
  seen: GroupView | undefined,
): [NodeHealth, string | null] {
  if (!member || member.state === "unknown") return notReporting;
  const { name, state, isShuttingDown } = member;
  if (state === "unclean") return ["lost", "has failed"];
  if (state === "down") return member.pause ? ["off", "is paused"] : ["lost", "is down"];
  if (!seen || state === "joining") return ["pending", "is joining"];
  const isOwner = seen.owner === name;
  const broken = established(seen).find((resource) =>
    isOwner
      ? resource.state === "failed"
      : resource.runs === undefined &&
        resource.failedOn?.some(({ node, hard, isAtStart }) => node === name && (hard !== null || isAtStart)),
  );
  if (broken) return ["fails", `cannot run ${broken.name}`];
  if (isOwner) return seen.state === "pending" ? ["pending", "is starting or stopping it"] : ["works", null];
  if (state === "paused" || isShuttingDown) return ["off", isShuttingDown ? "is shutting down" : "is paused"];
  if (seen.bans?.some(({ node }) => node === name)) return ["off", "is banned from running it"];
  const obstacle = takeoverObstacle(pair, seen, name);
  if (obstacle === null) return ["works", null];
  return [obstacle.outlook === "stuck" ? "fails" : "pending", `is not ready: ${obstacle.cause}`];
}

/** A resource on trial has no clients yet. */
export function established({ resources }: GroupView): ResourceView[] {
  return resources.filter(({ trial }) => trial === undefined);
}
