/** Finds replicated databases that wait for fencing, although their witness could decide. */

import { termPort } from "../fleet/index.ts";
import { type MscsPolicy, termObstacles, usesWitnessTerm } from "../mscs/index.ts";
import { createRisk } from "./create.ts";
import type { Risk } from "./risk.ts";

export function fencingWaitRisks({ cluster, engine, witness, groups }: MscsPolicy): Risk[] {
  if (engine === "adopted" || witness === null) return [];
  return groups.flatMap((group) =>
    group.resources
      .filter((item) => item.type === "replicatedPostgresql" && !usesWitnessTerm(item))
      .filter(({ name }) => termObstacles(name, group, groups).length === 0)
      .map(({ name }) =>
        createRisk(
          "waits-for-fencing",
          { kind: "mscs", name: cluster },
          {
            service: group.name,
            message: `If a node loses power together with its fence device, ${group.name} stops committing until that node is fenced another way.`,
            evidence: [`Resource ${name} waits for fencing.`],
            fix: `Open TCP port ${termPort} on ${witness.node}, and set waitForFencing: false for ${group.name}/${name}. That restarts nothing.`,
          },
        ),
      ),
  );
}
