/**
 * The placement guard: a pure function of intent and inventory that runs both when planning and when applying. The API, CLI and
 * console show its refusals in this order, starting with the wall.
 */
import type { Refusal } from "../../fleet/index.ts";
import { checkNumericNames, checkSameNames } from "../names.ts";
import type { Intent, Inventory } from "../types.ts";
import { checkAgents } from "./agent-checks.ts";
import { checkGroupInterfaces, checkHostInterfaces } from "./interface-checks.ts";
import { checkLimits, checkNames, checkR27, checkR28, checkR29 } from "./mscs-group-checks.ts";
import { checkGroupLinks, checkLinkedFailback, checkRuns } from "./mscs-link-checks.ts";
import { checkNetworks, checkR22, checkR23, checkR25 } from "./mscs-network-checks.ts";
import {
  checkFenceFallback,
  checkFencing,
  checkMirroredDisks,
  checkProtection,
  checkR21,
  checkR24,
  checkReplication,
  checkUnfencing,
  checkWatchdog,
  checkWitnessTerms,
} from "./mscs-pair-checks.ts";
import {
  checkNames as checkNetworkNames,
  checkR26,
  checkRequiredTypes,
  checkWeakDependencies,
} from "./mscs-resource-checks.ts";
import { checkEnrolled, checkSingleCluster } from "./node-checks.ts";
import { checkSecrets } from "./secret-checks.ts";
import { checkOutsideChecks, checkUses } from "./service-checks.ts";
import { checkR1, checkR2, checkR3, checkR4, checkR5 } from "./wall-checks.ts";
import { checkDedicatedIps, checkR6, checkR8, checkR15, checkR16, checkR18 } from "./wlbs-host-checks.ts";
import {
  checkIgnored,
  checkProbe,
  checkProbeText,
  checkR10,
  checkR11,
  checkR12,
  checkR13,
  checkR14,
  checkRuleHosts,
  checkSplitClients,
  checkUdpSessions,
} from "./wlbs-rule-checks.ts";
import {
  checkHeartbeatGroups,
  checkMulticastNeeds,
  checkR7,
  checkR9,
  checkVipSubnet,
  checkVips,
} from "./wlbs-vip-checks.ts";

type Check = (intent: Intent, inventory: Inventory) => Refusal[];

const checks: readonly Check[] = [
  checkR1,
  checkR2,
  checkR3,
  checkR4,
  checkR5,
  checkSameNames,
  checkEnrolled,
  checkAgents,
  checkSingleCluster,
  checkR6,
  checkDedicatedIps,
  checkVips,
  checkR7,
  checkHeartbeatGroups,
  checkMulticastNeeds,
  checkR8,
  checkNumericNames,
  checkR9,
  checkR10,
  checkR11,
  checkR12,
  checkRuleHosts,
  checkR13,
  checkR14,
  checkIgnored,
  checkProbe,
  checkProbeText,
  checkSplitClients,
  checkUdpSessions,
  checkHostInterfaces,
  checkR15,
  checkVipSubnet,
  checkR16,
  checkR18,
  checkR21,
  checkNetworks,
  checkR22,
  checkR23,
  checkR24,
  checkR25,
  checkGroupInterfaces,
  checkProtection,
  checkWitnessTerms,
  checkReplication,
  checkFencing,
  checkWatchdog,
  checkFenceFallback,
  checkMirroredDisks,
  checkUnfencing,
  checkSecrets,
  checkLimits,
  checkNames,
  checkR26,
  checkRequiredTypes,
  checkNetworkNames,
  checkWeakDependencies,
  checkR27,
  checkR28,
  checkR29,
  checkRuns,
  checkGroupLinks,
  checkLinkedFailback,
  checkUses,
  checkOutsideChecks,
];

/** Returns all refusals and warnings. An empty list means that the intent can be deployed. */
export function checkPlacement(intent: Intent, inventory: Inventory): Refusal[] {
  return checks.flatMap((check) => check(intent, inventory));
}

export function isBlocking(refusals: readonly Refusal[]): boolean {
  return refusals.some(({ severity }) => severity === "error");
}
