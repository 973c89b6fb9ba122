/** Summarizes host states, naming the unhealthy hosts and counting the healthy ones. */

import type { Condition } from "@bulkhead/api/conditions";
import { plural } from "@bulkhead/core/format";
import { roleOrder, type StateRole } from "@bulkhead/ui/state.tsx";
import { formatList } from "../../actions/effect.ts";

export interface ConditionLine {
  role: StateRole;
  word: string;
  /** Host names for an unhealthy state, or a count for a healthy one. */
  who: string;
}

/** Returns one line per state, worst first. */
export function conditionLines(hosts: readonly { node: string; condition: Condition }[]): ConditionLine[] {
  return [...Map.groupBy(hosts, ({ condition }) => condition.word)]
    .map(([word, members]): ConditionLine => {
      const role = members[0]?.condition.role ?? "ok";
      if (members.length === hosts.length && hosts.length > 1) return { role, word, who: "all hosts" };
      return {
        role,
        word,
        who: role === "ok" ? plural(members.length, "host") : formatList(members.map(({ node }) => node)),
      };
    })
    .sort((a, b) => roleOrder.indexOf(a.role) - roleOrder.indexOf(b.role));
}
