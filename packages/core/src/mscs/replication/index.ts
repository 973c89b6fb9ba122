/** The protocol of replicated PostgreSQL. */
export { firstSteps } from "./advice.ts";
export { adviser, type Call, conditionsOf, type Decide, decider, type Rules, rules } from "./decide.ts";
export type { Observations, Role, Rule, Standing } from "./facts.ts";
export { factVariable, rulesAsShell } from "./shell.ts";
export { type Outcome, type Step, steps } from "./steps.ts";
export {
  answerTermRequest,
  parseTermRequest,
  type TermRecord,
  type TermRequest,
  withReportedWal,
} from "./witness.ts";
