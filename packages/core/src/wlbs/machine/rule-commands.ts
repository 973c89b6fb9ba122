/**
 * Commands for port rules and workers on this host. The buckets of a closed rule move to other hosts. A disabled rule is blocked immediately,
 * while a draining rule keeps its connections and stays draining until it is enabled again.
 */

import { getOwn } from "../../fleet/records.ts";
import type { RuleVerb } from "../commands.ts";
import { applyRuleStates, install } from "../plane/plane.ts";
import { formatRuleTarget, workersOf } from "../query/target.ts";
import { rulesOf } from "../rule-ports.ts";
import type { RuleTarget, WlbsCode, WlbsEvent } from "../state/events.ts";
import type { Draft, WlbsState } from "../state/state.ts";
import type { RuleState } from "../types.ts";
import { isMinority } from "../workers/absent-hosts.ts";
import { persistState } from "./commands.ts";

export const STATES: Record<RuleVerb, RuleState> = {
  enable: "enabled",
  disable: "disabled",
  drain: "draining",
};

const EFFECTS: Record<RuleVerb, string> = {
  enable: "accepts new connections again after convergence",
  disable: "is blocked on this host; other hosts take it over",
  drain: "accepts no new connections on this host and keeps the open ones",
};

const WORKER_EFFECTS: Record<RuleVerb, string> = {
  enable: "may run on this host again",
  disable: "stops on this host; another host takes it over",
  drain: "stops on this host; another host takes it over",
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

export function setState(s: WlbsState, rule: string, state: RuleState): void {
  const others = Object.entries(s.intent.ruleStates).filter(([name]) => name !== rule);
  s.intent.ruleStates = Object.fromEntries(state === "enabled" ? others : [...others, [rule, state]]);
}

function runRuleCommand(draft: Draft, event: WlbsEvent & { kind: "ruleCommand" }): [WlbsCode, string] {
  const { s } = draft;
  const refusal = checkRunState(s);
  if (refusal) return refusal;
  const rules = rulesOf(s.policies.newest?.policy.rules ?? [], event.target);
  const workers = workersOf(s.policies.newest?.policy ?? {}, event.target).map(({ name }) => name);
  if (rules.length + workers.length === 0) return ["not-found", notFound(event.target)];
  // The admin confirms that the missing hosts are down.
  const endsMinority = event.verb === "enable" && event.target.worker !== undefined && isMinority(s);
  if (endsMinority) s.workers.electors = [];
  const state = STATES[event.verb];
  const names = [...rules.map(({ name }) => name), ...workers];
  const changing = names.filter((name) => endsMinority || ruleStateOf(s, name) !== state);
  if (changing.length === 0) return ["already", `${names.join(", ")}: already ${state} on this host.`];
  for (const name of changing) setState(s, name, state);
  applyRuleStates(draft);
  if (s.standing.stage === "member" || s.standing.stage === "joining") install(draft);
  if (s.identity.me) s.journal.lastChange = { hostId: s.identity.me.hostId, cause: "rule-state" };
  draft.urgent = true;
  persistState(draft);
  const sentence = (changed: string[], effects: typeof EFFECTS): string[] =>
    changed.length > 0 ? [`${changed.join(", ")}: ${effects[event.verb]}.`] : [];
  const ofRules = sentence(
    changing.filter((name) => !workers.includes(name)),
    EFFECTS,
  );
  const ofWorkers = sentence(
    changing.filter((name) => workers.includes(name)),
    WORKER_EFFECTS,
  );
  return ["ok", [...ofRules, ...ofWorkers].join(" ")];
}

function notFound(target: RuleTarget): string {
  if (target.worker !== undefined) return `The cluster has no worker named ${target.worker}.`;
  return `No port rule contains ${formatRuleTarget(target)}.`;
}

/** Responds immediately with one `commandDone`, and persists the new state. */
export function ruleCommand(draft: Draft, event: WlbsEvent & { kind: "ruleCommand" }): void {
  const [code, message] = runRuleCommand(draft, event);
  draft.effects.push({ kind: "commandDone", id: event.id, code, message });
}
