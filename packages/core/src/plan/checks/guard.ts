/**
 * The placement guard: a pure function of intent and inventory that runs both when planning and when applying. The API, CLI and
 * console show its refusals in this order, starting with the wall.
 */

import type { Refusal } from "../../fleet/index.ts";
import { checkNumericNames, checkSameNames } from "../names.ts";
import type { RefusalMessage } from "../refusals.ts";
import type { Intent, Inventory } from "../types.ts";
import { checkAgents } from "./agent-checks.ts";
import { checkBackups } from "./backup-checks.ts";
import { checkGroupInterfaces, checkHostInterfaces } from "./interface-checks.ts";
import * as groups from "./mscs-group-checks.ts";
import * as links from "./mscs-link-checks.ts";
import * as networks from "./mscs-network-checks.ts";
import * as pairs from "./mscs-pair-checks.ts";
import * as resources from "./mscs-resource-checks.ts";
import { checkEnrolled, checkSingleCluster } from "./node-checks.ts";
import { checkSecrets } from "./secret-checks.ts";
import { checkOutsideChecks, checkUses } from "./service-checks.ts";
import { checkUnfencedGroups } from "./unfenced-group-checks.ts";
import * as wall from "./wall-checks.ts";
import * as hosts from "./wlbs-host-checks.ts";
import * as rules from "./wlbs-rule-checks.ts";
import * as vips from "./wlbs-vip-checks.ts";
import { checkWorkers } from "./wlbs-worker-checks.ts";

type Check = (intent: Intent, inventory: Inventory) => RefusalMessage[];

const checks: readonly Check[] = [
  wall.checkR1,
  wall.checkR2,
  wall.checkR3,
  wall.checkR4,
  wall.checkR5,
  checkSameNames,
  checkEnrolled,
  checkAgents,
  checkSingleCluster,
  hosts.checkR6,
  hosts.checkDedicatedIps,
  vips.checkVips,
  vips.checkR7,
  vips.checkHeartbeatGroups,
  vips.checkMulticastNeeds,
  hosts.checkR8,
  hosts.checkPartition,
  checkNumericNames,
  vips.checkR9,
  rules.checkR10,
  rules.checkR11,
  rules.checkR12,
  rules.checkRuleHosts,
  checkWorkers,
  rules.checkR13,
  rules.checkR14,
  rules.checkIgnored,
  rules.checkProbe,
  rules.checkProbeText,
  rules.checkSplitClients,
  rules.checkUdpSessions,
  checkHostInterfaces,
  hosts.checkR15,
  vips.checkVipSubnet,
  hosts.checkR16,
  hosts.checkR18,
  pairs.checkR21,
  networks.checkNetworks,
  networks.checkR22,
  networks.checkR23,
  pairs.checkR24,
  networks.checkR25,
  checkGroupInterfaces,
  pairs.checkProtection,
  pairs.checkWitnessTerms,
  checkUnfencedGroups,
  pairs.checkReplication,
  pairs.checkFencing,
  pairs.checkWatchdog,
  pairs.checkFenceFallback,
  pairs.checkMirroredDisks,
  pairs.checkUnfencing,
  checkSecrets,
  groups.checkLimits,
  groups.checkNames,
  resources.checkR26,
  resources.checkRequiredTypes,
  resources.checkNetworkNames,
  resources.checkWeakDependencies,
  groups.checkR27,
  groups.checkR28,
  groups.checkR29,
  links.checkRuns,
  links.checkGroupLinks,
  links.checkLinkedFailback,
  checkUses,
  checkOutsideChecks,
  checkBackups,
];

/** Returns all refusals and warnings. An empty list means that the intent can be deployed. */
export function checkPlacement(intent: Intent, inventory: Inventory): RefusalMessage[] {
  return checks.flatMap((check) => check(intent, inventory));
}

export function isBlocking(refusals: readonly Refusal[]): boolean {
  return refusals.some(({ severity }) => severity === "error");
}
