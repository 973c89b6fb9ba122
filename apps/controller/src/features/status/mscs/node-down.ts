/** Describes a pair that has lost a node: what happened to its groups, and that no node is left to take over. */
import { formatList } from "@bulkhead/core/fleet";
import { duration } from "@bulkhead/core/format";
import type { ClusterView, FailoverRecord } from "@bulkhead/core/mscs";
import type { Service } from "@bulkhead/core/services";

interface Facts {
  view: ClusterView;
  /** Newest first. */
  failovers: readonly FailoverRecord[];
  services: readonly Service[];
}

/** For example "db-1 failed. data/sql and data/queue now run on db-2 (3 s interruption). No node can take over until db-1 is back." */
export function nodeDownText(node: string, { view, failovers, services }: Facts): string {
  const survivor = view.nodes.find(({ name }) => name !== node)?.name;
  const running = services.filter(({ state }) => state === "up" || state === "degraded");
  const moved = running.flatMap((service) => {
    const last = failovers.find(({ group }) => group === service.name);
    const isTakeover = last?.from === node && (last.cause === "node-lost" || last.cause === "node-fenced");
    const outage = service.lastOutage;
    // An older takeover is not news: the node has been back since.
    const isCurrent = isTakeover && outage !== undefined && outage.endedAt >= service.since;
    return isCurrent ? [{ id: service.id, outageMs: outage.endedAt - outage.startedAt }] : [];
  });
  const last = `No node can take over until ${node} is back.`;
  const subject = (list: readonly { id: string }[], adverb: string): string =>
    `${formatList(list.map(({ id }) => id))} ${adverb} ${list.length === 1 ? "runs" : "run"} on ${survivor}`;
  if (moved.length > 0) {
    const longest = duration(Math.max(...moved.map(({ outageMs }) => outageMs)));
    return `${node} failed. ${subject(moved, "now")} (${longest} interruption). ${last}`;
  }
  return `${node} is down. ${running.length > 0 ? `${subject(running, "still")}. ` : ""}${last}`;
}
