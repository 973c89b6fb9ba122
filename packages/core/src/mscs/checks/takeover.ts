/** Why a node could not serve a group now: the state of its instances, and of its path to the gateways. */

import { type FindingMessage } from "../../fixes/finding.ts";
import { fixWith, type WrittenFix } from "../../fixes/fix.ts";
import { defineMessages, outputText, withoutPeriod } from "../../fleet/index.ts";
import { instanceOn, isLagging, lagText, type ReportedFault, riskOf } from "../live/instances.ts";
import { replicaFix } from "../live/replica-fix.ts";
import type { GroupView, InstanceView, ResourceView } from "../live/view.ts";

export interface TakeoverFinding {
  /** The message is a clause, such as "the replica of db on db-2 is catching up". The fix has no final period. */
  text: FindingMessage;
  /** `passing`: it ends without an admin. `stuck`: it doesn't. `unclear`: it may be either. */
  outlook: "passing" | "unclear" | "stuck";
}

export interface Takeover {
  kind: "failover" | "move" | "drain";
  pair: string;
  group: GroupView;
  /** In a move, the groups that this one needs on its new node. */
  needed?: readonly GroupView[];
  node: string;
}

/** A resource's instance on one node. */
interface Copy {
  target: { cluster: string; group: string };
  resource: ResourceView;
  instance: InstanceView;
}

const copyName = ({ resource: { name, runs }, instance: { node } }: Copy): string =>
  runs === "both" ? `${name} on ${node}` : `the replica of ${name} on ${node}`;

const logFix = ({ resource, instance }: Copy): string =>
  `If this lasts, check the log of ${resource.name} on ${instance.node}`;

const waitFix = { fix: "Wait for it to finish" };

/** A request of the resource agent replaces the usual fix. */
function copyText(copy: Copy, predicate: string, usual: WrittenFix = { fix: logFix(copy) }) {
  const { needs } = copy.instance;
  const source = { ...copy.target, from: [copy.instance] };
  const { fix, repair } = needs === undefined ? usual : replicaFix(needs, source, copy.resource);
  return {
    message: `${copyName(copy)} ${predicate}`,
    fix: withoutPeriod(fix),
    ...(repair && { repair }),
  };
}

const say = defineMessages({
  failed: (copy: Copy) => {
    const { name, lastFailure } = copy.resource;
    const fix = fixWith`Fix the cause, then ${{ kind: "resource", verb: "clear", ...copy.target, resource: name }}.`;
    return copyText(
      copy,
      lastFailure === null ? "has failed" : `has failed (${outputText(lastFailure)})`,
      fix,
    );
  },
  copying: (copy: Copy) => copyText(copy, "is being copied from the primary", waitFix),
  pending: (copy: Copy) => copyText(copy, "is starting or stopping", waitFix),
  offline: (copy: Copy) => copyText(copy, "is not running"),
  unreachable: (copy: Copy) => copyText(copy, "is unreachable"),
  "at-risk": (copy: Copy, { cause, fix }: ReportedFault) => ({
    message: `${copyName(copy)} is not ready. ${withoutPeriod(cause)}`,
    fix: fix === undefined ? logFix(copy) : withoutPeriod(fix),
  }),
  "cannot-catch-up": (copy: Copy) => copyText(copy, "cannot catch up"),
  disconnected: (copy: Copy) => copyText(copy, "is not connected to the primary"),
  behind: (copy: Copy) => {
    const lag = lagText(copy.instance);
    const predicate = lag === null ? "is catching up" : `is ${lag} behind`;
    return copyText(copy, predicate, { fix: "Wait until it has caught up" });
  },
  "maybe-outdated": (copy: Copy) => copyText(copy, "is not known to be up to date"),
  "gateways-down": () => ({
    message: "neither node reaches a gateway of the group",
    fix: "Check that the gateways are up and respond to ping",
  }),
  "no-gateway": (node: string) => ({
    message: `${node} reaches no gateway of the group`,
    fix: `Check the network of ${node}`,
  }),
});

