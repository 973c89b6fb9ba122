/**
 * Validates and dispatches WLBS commands on this host. Queries are answered here from the latest status; commands
 * that change state go to the driver.
 */
import { hostsSeenBy, strandedRules } from "@bulkhead/core/services/stranded-rules";
import {
  type BucketTable,
  type FilterContext,
  filterVerdict,
  type HostVerb,
  hostVerbs,
  ip2mac,
  noSuchPort,
  packetHint,
  parsePacket,
  parseRuleTarget,
  parseTable,
  type RuleVerb,
  renderDisplay,
  renderIp2Mac,
  renderParams,
  renderQuery,
  renderQueryPort,
  ruleTargetHint,
  ruleVerbs,
  type WlbsActionVerb,
  type WlbsPolicy,
  type WlbsStatus,
  type WlbsVerb,
  wlbsActionVerbs,
} from "@bulkhead/core/wlbs";
import type { CommandResult } from "@bulkhead/protocol";
import { renderCounters } from "./counters-text.ts";
import type { CommandReply, Driver } from "./driver/driver-types.ts";

export type Args = Record<string, string>;

/** The state that commands run against. */
export interface CommandContext {
  driver: Driver;
  status(): WlbsStatus;
  /** Null before the first policy. */
  policy(): WlbsPolicy | null;
}

type Handler = (context: CommandContext, args: Args) => Promise<CommandResult>;

const hostVerb =
  (verb: HostVerb): Handler =>
  async ({ driver }) =>
    toResult(await driver.command(verb, null));

const ruleVerb =
  (verb: RuleVerb): Handler =>
  async ({ driver }, { target: text = "", forAllAt }) => {
    const target = parseRuleTarget(text);
    if (!target) return badParams(`"${text}" is not a valid port rule target. ${ruleTargetHint}`);
    const reply = await driver.ruleCommand(verb, target);
    // A stopped host refuses the command, but must not start a worker that is disabled everywhere.
    if (isTime(forAllAt))
      await driver.dispatch({ kind: "commandForAll", verb, target, at: Number(forAllAt) });
    return toResult(reply);
  };

/** Epoch ms that fit in a shared record. */
const isTime = (text = ""): boolean => /^\d{1,14}$/.test(text);

/** Wraps a query about the current policy. */
const policyQuery =
  (answer: (policy: WlbsPolicy, status: WlbsStatus, args: Args) => CommandResult): Handler =>
  async (context, args) => {
    const policy = context.policy();
    if (!policy) return badParams("This node has no WLBS policy. Apply a fleet file that includes it.");
    return answer(policy, context.status(), args);
  };

/** The agent core handles `reload`, because it holds the signed policy. */
const commandHandlers = Object.fromEntries([
  ...hostVerbs.map((verb) => [`wlbs.${verb}`, hostVerb(verb)]),
  ...ruleVerbs.map((verb) => [`wlbs.${verb}`, ruleVerb(verb)]),
]) as Record<string, Handler>;

const queryHandlers = {
  "wlbs.query": policyQuery((_policy, status) => success(renderQuery(status), status)),
  "wlbs.display": policyQuery((policy, status) => success(renderDisplay(policy, status), { policy, status })),
  "wlbs.counters": policyQuery((_policy, { traffic }) => success(renderCounters(traffic), traffic)),
  "wlbs.params": policyQuery((policy, status) => success(renderParams(policy, status.hostId), policy)),
  "wlbs.queryport": policyQuery(queryport),
  "wlbs.ip2mac": async (_context, args) => queryIp2Mac(args),
  "wlbs.filter": filter,
} satisfies Record<`wlbs.${Exclude<WlbsVerb, WlbsActionVerb>}`, Handler>;

const handlers: Record<string, Handler> = {
  ...commandHandlers,
  "wlbs.drainstop": drainstop,
  "wlbs.behind": markBehind,
  "wlbs.warnings": policyQuery(warnings),
  ...queryHandlers,
};

/** `verb` is the link protocol's name, such as `wlbs.enable`. Rejects only if the driver has just exited. */
export async function runCommand(context: CommandContext, verb: string, args: Args): Promise<CommandResult> {
  const handler = handlers[verb];
  return handler ? handler(context, args) : badParams(`WLBS hosts do not support ${verb}.`);
}

