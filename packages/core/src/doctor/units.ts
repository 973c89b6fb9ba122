/** Offers to add the unit that serves a port rule to the fleet file. */
import { defineMessages, formatList, isServerUnit } from "../fleet/index.ts";
import { fixTo } from "../problems/index.ts";
import { serviceId } from "../services/index.ts";
import { activeRules, serversOfRule } from "./boot.ts";
import { createRisk } from "./create.ts";
import type { ListeningServer } from "./machine-report.ts";
import type { Member } from "./member.ts";
import type { Risk } from "./risk.ts";

const say = defineMessages({
  "no-unit": ({ node, policy }: Member, unit: string, servers: (ListeningServer & { rule: string })[]) => {
    const rules = servers.map(({ rule }) => rule);
    return {
      message: `Operators cannot restart the server of ${formatList(rules.map((rule) => serviceId(policy.cluster, rule)))}: the fleet file does not name ${unit}.`,
      evidence: servers.map(
        ({ program, port }) => `On ${node}, ${program} listens on port ${port}, in ${unit}.`,
      ),
      ...fixTo("add it", { kind: "addUnit", cluster: policy.cluster, rules, unit }),
    };
  },
});

/** The ID names no node, so that the hosts of a cluster share one entry. */
export function unnamedUnitRisks(member: Member, servers: readonly ListeningServer[]): Risk[] {
  if (member.role !== "host") return [];
  const found = activeRules(member.policy).flatMap((rule) => {
    const own = serversOfRule(member.policy, rule, servers);
    const [first] = own;
    const isClear = first && canRestart(first) && own.every(({ unit }) => unit === first.unit);
    return isClear && !rule.unit ? [{ ...first, rule: rule.name }] : [];
  });
  return [...Map.groupBy(found, ({ unit }) => unit)].map(([unit, all]) =>
    createRisk("no-unit", { place: member.place, key: unit }, say("no-unit", member, unit, all)),
  );
}

/** A container runtime serves more than the rule, and a transient unit is gone once it stops. */
function canRestart({ unit, state, startsAtBoot }: ListeningServer): boolean {
  return startsAtBoot !== null && state !== "transient" && isServerUnit(unit);
}
