/** Questions about resources that run on both nodes: where they run, and in which role. */
import { bytes, duration } from "../../format/format.ts";
import type { GroupView, InstanceView, ResourceView } from "./view.ts";

/** The nodes on which any instance of the resource is running, starting or stopping. */
export function nodesRunning({ owner, instances }: Pick<ResourceView, "owner" | "instances">): string[] {
  if (instances === undefined) return owner === null ? [] : [owner];
  return instances.filter(({ role }) => role !== undefined).map(({ node }) => node);
}

/** True if every resource of the group runs on both nodes alike. Such a group has no owner and never moves. */
export function isOwnerless({ resources }: { resources: readonly Pick<ResourceView, "runs">[] }): boolean {
  return resources.length > 0 && resources.every(({ runs }) => runs === "both");
}

/** The nodes that serve the group's clients: its owner or, if it has none, each node that runs all of it. */
export function servingNodes(group: GroupView): string[] {
  if (!isOwnerless(group)) return group.owner === null ? [] : [group.owner];
  const wanted = group.resources.filter((item) => !item.isOrderedOffline && item.trial === undefined);
  return (wanted[0]?.instances ?? [])
    .map(({ node }) => node)
    .filter((node) => wanted.every((resource) => instanceOn(resource, node)?.state === "online"));
}

export function instanceOn({ instances }: ResourceView, node: string | null): InstanceView | undefined {
  return instances?.find((instance) => instance.node === node);
}

/** The state of what the node runs of the resource. Null if it runs on one node, and that is not this one. */
export function stateOn(resource: ResourceView, node: string): ResourceView["state"] | null {
  return instanceOn(resource, node)?.state ?? (resource.owner === node ? resource.state : null);
}

export function hasReplicaOn({ resources }: GroupView, node: string): boolean {
  return resources.some((resource) => instanceOn(resource, node)?.role === "replica");
}

/** For example "12 MB (3 s)". Null if the replica is not known to be behind. */
export function lagText({ lagBytes = 0, lagS = 0 }: InstanceView): string | null {
  const time = duration(lagS * 1000);
  if (lagBytes === 0) return lagS === 0 ? null : time;
  return lagS === 0 ? bytes(lagBytes) : `${bytes(lagBytes)} (${time})`;
}

/** A fault as a resource agent reports it. */
export interface ReportedFault {
  cause: string;
  fix: string | undefined;
}

function faultOf(cause: string | undefined, fix: string | undefined): ReportedFault | undefined {
  return cause === undefined ? undefined : { cause, fix };
}

export function faultText({ cause, fix }: ReportedFault): string {
  return fix === undefined ? cause : `${cause} ${fix}`;
}

/** Why the instance ends its pair's protection. */
export function riskOf({
  risk,
  riskFix,
  startError,
  startErrorFix,
}: InstanceView): ReportedFault | undefined {
  const [first, second] = [faultOf(risk, riskFix), faultOf(startError, startErrorFix)];
  return first && second ? { ...second, cause: `${faultText(first)} ${second.cause}` } : (first ?? second);
}

/** Why the resource does not serve its clients, although its primary is online. */
export function outageOf({ state, instances }: ResourceView): ReportedFault | undefined {
  const primary = state === "online" ? instances?.find(({ role }) => role === "primary") : undefined;
  return faultOf(primary?.outage, primary?.outageFix);
}

/** Whether the PostgreSQL server that clients use has refused its own check for lack of connections. */
export function isOutOfConnections({ warning, instances }: ResourceView): boolean {
  const message = instances ? instances.find(({ role }) => role === "primary")?.risk : warning;
  return /too many clients|connection slots/.test(message ?? "");
}

/** Everything that the resource agent has to say about the instance, worst first. */
export function instanceMessages(instance: InstanceView): string[] {
  const { outage, outageFix, needs, risk, riskFix, startError, startErrorFix, loss, note } = instance;
  const withFix = (cause?: string, fix?: string) => cause && faultText({ cause, fix });
  const messages = [
    withFix(outage, outageFix),
    needs,
    withFix(risk, riskFix),
    withFix(startError, startErrorFix),
    loss,
    note,
  ];
  return [...new Set(messages.flatMap((text) => text ?? []))];
}

/** A replica may be this far behind under normal load. */
const normalLag = { bytes: 16 * 2 ** 20, seconds: 10 };

export function isLagging({ role, lagBytes = 0, lagS = 0 }: InstanceView): boolean {
  return role === "replica" && (lagBytes > normalLag.bytes || lagS > normalLag.seconds);
}

/** Where the group runs, for example "db-1" or "db-1 and db-2". Null if it runs nowhere. */
export function placeOf(group: GroupView): string | null {
  return servingNodes(group).join(" and ") || null;
}

/** The instances that follow an outside source. Empty once a node has been cut over. */
export function followersOf({ resources }: Pick<GroupView, "resources">): InstanceView[] {
  const instances = resources.flatMap((resource) => resource.instances ?? []);
  if (instances.some(({ role, canBePromoted }) => role === "primary" || canBePromoted)) return [];
  return instances.filter(({ following, role }) => following !== undefined && role !== undefined);
}
