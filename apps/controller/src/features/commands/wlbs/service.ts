/** The `wlbs` part of the API context. Commands and queries go to hosts in parallel, and each command is audited per host. */

import type { Actor, ApiContext, CommandOutcome, Missing, WlbsCommandRequest } from "@bulkhead/api";
import { unconfirmedText } from "@bulkhead/core/evidence";
import { findName, formatList, type Refusal } from "@bulkhead/core/fleet";
import { fixWith } from "@bulkhead/core/problems";
import {
  commandedRules,
  keepalivedLabel,
  parseRuleTarget,
  switchRefusal,
  type WlbsPolicy,
  wlbsCommand,
  workersOf,
} from "@bulkhead/core/wlbs";
import type { CommandResult, CommandVerb } from "@bulkhead/protocol";
import type { FleetCache } from "../../../base/fleet-cache.ts";
import { wlbsClusters, wlbsPolicyOf } from "../../../base/plan-clusters.ts";
import { hostReports, isRunning } from "../../../base/reports/host-reports.ts";
import { keepalivedNodes } from "../../../base/reports/keepalived-nodes.ts";
import type { KeyRotations } from "../../key-rotation/key-rotation.ts";
import type { Confirmations } from "../../nodes/confirmations.ts";
import type { AgentHub } from "../../nodes/links/hub.ts";
import { newestTables, tablesOf } from "../../status/wlbs/tables.ts";
import { hostSummary } from "../../status/wlbs/view.ts";
import { affectedUsers } from "../affected-users.ts";
import { auditCommand, auditRefusals, isDone, type OutcomeLog, outcomeOf } from "../outcomes.ts";
import { logRequest, type WlbsAuditOptions } from "./command-audit.ts";
import {
  commandArgs,
  commandRefusals,
  packetRefusal,
  targetRefusal,
  unconfirmedOutage,
} from "./command-checks.ts";
import { filterAnswer } from "./filter.ts";
import { commandWarnings, type WarningSources } from "./warnings.ts";

/** A host responds immediately, and draining continues afterwards. */
const timeoutMs = 10_000;

export interface WlbsServiceOptions extends WlbsAuditOptions, WarningSources {
  hub: Pick<AgentHub, "command">;
  confirmations: Pick<Confirmations, "confirm">;
  rotations: Pick<KeyRotations, "rotate">;
}

export function wlbsService(options: WlbsServiceOptions): Omit<ApiContext["wlbs"], "moveWorker"> {
  const { fleetCache, live, clock } = options;
  return {
    command: (actor, order) => command(options, actor, order),
    warnings(order) {
      const place = resolveTargets(fleetCache, order.cluster, order.host);
      if ("missing" in place) return place;
      const isRefused = commandRefusals(order, place.nodes.length, []).length > 0;
      return isRefused ? [] : commandWarnings(options, place, order);
    },
    async ask({ cluster, host, verb, target }) {
      const place = resolveTargets(fleetCache, cluster, host);
      if ("missing" in place) return place;
      const isAboutRules = wlbsCommand(verb).about === "rule";
      const refusal = isAboutRules ? targetRefusal(verb, target) : null;
      if (refusal) return { refusals: [refusal] };
      const args = isAboutRules && target !== null ? { target } : {};
      return await askAll(options, place, { verb: `wlbs.${verb}`, args });
    },
    async filter(question) {
      const place = resolveTargets(fleetCache, question.cluster, null);
      if ("missing" in place) return place;
      const refusal = packetRefusal(question);
      if (refusal) return { refusals: [refusal] };
      const { protocol, from, to } = question;
      const outcomes = await askAll(options, place, { verb: "wlbs.filter", args: { protocol, from, to } });
      return filterAnswer(place.policy, question, outcomes);
    },
    tables(cluster) {
      const policy = wlbsPolicyOf(fleetCache, cluster);
      if (!policy) return noCluster(fleetCache, cluster);
      return tablesOf(newestTables(hostReports(policy, live, clock.nowMs())));
    },
    async rotateKey(actor, cluster) {
      const policy = wlbsPolicyOf(fleetCache, cluster);
      if (policy) return await options.rotations.rotate(actor, policy);
      const missing = noCluster(fleetCache, cluster);
      await auditMissing(options, actor, { action: "clusters.rotate-key", name: cluster, missing });
      return missing;
    },
  };
}

interface Targets {
  policy: WlbsPolicy;
  nodes: string[];
}

