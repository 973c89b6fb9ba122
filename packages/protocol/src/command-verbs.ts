/** The commands and queries that a controller can send to an agent. */
import { wlbsActionVerbs, wlbsVerbs } from "@bulkhead/core/fields";

const pairVerbs = [
  "mscs.groups",
  "mscs.order",
  "mscs.whatIf",
  "mscs.drift",
  "mscs.adoption",
  "mscs.inspect",
  "mscs.agents",
  "mscs.testDevice",
  "mscs.fence",
  "mscs.wiring",
  "mscs.rejoin",
  "mscs.handover",
  "mscs.holdDemotion",
  "mscs.awaitWrites",
  "mscs.backup",
] as const;

const patchVerbs = [
  "patch.check",
  "patch.start",
  "patch.status",
  "patch.reboot",
  "patch.crash",
  "patch.release",
] as const;

/**
 * All arguments are strings.
 * - WLBS: `deadlineS` (drainstop, optional); `target` as "all", "all:PORT", "VIP:PORT" or "[v6]:PORT" (enable,
 *   disable, drain, queryport); `address` (ip2mac); `protocol`, `from` and `to` (filter).
 * - `mscs.order`: `order` is the command as JSON, and `by` and `id` are stored in its operation. Returns the
 *   operation as started (or as finished, if refused). Later progress appears in the status.
 * - `mscs.whatIf`: `event` is a `WhatIfEvent` as JSON. Returns Pacemaker's `Prediction`.
 * - `mscs.adoption`: returns `AdoptionFindings`.
 * - `mscs.inspect`: `policy` is an `MscsPolicy` as JSON. Returns the node facts that core's `validatePair` needs, or
 *   just their readiness part if `only` is "readiness".
 * - `mscs.agents`: returns the installed OCF agents or, given `agent`, that agent's metadata as fields.
 * - `patch.*`: `patch.check` and `patch.start` take `update` and
 *   optionally `script`. `patch.start` and `patch.status` take the update's `id`, and `patch.status` returns a
 *   `PatchReport`. `patch.reboot` takes the `bootId` of the boot to end.
 * - `patch.release`: it is `patch.start` for a `ReleaseCall`, given as JSON in `call`. Its
 *   `patch.check` has the `update` "release". With `restart` instead of `call`, it restarts the application. `settings` is then the
 *   ID that the policy's settings must have, or empty if it must have none.
 * - `mscs.fence`, `mscs.wiring`, `mscs.rejoin` and `patch.crash`: `mscs.fence` returns the `FenceReport`
 *   for an `id`. Given a `target`, it starts fencing that node, which must be drained unless `isServing` is "true". `mscs.wiring`
 *   returns `FenceWiring`. `mscs.rejoin` starts a Pacemaker that fencing has shut out.
 *   `patch.crash` is `patch.reboot` without a shutdown.
 * - `node.pools`, `mscs.handover` and `mscs.awaitWrites`: the first takes a `PoolRequest` as JSON
 *   in `request`. The second steers the operation `id`, if its order had `handover`: see `handover.ts` in `agents/mscs`. The third
 *   returns once the PostgreSQL of `group` accepts writes on that node, or after `limitMs`. `mscs.holdDemotion` comes with them: see
 *   `demotion-hold.ts` in `agents/mscs`.
 * - `mscs.backup`: returns the `BackupReport` of a `group` that runs on the node.
 * - `keepalived.*`: `keepalived.inspect` takes `ask`, a list of addresses to
 *   send ARP requests for, separated by spaces. `keepalived.switch` takes `step`. See `keepalived.ts`.
 * - `node.bundle`: returns the applied `BundleEnvelope`.
 * - `node.controllerBackup`: `request` is a `CopyRequest` as JSON.
 * - `node.database`: `request` is a `DatabaseRequest` as JSON.
 * - `node.inspect`: `query` is a `MachineQuery` as JSON. Returns a `MachineReport`.
 * - `node.logs`: `query` is a `JournalQuery` as JSON. Returns a `JournalPage`.
 * - `node.observe`: does nothing but name a stamp. With `depth` "health", it first runs its checks again, and with `now` at once.
 * - `node.restartUnit`: restarts `unit`, which a port rule of the applied policy must name.
 * - `node.survey` and `mscs.testDevice`: the first returns a `Survey`, optionally of an
 *   `address` and a site's `url`. The second asks a fence `device`, given as JSON, whether `target` is on. `sealed` has its password.
 * - `node.update`: `order` is the signed update command as JSON. Only for agents whose inventory includes `release`.
 *   The response confirms that the update has started, and the next inventory has the outcome.
 * - `node.usage`: returns a `UsageReport`, without counting updates if `updates` is "skip".
 * - `outside.check`: `checks` is a list of `OutsideCheck` as JSON. Returns a `CheckResult` for each.
 * - `wlbs.behind`: `hostIds` lists the hosts that have missed a release, with commas. `at` is the time in epoch ms. From agent level 2.
 */
export const commandVerbs = [
  ...wlbsVerbs.map((verb) => `wlbs.${verb}` as const),
  ...pairVerbs,
  ...patchVerbs,
  "keepalived.inspect" as const,
  "keepalived.switch" as const,
  "node.bundle" as const,
  "node.controllerBackup" as const,
  "node.database" as const,
  "node.inspect" as const,
  "node.logs" as const,
  "node.observe" as const,
  "node.pools" as const,
  "node.restartUnit" as const,
  "node.survey" as const,
  "node.update" as const,
  "node.usage" as const,
  "outside.check" as const,
  "wlbs.behind" as const,
];

export type CommandVerb = (typeof commandVerbs)[number];

/** The commands whose results name a stamp. */
export const stampedVerbs: readonly CommandVerb[] = [
  ...wlbsActionVerbs.map((verb) => `wlbs.${verb}` as const),
  "mscs.order",
  "node.observe",
];
