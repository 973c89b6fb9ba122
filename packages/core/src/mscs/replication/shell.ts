/** Writes the rules as shell functions, so that the resource agent runs exactly what the exploration checks. */
import { conditionsOf, rules } from "./decide.ts";
import type { Rule } from "./facts.ts";

const snakeCase = (name: string): string => name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

export const factVariable = (name: string): string => `fact_${snakeCase(name)}`;

function ruleLine(rule: Rule<string>): string {
  const conditions = conditionsOf(rule);
  if (conditions.length === 0) return `decision='${rule.result}'`;
  const subject = conditions.map(({ fact }) => `$${factVariable(fact)}`).join(":");
  const patterns = conditions
    .map(({ values }) => values)
    .reduce((starts, values) => starts.flatMap((start) => values.map((value) => `${start}:${value}`)));
  return `case "${subject}" in ${patterns.join(" | ")}) decision='${rule.result}'; return ;; esac`;
}

const head = `# Generated from packages/core/src/mscs/replication. Don't edit it: see docs/contributing.md.

decision='' fact_peer_grant='' fact_right='' fact_advice=''

# decide CALL: sets $decision to the next step or to an outcome.
decide() {
  rules_peer_grant
  fact_peer_grant=$decision
  rules_right
  fact_right=$decision
  rules_advice
  fact_advice=$decision
  "rules_$1"
}
`;

export function rulesAsShell(): string {
  const tables = Object.entries<readonly Rule<string>[]>(rules).map(
    ([name, table]) => `rules_${snakeCase(name)}() {\n  ${table.map(ruleLine).join("\n  ")}\n}\n`,
  );
  return [head, ...tables].join("\n");
}
