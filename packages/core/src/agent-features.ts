/**
 * The policy features added after version 0.1. Agents parse bundles strictly, so each reports the features that it supports, and a
 * plan that needs others is refused. Agents report these exact strings, so they must not change.
 */
import { featuresOf } from "./fleet/index.ts";
import { pairShape } from "./mscs/fields.ts";
import { clusterShape } from "./wlbs/fields.ts";

export const renumbering = "how to change the heartbeat addresses of a running pair";
export const namedSecrets = "named secrets";
/** The `patch.*` commands. */
export const patchRuns = "patch runs";
/** The command `patch.release`. */
export const releases = "releases";
/** The commands `mscs.fence`, `mscs.wiring`, `mscs.rejoin` and `patch.crash`. */
export const drills = "drills";
/** The command `node.logs`. */
export const nodeLogs = "node logs";
/** The command `node.restartUnit`. */
export const unitRestarts = "restarts of units";
/** The command `node.usage`. */
export const nodeUsage = "node usage";
/** The command `node.inspect`. */
export const nodeInspection = "node inspection";
/** The commands `node.survey` and `mscs.testDevice`. */
export const nodeSurvey = "node survey";
/** The `keepalived.*` commands. */
export const keepalivedSwitch = "the switch from keepalived";
/** The command `outside.check`. */
export const outsideChecks = "outside checks";
/** The commands `node.pools`, `mscs.handover`, `mscs.holdDemotion` and `mscs.awaitWrites`. */
export const poolPauses = "pauses of PgBouncer";
/** The command `mscs.backup`. */
export const backupChecks = "backup checks";
/** Restores that stop at a WAL record, and the requests that watch the backup machines. */
export const exactRestores = "exact restores";

export { managedDatabases } from "./mscs/databases/fields.ts";

/** All features of this version: those above, and everything that the schema marks as `later`. */
export const supportedFeatures: readonly string[] = [
  ...new Set([
    renumbering,
    namedSecrets,
    patchRuns,
    releases,
    drills,
    nodeLogs,
    unitRestarts,
    nodeUsage,
    nodeInspection,
    nodeSurvey,
    keepalivedSwitch,
    outsideChecks,
    poolPauses,
    backupChecks,
    exactRestores,
    ...featuresOf(clusterShape),
    ...featuresOf(pairShape),
  ]),
];
