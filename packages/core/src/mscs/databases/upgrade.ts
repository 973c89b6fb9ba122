/** Decides whether a database can be upgraded to another major version, and what its clients will notice. */
import type { FindingMessage } from "../../fixes/finding.ts";
import { fixBy, showProblems } from "../../fixes/fix.ts";
import { defineMessages, formatList } from "../../fleet/index.ts";
import type { UpgradeFacts } from "../backups/messages.ts";
import { followersOf } from "../live/instances.ts";
import type { LiveDatabase } from "./database.ts";
import {
  type DatabaseSituation,
  databaseObjection,
  refuseLocked,
  refuseOffline,
  refuseOutdated,
  refuseUnready,
} from "./job-refusals.ts";
import { type DatabaseStepState, type DatabaseStepVerdict, judgeOffline, judgeOnline } from "./job-steps.ts";

const byHand = "Upgrade it by hand: see docs/guides/postgresql-upgrade.md.";

export const upgradeObjection = defineMessages({
  "no-replica": () => ({
    message: "Its replica could not take over now, and is the only other copy of the data.",
    ...fixBy("Find the cause", showProblems),
  }),
  "fixed-path": (field: string) => ({
    message: `The fleet file sets ${field}, which would still name the old version's files.`,
    fix: `Remove ${field}, and deploy the file. Or upgrade by hand: see docs/guides/postgresql-upgrade.md.`,
  }),
  "not-newer": (node: string, major: string) => ({
    message: `${node} already has PostgreSQL ${major}.`,
    fix: "Name a newer major version. A patch run installs minor versions.",
  }),
  "other-layout": (node: string) => ({
    message: `Its settings on ${node} are not in Debian's /etc/postgresql.`,
    fix: byHand,
  }),
  tablespaces: () => ({ message: "It has tablespaces, which Bulkhead cannot set aside.", fix: byHand }),
  occupied: (node: string, path: string) => ({
    message: `The new version needs ${path}, which exists on ${node}.`,
    fix: "If the package has created an empty cluster there, remove it with pg_dropcluster --stop. Otherwise move it away.",
  }),
  "no-room": (node: string, shortage: string) => ({
    message: `${node} could not hold a second copy of the data. ${shortage}`,
    fix: "The primary needs one for the rehearsal, and the replica keeps its old data.",
  }),
  unanswered: (message: string) => ({ message, fix: "Check that node, and try again." }),
});

const hasReplica = ({ instances, primary }: LiveDatabase): boolean =>
  instances.some(({ node, canBePromoted }) => node !== primary && canBePromoted);

/** Before the nodes are asked. */
export function refuseUpgrade(situation: DatabaseSituation): FindingMessage | null {
  const { database, live } = situation;
  const machines = [
    ...database.nodes,
    ...(database.group.backup?.machine ? [database.group.backup.machine] : []),
  ];
  const unready =
    refuseLocked(situation) ??
    refuseUnready(situation, database.nodes) ??
    refuseOffline(situation, machines) ??
    refuseOutdated(situation, machines);
  if (unready || !live) return unready;
  if (live.primary === null)
    return databaseObjection(followersOf(live.group).length > 0 ? "following" : "no-primary");
  if (!hasReplica(live)) return upgradeObjection("no-replica");
  const fixed = (["binDir", "configFile"] as const).find((field) => database.resource[field]);
  return fixed ? upgradeObjection("fixed-path", fixed) : null;
}

export function refuseUpgradeOn(node: string, facts: UpgradeFacts, version: number): FindingMessage | null {
  if (version <= Number(facts.major)) return upgradeObjection("not-newer", node, facts.major);
  if (!facts.isDebianCluster) return upgradeObjection("other-layout", node);
  if (facts.hasTablespaces) return upgradeObjection("tablespaces");
  if (facts.occupied !== null) return upgradeObjection("occupied", node, facts.occupied);
  return facts.shortage === null ? null : upgradeObjection("no-room", node, facts.shortage);
}

const say = defineMessages({
  moved: (node: string) => `The database has moved to ${node} since the rehearsal.`,
  "awaits-pair": () => "Waiting for a primary, and a replica that can take over.",
  "not-started": () => "The new version does not start. For the cause, run bulkhead logs.",
});

/** `primary` has rehearsed. Clients are disconnected only while the conversion can be expected to succeed. */
export function judgeStopForUpgrade(step: DatabaseStepState, primary: string): DatabaseStepVerdict {
  const { live } = step;
  if (!live || live.group.isOrderedOffline) return judgeOffline(step);
  if (live.primary === null || !hasReplica(live)) return { state: "blocked", message: say("awaits-pair") };
  return live.primary === primary
    ? judgeOffline(step)
    : { state: "failed", message: say("moved", live.primary) };
}

/** Only a recorded failure counts. A group also shows as failed while a node waits for its peer. */
export function judgeStartAfterUpgrade(step: DatabaseStepState): DatabaseStepVerdict {
  const group = step.live?.group;
  const hasFailed =
    group?.state === "failed" &&
    !group.isOrderedOffline &&
    group.resources.some(({ name, failCount }) => name === step.database.target.resource && failCount > 0);
  return hasFailed ? { state: "failed", message: say("not-started") } : judgeOnline(step);
}

/** From this version on, pg_upgrade keeps logical slots and the state of subscriptions. */
const keepsReplication = 17;

/** `facts` are the primary's. */
export function upgradeConsequences({ major, slots, subscriptions }: UpgradeFacts): string[] {
  const subscribed = (subscriptions ?? []).map(({ name, database }) => `${name} in ${database}`);
  const isKept = Number(major) >= keepsReplication;
  return [
    "The upgrade is rehearsed on a copy first, while the database runs.",
    "Clients are then disconnected, and cannot connect until the new version has started. If it doesn't start, the old version serves again.",
    "The database cannot fail over until the replica has been copied again.",
    `Backups of PostgreSQL ${major} stay in the repository until they expire. Restore them with bulkhead database copy.`,
    ...(slots?.length
      ? [
          `${isKept ? "Physical" : "All"} replication slots are removed, so their clients must start again. The slots are ${formatList(slots)}.`,
        ]
      : []),
    ...(subscribed.length > 0 && !isKept
      ? [`These subscriptions are disabled, and lose their position: ${formatList(subscribed)}.`]
      : []),
  ];
}
