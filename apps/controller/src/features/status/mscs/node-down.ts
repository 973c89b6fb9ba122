/** Describes a pair that has lost a node: what is happening to its groups, and once they run, that no node is left to take over. */
import { formatList } from "@bulkhead/core/fleet";
import { duration } from "@bulkhead/core/format";
import { type ClusterView, type FailoverCause, type FailoverRecord, withItsStop } from "@bulkhead/core/mscs";
import type { Service } from "@bulkhead/core/services";

interface Facts {
  view: ClusterView;
  /** Newest first. */
  failovers: readonly FailoverRecord[];
  services: readonly Service[];
}

const lossCauses: readonly FailoverCause[] = ["node-lost", "node-fenced", "quorum-lost"];

/** For example "db-1 failed. data/sql and data/queue now run on db-2 (3 s interruption). No node can take over until db-1 is back." */
export function nodeDownText(node: string, { view, failovers, services }: Facts): string {
  const survivor = view.nodes.find(({ name }) => name !== node)?.name;
  const lastOf = ({ name }: Service): FailoverRecord | undefined => {
    const last = failovers.find(({ group }) => group === name);
    return last && withItsStop(last, failovers);
  };
  const starting = services.filter(
    ({ state, cause, isPlanned }) => state === "down" && cause === "transition" && !isPlanned,
  );
  const failingOver = starting.filter((service) => {
    const last = lastOf(service);
    return (last?.outcome === "online" ? last.to : last?.from) !== survivor;
  });
  if (failingOver.length > 0)
    return `${sentence(failingOver, "is", "are")} failing over to ${survivor}, because ${node} failed.`;
  const isUnclean = view.nodes.some(({ name, state }) => name === node && state === "unclean");
  const missing = `${node} is ${isUnclean ? "lost" : "down"}.`;
  if (starting.length > 0) return `${sentence(starting, "is", "are")} starting on ${survivor}. ${missing}`;

  const running = services.filter(({ state }) => state === "up" || state === "degraded");
  const moved = running.flatMap((service) => {
    const last = lastOf(service);
    const outage = service.lastOutage;
    // An older takeover is not news: the node has been back since.
    return outage && hasJustRecovered(service) && last?.from === node && lossCauses.includes(last.cause)
      ? [{ id: service.id, outageMs: outage.endedAt - outage.startedAt }]
      : [];
  });
  // While a service is interrupted, a reader would take this for the reason.
  const isInterrupted = services.some(({ state }) => state === "down" || state === "unknown");
  const risk = isInterrupted ? "" : ` No node can take over until ${node} is back.`;
  if (moved.length > 0) {
    const longest = duration(Math.max(...moved.map(({ outageMs }) => outageMs)));
    return `${node} failed. ${sentence(moved, "now runs", "now run")} on ${survivor} (${longest} interruption).${risk}`;
  }
  if (running.length === 0) return `${missing}${risk}`;
  const adverb = running.some(hasJustRecovered) ? "now" : "still";
  return `${missing} ${sentence(running, `${adverb} runs`, `${adverb} run`)} on ${survivor}.${risk}`;
}

function hasJustRecovered({ lastOutage, since }: Service): boolean {
  return lastOutage !== undefined && lastOutage.endedAt >= since;
}

function sentence(services: readonly { id: string }[], singular: string, plural: string): string {
  return `${formatList(services.map(({ id }) => id))} ${services.length === 1 ? singular : plural}`;
}
