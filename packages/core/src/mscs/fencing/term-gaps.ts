/** Determines whether both nodes could win the witness's term, which a takeover without fencing needs. */

import { termPort } from "../../fleet/index.ts";
import type { ProtectionGap } from "../live/protection.ts";
import type { GroupView } from "../live/view.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import { usesWitnessTerm } from "./needs.ts";

export function termGaps({ witness }: MscsPolicy, group: MscsGroup, seen: GroupView): ProtectionGap[] {
  const database = group.resources.find(usesWitnessTerm);
  const instances = seen.resources.find(({ name }) => name === database?.name)?.instances ?? [];
  const unready = instances.filter((instance) => instance.witness !== "ready");
  if (witness === null || unready.length === 0) return [];
  const silent = unready.filter((instance) => instance.witness === "silent").map(({ node }) => node);
  const key = `term ${group.name}`;
  if (silent.length === 0)
    return [
      {
        level: "unknown",
        key,
        text: `The nodes have not agreed on the witness's term for ${group.name} yet`,
      },
    ];
  return [
    {
      level: "fault",
      key,
      text: `Witness ${witness.node} does not answer ${silent.join(" and ")}: if a node fails now, ${group.name} stops committing. Open TCP port ${termPort} on it, and check its unit bulkhead-terms`,
    },
  ];
}
