/** Finds the rules of a command in the table: its default node, its checks, and what the admin must confirm. */
import type { CommandRules, RulesByVerb } from "./context.ts";
import { groupRules } from "./group-commands.ts";
import { nodeRules } from "./node-commands.ts";
import { replicaRules } from "./replica-commands.ts";
import type { MscsVerb } from "./table.ts";

const rulesByKind: readonly RulesByVerb[] = [groupRules, nodeRules, replicaRules];

export function pairCommandRules(verb: MscsVerb): CommandRules {
  return rulesByKind.find((rules) => rules[verb])?.[verb] ?? {};
}
