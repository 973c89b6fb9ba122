/** B-unfenced-group: only a group without lasting data may fail over without fencing. */
import { defineMessages } from "../../fleet/index.ts";
import { groupObstacles, hasWitnessTerm, type TermObstacle } from "../../mscs/index.ts";
import { type RefusalMessage, refusal } from "../refusals.ts";
import type { Intent } from "../types.ts";
import { eachGroup, type GroupContext, groupObjects } from "./iteration.ts";

function refuse(
  at: GroupContext,
  about: string[],
  [obstacle, reason, fix]: [string, string, string],
): ReturnType<typeof refusal> {
  return refusal("B-unfenced-group", groupObjects(at), {
    about,
    message: `Group ${at.name} does not wait for fencing, but ${obstacle}`,
    reason,
    fix: `${fix}, or omit waitForFencing.`,
  });
}

const say = defineMessages({
  adopted: (at: GroupContext) =>
    refuse(
      at,
      ["engine"],
      [
        "its pair is adopted",
        "Bulkhead does not manage the quorum of an adopted pair.",
        "Use a pair that Bulkhead sets up",
      ],
    ),
  "no-witness": (at: GroupContext) =>
    refuse(
      at,
      ["witness"],
      [
        "its pair has no witness",
        "If the nodes lose contact, both would keep running the group.",
        `Set witness under mscs.${at.cluster}`,
      ],
    ),
  database: (at: GroupContext, name: string) =>
    refuse(
      at,
      ["resource", name],
      [
        `its database ${name} does`,
        "A replicated database has its own setting, with which it loses no commit.",
        `Move the field to the resource ${name}`,
      ],
    ),
  data: (at: GroupContext, name: string) =>
    refuse(
      at,
      ["resource", name],
      [
        `${name} holds data`,
        "Without fencing, a group can briefly run on both nodes, which would destroy that data.",
        `Move ${name} to another group`,
      ],
    ),
  tied: (at: GroupContext, { kind, name }: TermObstacle) =>
    refuse(
      at,
      [kind, name],
      [
        `it is tied to ${name}, which does`,
        "Groups that are tied by dependsOn or runsWith fail over together.",
        "Remove that link",
      ],
    ),
});

export function checkUnfencedGroups(intent: Intent): RefusalMessage[] {
  return eachGroup(intent, (at) => {
    const { pair, group, name } = at;
    if (group.waitForFencing !== false || hasWitnessTerm(group)) return [];
    if (pair.engine === "adopted") return say("adopted", at);
    if (pair.witness === null) return say("no-witness", at);
    const groups = Object.entries(pair.groups).map(([each, fields]) => ({ ...fields, name: each }));
    return groupObstacles({ ...group, name }, groups).map((obstacle) => {
      if (obstacle.kind !== "resource") return say("tied", at, obstacle);
      const { type } = group.resources.find((resource) => resource.name === obstacle.name) ?? {};
      return say(type === "replicatedPostgresql" ? "database" : "data", at, obstacle.name);
    });
  });
}