async function markBehind(
  { driver }: CommandContext,
  { hostIds: text = "", at }: Args,
): Promise<CommandResult> {
  const hostIds = text === "" ? [] : text.split(",").map(Number);
  if (!isTime(at) || !hostIds.every((id) => Number.isInteger(id) && id >= 1 && id <= 32))
    return badParams("The list of hosts that have missed a release is invalid.");
  await driver.dispatch({ kind: "behind", hostIds, at: Number(at) });
  await driver.report();
  return { code: "ok", message: "" };
}

const maxDeadlineS = 86_400;

async function drainstop({ driver }: CommandContext, { deadlineS }: Args): Promise<CommandResult> {
  if (deadlineS === undefined) return toResult(await driver.command("drainstop", null));
  const seconds = Number(deadlineS);
  if (!/^\d+$/.test(deadlineS) || seconds < 1 || seconds > maxDeadlineS)
    return badParams(
      `The deadline must be a whole number of seconds from 1 to ${maxDeadlineS}, not "${deadlineS}".`,
    );
  return toResult(await driver.command("drainstop", seconds * 1_000));
}

function queryport(policy: WlbsPolicy, status: WlbsStatus, { target: text = "" }: Args): CommandResult {
  const target = parseRuleTarget(text);
  if (!target) return badParams(`"${text}" is not a valid port rule target. ${ruleTargetHint}`);
  const lines = renderQueryPort(policy, status, target);
  if (lines === null) return { code: "not-found", message: noSuchPort(target) };
  return success(lines, status.rules);
}

/** Only for the local command line. */
function warnings(
  policy: WlbsPolicy,
  status: WlbsStatus,
  { verb: given, target = "all" }: Args,
): CommandResult {
  const verb = wlbsActionVerbs.find((each) => each === given);
  if (!verb) return badParams(`WLBS hosts do not support ${given}.`);
  const nodes = policy.hosts.filter(({ hostId }) => hostId === status.hostId).map(({ node }) => node);
  const stranded = strandedRules(policy, { verb, target, nodes }, (rule) =>
    hostsSeenBy(status, policy, rule),
  );
  return success(
    "",
    stranded.map(({ warning }) => warning),
  );
}

function queryIp2Mac({ address = "" }: Args): CommandResult {
  const found = ip2mac(address);
  return found ? success(renderIp2Mac(found), found) : badParams(`"${address}" is not an IP address.`);
}

async function filter(context: CommandContext, args: Args): Promise<CommandResult> {
  const { protocol = "", from = "", to = "" } = args;
  const packet = parsePacket({ protocol, from, to });
  if (!packet) return badParams(packetHint);
  const verdict = filterVerdict(await buildFilterContext(context), packet);
  return success(verdict.text, verdict);
}

async function buildFilterContext({ driver, status }: CommandContext): Promise<FilterContext> {
  const now = status();
  const parsed = now.tables.map((text) => parseTable(text));
  const rows = now.rules.flatMap(({ name, table }): [string, BucketTable][] => {
    const owners = table === null ? null : parsed[table];
    return owners ? [[name, owners]] : [];
  });
  return {
    plane: await driver.plane(),
    leaseAlive: now.leaseAlive,
    tables: new Map(rows),
    defaultHost: findDefaultHost(now),
  };
}

/** The lowest host ID among members that are not draining, with waiting ones last; 0 if there is none. */
function findDefaultHost({ members, isDefaultHost, hostId }: WlbsStatus): number {
  if (isDefaultHost) return hostId;
  const eligible = members.filter(
    (member) => member.hostId !== hostId && member.isMember && member.state !== "draining",
  );
  return (eligible.find(({ isWaiting }) => !isWaiting) ?? eligible[0])?.hostId ?? 0;
}

function toResult({ code, message }: CommandReply): CommandResult {
  return { code, message };
}

function success(message: string, data: unknown): CommandResult {
  return { code: "ok", message, data };
}

function badParams(message: string): CommandResult {
  return { code: "bad-params", message };
}
