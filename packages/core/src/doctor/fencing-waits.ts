/** Finds groups that wait longer for fencing than they need to. */

import { termPort } from "../fleet/index.ts";
import {
  attemptParameter,
  limitedAttempts,
  type MscsPolicy,
  needsFencing,
  shortAttemptS,
  termObstacles,
  usesWitnessTerm,
} from "../mscs/index.ts";
import { createRisk } from "./create.ts";
import type { Risk } from "./risk.ts";

export function fencingWaitRisks(policy: MscsPolicy): Risk[] {
  return policy.engine === "adopted" ? [] : [...waitingDatabases(policy), ...slowFallback(policy)];
}

function slowFallback({ cluster, fencing, groups, nodes, tokenMs }: MscsPolicy): Risk[] {
  const isUnlimited = nodes.some(({ node }) => limitedAttempts(fencing, node)[0] === false);
  if (!isUnlimited || !needsFencing(groups)) return [];
  return [
    createRisk(
      "slow-fence-fallback",
      { kind: "mscs", name: cluster },
      {
        message:
          "If a node is lost together with its first fence device, the failover waits a minute or more for that device.",
        evidence: [`${fencing?.agent} has no ${attemptParameter}.`],
        fix: `Add ${attemptParameter}: ${shortAttemptS(tokenMs)}s to mscs.${cluster}.fencing.parameters. Then run a drill, to see that the device is fast enough.`,
      },
    ),
  ];
}

function waitingDatabases({ cluster, witness, groups }: MscsPolicy): Risk[] {
  if (witness === null) return [];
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
