/** Decides whether one node of a pair runs a group, or could take it over. */
import { type FindingMessage } from "../fixes/finding.ts";
import { defineMessages, type Message, render } from "../fleet/index.ts";
import { takeoverObstacle } from "../mscs/checks/catalog.ts";
import type { GroupView, NodeView, ResourceView } from "../mscs/live/view.ts";
import type { NodeHealth } from "./service.ts";

/** Each phrase follows the node's name. */
const say = defineMessages({
  silent: () => "is not reporting",
  unclean: () => "has failed",
  down: () => "is down",
  paused: () => "is paused",
  "shutting-down": () => "is shutting down",
  joining: () => "is joining",
  changing: () => "is starting or stopping it",
  banned: () => "is banned from running it",
  "resource-failed": (resource: string) => `cannot run ${resource}`,
  "not-ready": (why: FindingMessage) => `is not ready: ${render(why).message}`,
});

export const notReporting: [NodeHealth, Message] = ["silent", say("silent")];

export function nodeFinding(
  pair: string,
  member: NodeView | undefined,
  seen: GroupView | undefined,
): [NodeHealth, Message | null] {
  if (!member || member.state === "unknown") return notReporting;
  const { name, state, isShuttingDown } = member;
  if (state === "unclean") return ["lost", say("unclean")];
  if (state === "down") return member.pause ? ["off", say("paused")] : ["lost", say("down")];
  if (!seen || state === "joining") return ["pending", say("joining")];
  const isOwner = seen.owner === name;
  const broken = established(seen).find((resource) =>
    isOwner
      ? resource.state === "failed"
      : resource.runs === undefined &&
        resource.failedOn?.some(({ node, hard, isAtStart }) => node === name && (hard !== null || isAtStart)),
  );
  if (broken) return ["fails", say("resource-failed", broken.name)];
  if (isOwner) return seen.state === "pending" ? ["pending", say("changing")] : ["works", null];
  if (state === "paused" || isShuttingDown) return ["off", say(isShuttingDown ? "shutting-down" : "paused")];
  if (seen.bans?.some(({ node }) => node === name)) return ["off", say("banned")];
  const obstacle = takeoverObstacle(pair, seen, name);
  if (obstacle === null) return ["works", null];
  return [obstacle.outlook === "stuck" ? "fails" : "pending", say("not-ready", obstacle.text)];
}

/** A resource on trial has no clients yet. */
export function established({ resources }: GroupView): ResourceView[] {
  return resources.filter(({ trial }) => trial === undefined);
}
