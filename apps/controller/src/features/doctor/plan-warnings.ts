/** Plans the deployed fleet file again, with today's checks and inventory. Nothing is stored. */
import type { Actor } from "@bulkhead/api";
import { type Member, planRisks, type Risk, uncheckedPart } from "@bulkhead/core/doctor";
import type { Refusal } from "@bulkhead/core/fleet";
import type { Place } from "@bulkhead/core/problems";
import { withoutLiteralsOf } from "@bulkhead/core/secrets";
import { planIntent } from "../deployments/planning/plans.ts";
import { readFleet } from "../deployments/planning/read-fleet.ts";
import type { Sources } from "./sources.ts";

/** Has no limits, because all readers share the result. */
const actor: Actor = { kind: "token", id: "doctor", name: "doctor" };

/** Null if the file cannot be parsed. */
export async function deployedWarnings(sources: Sources): Promise<Refusal[] | null> {
  const yaml = sources.fleetCache.applied?.row.yaml;
  if (yaml === undefined) return [];
  const parsed = await readFleet(yaml, [yaml]);
  if (!parsed.ok) return null;
  const planner = { ...sources, ...sources.secrets };
  const { report } = await planIntent(planner, parsed.intent, {
    actor,
    override: ["R32"],
    scope: null,
    earlier: null,
    keepsSecrets: true,
  });
  return withoutLiteralsOf(parsed.intent, [...report.refusals, ...(parsed.warnings ?? [])]);
}

export function warningsOf(
  place: Place,
  members: readonly Member[],
  warnings: readonly Refusal[] | null,
): Risk[] {
  if (warnings === null)
    return [uncheckedPart(place, "plan", "This version cannot read the deployed fleet file.")];
  const isOwn = ({ kind, name }: Refusal["objects"][number]): boolean =>
    kind === "node" || kind === "wlbs-host"
      ? members.some(({ node }) => node === name)
      : kind === `${place.kind}-cluster` && name === place.name;
  return planRisks(
    place,
    warnings.filter(({ objects }) => objects.some(isOwn)),
  );
}

/** Warnings about the file as a whole. */
export function generalWarnings(place: Place, warnings: readonly Refusal[]): Risk[] {
  return planRisks(
    place,
    warnings.filter(({ objects }) => !objects.some(({ kind }) => /^node$|-(host|cluster)$/.test(kind))),
  );
}
