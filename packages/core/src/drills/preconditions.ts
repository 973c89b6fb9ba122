/** The requirements of a drill beyond the safety check. */
import { type Cure, cureBy, showProblems } from "../fixes/fix.ts";
import { createRefusal, type Refusal, serviceId } from "../fleet/index.ts";
import { faultsOf, unprotectedText } from "../patching/faults.ts";
import { groupsOn, type Machine, type PatchFleet, pairsOf } from "../patching/fleet.ts";

/** Only a drill can clear a failed fence test, so that gap must not hold a drill up. */
export function withoutFailedTests(fleet: PatchFleet): PatchFleet {
  const pairs = fleet.pairs.map((pair) => {
    const { failedTests = [], ...protection } = pair.protection;
    const why = protection.why.slice(failedTests.length);
    const isProtected = why.length === protection.warnings.length;
    return failedTests.length === 0 ? pair : { ...pair, protection: { ...protection, why, isProtected } };
  });
  return { ...fleet, pairs };
}

/** Null if the machine's cluster or pair is healthy. `isHard`: the machine would fail while it serves. */
export function refuseDrill(fleet: PatchFleet, machine: Machine, isHard: boolean): Refusal | null {
  const { name, clusters, standing } = machine;
  const fault =
    faultsOf(fleet).find(({ cluster }) => clusters.includes(cluster))?.text ??
    pairsOf(fleet, machine)
      .filter(({ protection }) => !protection.isProtected)
      .map(unprotectedText)[0];
  if (fault !== undefined) return notReady(clusters.join(), fault, cureBy("Fix that first", showProblems));
  if (standing !== "serving")
    return notReady(name, "It is not in service.", "Return it to service, or name only the other machines.");
  const limited = isHard ? groupAtLimit(fleet, machine) : undefined;
  if (limited === undefined) return null;
  const reason = `Another failover would use up the failover limit of ${serviceId(clusters.join(), limited)}.`;
  return notReady(name, reason, "Raise failover.threshold, or run a gentle drill.");
}

/** One failover must remain for a real failure. */
function groupAtLimit(fleet: PatchFleet, machine: Machine): string | undefined {
  const [pair] = pairsOf(fleet, machine);
  return groupsOn(fleet, machine).find((group) => {
    const count = pair?.view?.groups.find(({ name }) => name === group)?.failovers?.count ?? 0;
    return pair?.groups.some(({ name, failover }) => name === group && count + 1 >= failover.threshold);
  });
}

export function notReady(name: string, reason: string, cure: string | Cure): Refusal {
  const message = `${name} is not ready for a drill`;
  return createRefusal("B-drill", [], {
    message,
    reason,
    ...(typeof cure === "string" ? { cure } : cure),
  });
}