export async function command(
  options: WlbsServiceOptions,
  actor: Actor,
  order: WlbsCommandRequest,
): ReturnType<ApiContext["wlbs"]["command"]> {
  const action = `wlbs.${order.verb}` as const;
  const name = order.host ?? order.cluster;
  const place = resolveTargets(options.fleetCache, order.cluster, order.host);
  if ("missing" in place) {
    await auditMissing(options, actor, { action, name, missing: place });
    return place;
  }
  const args = { cluster: order.cluster, ...commandArgs(order) };
  const users = affectedUsers(
    options.fleetCache,
    place.policy.cluster,
    commandedRules(place.policy.rules, order.target),
  );
  const refusals = [
    ...commandRefusals(order, place.nodes.length, users),
    ...(order.verb === "start" ? startRefusals(place.policy, options) : []),
  ];
  const warnings = refusals.length > 0 ? [] : commandWarnings(options, place, order);
  if (warnings.length > 0 && !order.confirm) refusals.push(unconfirmedOutage(order, warnings));
  if (refusals.length > 0) {
    const kind = order.host === null ? "wlbs-cluster" : "wlbs-host";
    await auditRefusals(options, actor, { action, kind, name, args, refusals });
    return { refusals };
  }
  const logAnswer = await logRequest(options, actor, { action, nodes: place.nodes, args });
  const target = order.host === null && order.target !== null ? parseRuleTarget(order.target) : null;
  // With this time, the hosts pass a worker's new state on to those that are down. An agent of 0.6.0 ignores it.
  const isForAll = target !== null && workersOf(place.policy, target).length > 0;
  const sent = {
    ...commandArgs(order),
    ...(isForAll && { forAllAt: String(Math.floor(options.clock.nowMs())) }),
  };
  return await Promise.all(
    place.nodes.map(async (node) => {
      const answer = await send(options, place, { node, verb: action, args: sent });
      const unconfirmed = await unconfirmedResult(options, node, answer);
      const result = unconfirmed ?? answer;
      await logAnswer(node, result);
      return {
        ...outcomeOf(node, result),
        ...(unconfirmed && { isUnconfirmed: true as const }),
        ...(warnings.length > 0 && { warnings }),
      };
    }),
  );
}

/** Null once the reports show the result, or if the host has not carried out the command. */
async function unconfirmedResult(
  { confirmations, live }: WlbsServiceOptions,
  node: string,
  result: CommandResult,
): Promise<CommandResult | null> {
  if (!isDone(result)) return null;
  const confirmation = await confirmations.confirm(live.receipt(node, result));
  return confirmation.state === "done"
    ? null
    : { code: "timeout", message: unconfirmedText(confirmation.node) };
}

/** An agent checks only its own machine. A cluster that already serves may start more hosts. */
function startRefusals(policy: WlbsPolicy, options: WlbsServiceOptions): Refusal[] {
  const running = keepalivedNodes(policy, options).filter(
    ({ role }) => role === "master" || role === "backup",
  );
  if (running.length === 0 || hostReports(policy, options.live, options.clock.nowMs()).some(isRunning))
    return [];
  return [
    switchRefusal(policy.cluster, {
      message: `keepalived has the virtual IPs of ${policy.cluster}, on ${formatList(running.map(keepalivedLabel))}`,
      reason: "A started host would answer for the same addresses, and connections would fail.",
      ...fixWith`To take over, ${{ kind: "switch", cluster: policy.cluster }}.`,
    }),
  ];
}

function askAll(
  options: WlbsServiceOptions,
  place: Targets,
  what: { verb: CommandVerb; args: Record<string, string> },
): Promise<CommandOutcome[]> {
  return Promise.all(
    place.nodes.map(async (node) => outcomeOf(node, await send(options, place, { node, ...what }))),
  );
}

/** Adds the host's last known state to a timeout message. */
async function send(
  { hub, live, clock }: WlbsServiceOptions,
  { policy }: Targets,
  order: { node: string; verb: CommandVerb; args: Record<string, string> },
): Promise<CommandResult> {
  const result = await hub.command({ ...order, timeoutMs });
  if (result.code !== "timeout") return result;
  const cause = hostSummary({ policy, live, keyRotation: null, now: clock.nowMs() }, order.node);
  return cause ? { ...result, message: `${result.message} ${cause}` } : result;
}

export function resolveTargets(
  fleetCache: FleetCache,
  cluster: string,
  host: string | null,
): Targets | Missing {
  const policy = wlbsPolicyOf(fleetCache, cluster);
  if (!policy) return noCluster(fleetCache, cluster);
  const names = policy.hosts.map(({ node }) => node);
  // The host ID is accepted too (KB 233178).
  if (host === null) return { policy, nodes: names };
  const byId = policy.hosts.find(({ hostId }) => String(hostId) === host)?.node;
  const found = findName(names, host) ?? byId;
  if (found !== undefined) return { policy, nodes: [found] };
  return { missing: `host ${host} in WLBS cluster ${cluster}`, fix: `Its hosts are ${names.join(", ")}.` };
}

export function noCluster(fleetCache: FleetCache, cluster: string): Missing {
  const known = wlbsClusters(fleetCache.applied?.plan).map((one) => one.cluster);
  const fix =
    known.length > 0
      ? `Deployed clusters: ${known.join(", ")}.`
      : "No WLBS cluster has been deployed yet; apply a fleet file.";
  return { missing: `WLBS cluster ${cluster}`, fix };
}

async function auditMissing(
  options: OutcomeLog,
  actor: Actor,
  { action, name, missing }: { action: string; name: string; missing: Missing },
): Promise<void> {
  const result = { code: "not-found", message: `There is no ${missing.missing}.` } as const;
  await auditCommand(options, actor, { action, kind: "wlbs-host", name, args: {}, result });
}