/** The worst obstacle among the group's resources. Those that are offline or on trial don't count. */
export function instanceObstacle(pair: string, group: GroupView, node: string): TakeoverFinding | null {
  const found = group.resources.flatMap((resource): TakeoverFinding[] => {
    const instance = instanceOn(resource, node);
    if (instance === undefined || resource.isOrderedOffline || resource.trial !== undefined) return [];
    if (isReady(resource, instance)) return [];
    const [outlook, text] = whyUnready({ target: { cluster: pair, group: group.name }, resource, instance });
    return [{ outlook: instance.needs === undefined ? outlook : "stuck", text }];
  });
  return found.find(({ outlook }) => outlook === "stuck") ?? found[0] ?? null;
}

/** A synchronous replica that lags has received every commit, and only needs longer to take over. */
function isReady({ runs }: ResourceView, instance: InstanceView): boolean {
  if (runs === "both") return instance.state === "online";
  if (instance.role === "primary") return true;
  if (riskOf(instance) !== undefined) return false;
  return instance.canBePromoted === true && (instance.replication === "synchronous" || !isLagging(instance));
}

function whyUnready(copy: Copy): [TakeoverFinding["outlook"], TakeoverFinding["text"]] {
  const { state, role, needs, replication, canBePromoted } = copy.instance;
  // Pacemaker is still recovering an instance that has a role.
  if (state === "failed") return [role === undefined ? "stuck" : "unclear", say("failed", copy)];
  if (replication === "copying") return ["passing", say("copying", copy)];
  if (state === "pending") return ["passing", say("pending", copy)];
  if (state !== "online") return ["unclear", say(state === "offline" ? "offline" : "unreachable", copy)];
  const risk = riskOf(copy.instance);
  if (risk !== undefined) return ["stuck", say("at-risk", copy, risk)];
  if (needs !== undefined && replication === "catching-up") return ["stuck", say("cannot-catch-up", copy)];
  if (replication === "disconnected") return ["unclear", say("disconnected", copy)];
  if (replication === "catching-up" || canBePromoted) return ["passing", say("behind", copy)];
  return ["unclear", say("maybe-outdated", copy)];
}

export function reachesGateway({ gateways }: GroupView, node: string | null): boolean | null {
  return gateways?.find((item) => item.node === node)?.isReachable ?? null;
}

export function gatewayObstacle({ kind, group, node }: Takeover): TakeoverFinding | null {
  // A command is refused only if the group would return at once.
  if (kind === "drain" || (kind === "move" && !reachesGateway(group, group.owner))) return null;
  if (reachesGateway(group, node) !== false) return null;
  const isOnBoth = reachesGateway(group, group.owner) === false;
  return { outlook: "stuck", text: isOnBoth ? say("gateways-down") : say("no-gateway", node) };
}

/** A replicated resource whose replicas are running, although none can be promoted. */
export interface MissingPrimary {
  resource: string;
  /** Its resource agent's request to the admin, without the final period. */
  needs: string | null;
}

export function missingPrimary({ resources }: Pick<GroupView, "resources">): MissingPrimary | null {
  const found = resources.find(
    ({ runs, state, isOrderedOffline, instances = [] }) =>
      runs === "replicated" &&
      (state === "offline" || state === "failed") &&
      !isOrderedOffline &&
      instances.some(({ role, needs }) => role === "replica" || needs !== undefined) &&
      !instances.some(({ role, canBePromoted }) => role === "primary" || canBePromoted),
  );
  if (found === undefined) return null;
  const needs = new Set(found.instances?.flatMap((instance) => instance.needs?.replace(/\.$/, "") ?? []));
  return { resource: found.name, needs: needs.size === 0 ? null : [...needs].join(". ") };
}

/** A clause, such as "db has no primary, because no replica is known to be up to date". */
export function missingPrimaryText({ resource, needs }: MissingPrimary): string {
  return `${resource} has no primary${needs === null ? ", because no replica is known to be up to date" : `. ${needs}`}`;
}
