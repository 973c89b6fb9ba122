/** Evaluates the rules of replicated PostgreSQL. */
import { type Advice, advice } from "./advice.ts";
import type { Facts, Observations, Rule } from "./facts.ts";
import { peerGrant, right } from "./promotion.ts";
import { type Outcome, type Step, stepTables } from "./steps.ts";

export const rules = { peerGrant, right, advice, ...stepTables };
export type Rules = typeof rules;
export type Call = keyof typeof stepTables;

interface Condition {
  fact: keyof Facts;
  values: string[];
}

export function conditionsOf({ when, onlyIf }: Rule<string>): Condition[] {
  return Object.entries({ ...when, ...onlyIf }).map(([name, values]) => ({
    fact: name as keyof Facts,
    values: [values].flat(),
  }));
}

type Conclusions = Partial<Omit<Facts, keyof Observations>>;

function matcher<Result extends string>(
  table: readonly Rule<Result>[],
): (observed: Partial<Facts>, concluded: Conclusions) => Result {
  const rows = table.map((rule) => ({ conditions: conditionsOf(rule), result: rule.result }));
  return (observed, concluded: Partial<Facts>) => {
    const holds = ({ fact, values }: Condition): boolean =>
      values.includes(observed[fact] ?? concluded[fact] ?? "");
    const row = rows.find(({ conditions }) => conditions.every(holds));
    if (row === undefined) throw new Error("A table must end with a rule without conditions.");
    return row.result;
  };
}

export type Decide = (observed: Observations) => Step | Outcome;

export const decider = (call: Call, given: Rules = rules): Decide => evaluator(given[call], given);

export const adviser = (given: Rules = rules): ((observed: Observations) => Advice) =>
  evaluator(given.advice, given);

function evaluator<Result extends string>(
  table: readonly Rule<Result>[],
  given: Rules,
): (observed: Observations) => Result {
  const [grantOf, rightOf, resultOf] = [matcher(given.peerGrant), matcher(given.right), matcher(table)];
  return (observed) => {
    const grant = grantOf(observed, {});
    return resultOf(observed, { peerGrant: grant, right: rightOf(observed, { peerGrant: grant }) });
  };
}
