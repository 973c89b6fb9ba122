/**
 * Commands for port rules on this host. The buckets of a closed rule move to other hosts. A disabled rule is blocked immediately,
 * while a draining rule keeps its connections and stays draining until it is enabled again.
 */

import { getOwn } from "../../fleet/records.ts";
import type { RuleVerb } from "../commands.ts";
import { applyRuleStates, install } from "../plane/plane.ts";
import { formatRuleTarget } from "../query/target.ts";
import { rulesOf } from "../rule-ports.ts";
import type { WlbsCode, WlbsEvent } from "../state/events.ts";
import type { Draft, WlbsState } from "../state/state.ts";
import type { RuleState } from "../types.ts";
import { persistState } from "./commands.ts";

const STATES: Record<RuleVerb, RuleState> = { enable: "enabled", disable: "disabled", drain: "draining" };

const EFFECTS: Record<RuleVerb, string> = {
  enable: "accepts new connections again after convergence",
  disable: "is blocked on this host; other hosts take it over",
  drain: "accepts no new connections on this host and keeps the open ones",
};

/** The reason that this host cannot run a rule command now, or null. */
function checkRunState(s: WlbsState): [WlbsCode, string] | null {
  const { intent } = s;
  if (intent.run === "suspended") return ["suspended", "The host is suspended and accepts only resume."];
  if (intent.run === "stopped") return ["stopped", "The host is stopped; start it first."];
  if (intent.run === "draining") {
    return ["draining", "The host is draining. Start it to cancel the drain, or wait until it stops."];
  }
  return null;
}

/** The state of a rule on this host, as `queryport` shows it. */
function ruleStateOf(s: WlbsState, rule: string): RuleState {
  return getOwn(s.intent.ruleStates, rule) ?? "enabled";
}

function setState(s: WlbsState, rule: string, state: RuleState): void {
  const others = Object.entries(s.intent.ruleStates).filter(([name]) => name !== rule);
  s.intent.ruleStates = Object.fromEntries(state === "enabled" ? others : [...others, [rule, state]]);
}

function runRuleCommand(draft: Draft, event: WlbsEvent & { kind: "ruleCommand" }): [WlbsCode, string] {
  const { s } = draft;
  const refusal = checkRunState(s);
  if (refusal) return refusal;
  const rules = rulesOf(s.policies.newest?.policy.rules ?? [], event.target);
  if (rules.length === 0) return ["not-found", `No port rule contains ${formatRuleTarget(event.target)}.`];
  const state = STATES[event.verb];
  const names = rules.map(({ name }) => name);
  const changing = names.filter((name) => ruleStateOf(s, name) !== state);
  if (changing.length === 0) return ["already", `${names.join(", ")}: already ${state} on this host.`];
  for (const name of changing) setState(s, name, state);
  applyRuleStates(draft);
  if (s.standing.stage === "member" || s.standing.stage === "joining") install(draft);
  if (s.identity.me) s.journal.lastChange = { hostId: s.identity.me.hostId, cause: "rule-state" };
  draft.urgent = true;
  persistState(draft);
  return ["ok", `${changing.join(", ")}: ${EFFECTS[event.verb]}.`];
}

/** Responds immediately with one `commandDone`, and persists the new state. */
export function ruleCommand(draft: Draft, event: WlbsEvent & { kind: "ruleCommand" }): void {
  const [code, message] = runRuleCommand(draft, event);
  draft.effects.push({ kind: "commandDone", id: event.id, code, message });
}
