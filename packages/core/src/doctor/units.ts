/** Offers to add the unit that serves a port rule to the fleet file. */
import { formatList, groupBy, isServerUnit } from "../fleet/index.ts";
import { fixTo } from "../problems/index.ts";
import { serviceId } from "../services/index.ts";
import { addressesOf, listenersOf } from "../wlbs/index.ts";
import { activeRules } from "./boot.ts";
import { createRisk } from "./create.ts";
import type { ListeningServer } from "./machine-report.ts";
import type { Member } from "./member.ts";
import type { Risk } from "./risk.ts";

/** The ID names no node, so that the hosts of a cluster share one entry. */
export function unnamedUnitRisks(member: Member, servers: readonly ListeningServer[]): Risk[] {
  if (member.role !== "host") return [];
  const { node, place, policy } = member;
  const { cluster } = policy;
  const found = activeRules(policy).flatMap((rule) => {
    const addresses = addressesOf(policy, rule);
    const own = servers.filter((one) => listenersOf(addresses, rule, [{ ...one, queued: 0 }]).length > 0);
    const [first] = own;
    const isClear = first && canRestart(first) && own.every(({ unit }) => unit === first.unit);
    return isClear && !rule.unit ? [{ ...first, rule: rule.name }] : [];
  });
  return [...groupBy(found, ({ unit }) => unit)].map(([unit, all]) => {
    const rules = all.map(({ rule }) => rule);
    return createRisk("no-unit", place, {
      key: unit,
      message: `Operators cannot restart the server of ${formatList(rules.map((rule) => serviceId(cluster, rule)))}: the fleet file does not name ${unit}.`,
      evidence: all.map(({ program, port }) => `On ${node}, ${program} listens on port ${port}, in ${unit}.`),
      ...fixTo("add it", { kind: "addUnit", cluster, rules, unit }),
    });
  });
}

/** A container runtime serves more than the rule, and a transient unit is gone once it stops. */
function canRestart({ unit, state, startsAtBoot }: ListeningServer): boolean {
  return startsAtBoot !== null && state !== "transient" && isServerUnit(unit);
}
