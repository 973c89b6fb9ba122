/** Every problem code. docs/reference/problems.md is generated from this registry. Codes are part of the API: add new ones, but never rename one. */
import { controllerCodes } from "./codes/controller.ts";
import type { CodeEntry } from "./codes/entry.ts";
import { findingCodes } from "./codes/findings.ts";
import { hostCodes } from "./codes/hosts.ts";
import { internalCodes } from "./codes/internal.ts";
import { nodeCodes, wallCodes } from "./codes/nodes.ts";
import { pairCodes } from "./codes/pairs.ts";
import { riskCodes } from "./codes/risks.ts";
import { serviceCodes } from "./codes/services.ts";

export type HostCode = keyof typeof hostCodes;
export type FindingCode = keyof typeof findingCodes;
export type PairCode = keyof typeof pairCodes;
export type NodeCode = keyof typeof nodeCodes;
export type RiskCode = keyof typeof riskCodes;
export type ProblemCode =
  | keyof typeof serviceCodes
  | HostCode
  | FindingCode
  | PairCode
  | NodeCode
  | keyof typeof wallCodes
  | keyof typeof controllerCodes
  | keyof typeof internalCodes
  | RiskCode;

export const problemCodes: Readonly<Record<ProblemCode, CodeEntry>> = {
  ...serviceCodes,
  ...hostCodes,
  ...findingCodes,
  ...pairCodes,
  ...nodeCodes,
  ...wallCodes,
  ...controllerCodes,
  ...internalCodes,
  ...riskCodes,
};

export const isFindingCode = (code: string): code is FindingCode => Object.hasOwn(findingCodes, code);
export const isPairCode = (code: string): code is PairCode => Object.hasOwn(pairCodes, code);
export const isNodeCode = (code: string): code is NodeCode => Object.hasOwn(nodeCodes, code);

/** How long a `delayed` problem must last to open an incident. An agent restart takes less than this. */
export const incidentDelayMs = 15_000;
/** How long planned work may last before it alerts. It allows for the reboot of a server with slow firmware. */
export const plannedWorkMs = 15 * 60_000;
