/** The requirements of a drill beyond the safety check. */
import { type Message, type Refusal, serviceId } from "../fleet/index.ts";
import { faultsOf } from "../patching/faults.ts";
import { groupsOn, type Machine, type PatchFleet, pairsOf } from "../patching/fleet.ts";
import { say as sayOfFleet } from "../patching/messages.ts";
import { say } from "./plan-messages.ts";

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
export function refuseDrill(fleet: PatchFleet, machine: Machine, isHard: boolean): Message<Refusal> | null {
  const { name, clusters, standing } = machine;
  const unprotected = pairsOf(fleet, machine).find(({ protection }) => !protection.isProtected);
  const fault =
    faultsOf(fleet).find(({ cluster }) => clusters.includes(cluster))?.text ??
    (unprotected && sayOfFleet("unprotected", unprotected));
  if (fault) return say("fault", clusters.join(), fault);
  if (standing !== "serving") return say("out-of-service", name);
  const limited = isHard ? groupAtLimit(fleet, machine) : undefined;
  return limited === undefined ? null : say("failover-limit", name, serviceId(clusters.join(), limited));
}

/** One failover must remain for a real failure. */
function groupAtLimit(fleet: PatchFleet, machine: Machine): string | undefined {
  const [pair] = pairsOf(fleet, machine);
  return groupsOn(fleet, machine).find((group) => {
    const count = pair?.view?.groups.find(({ name }) => name === group)?.failovers?.count ?? 0;
    return pair?.groups.some(({ name, failover }) => name === group && count + 1 >= failover.threshold);
  });
}
