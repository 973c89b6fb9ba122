/** Refuses a node that goes from one pair straight to another, which is what renaming a pair does. */
import { defineMessages } from "../../fleet/index.ts";
import { type RefusalMessage, refs, refusal } from "../refusals.ts";
import type { Intent } from "../types.ts";

const say = defineMessages({
  "pair-renamed": (old: string, name: string, moved: string[]) =>
    refusal("B-pair-rename", [["mscs-cluster", name]], {
      message: `This plan moves ${moved.join(" and ")} from the running pair ${old} to ${name}, which can split the pair and stop its services`,
      reason:
        "Corosync's key and certificates belong to the pair's name. Nodes get them one at a time, so the other node can fence the first one.",
      mentions: refs("mscs-cluster", [old]),
      fix: `Keep the name ${old}. If its services may stop, remove the pair in one deployment, and add ${name} in the next.`,
    }),
});

export function checkPairRenames(deployed: Intent | null, intent: Intent): RefusalMessage[] {
  return Object.entries(deployed?.mscs ?? {}).flatMap(([old, before]) =>
    Object.entries(intent.mscs).flatMap(([name, { nodes }]) => {
      const moved = name === old ? [] : nodes.filter((node) => before.nodes.includes(node));
      return moved.length === 0 ? [] : say("pair-renamed", old, name, moved);
    }),
  );
}
