/** Decides from a host's packet counters whether the real clients of a port rule get answers. */
import { isSameJson } from "../fleet/index.ts";
import type { RuleView } from "./report.ts";
import { rangesOf, singlePortsOf } from "./rule-ports.ts";
import type { PortRule } from "./types.ts";

/** One rule's packets since the data plane was installed. Outside checks are not counted. */
export interface ClientCounts {
  /** TCP clients that try to connect. With affinity, an address counts once in 5 s. */
  attempts: number;
  /** SYN-ACKs. */
  accepts: number;
  /** Resets. */
  refusals: number;
  /** Clients' FINs, which follow a completed handshake. */
  closes: number;
  /** The part of `accepts` and `closes` that is IPv6. */
  accepts6: number;
  closes6: number;
  /** UDP datagrams: from clients, from a virtual IP, and from the dedicated IP. */
  requests: number;
  replies: number;
  misaddressed: number;
}

export interface ClientSample extends ClientCounts {
  /** Monotonic milliseconds. */
  at: number;
  /** The packets that this host has dropped for any rule's `sources`. */
  blocked: number;
}

export interface ClientHistory {
  /** Oldest first, at most `windowMs` apart. */
  samples: readonly ClientSample[];
  /** When a real client last completed a connection. */
  servedAt: number | null;
  /** The same for each address family. */
  servedAtBy: Record<"ipv4" | "ipv6", number | null>;
  /** A server has answered since the agent started. */
  wasUsed: boolean;
  sources: readonly string[] | null;
  /** The sample at which `sources` changed, if the rule had clients before and has had none since. */
  shutOut: ClientSample | null;
  /** The samples in a row whose requests were answered only from the dedicated IP, and when the last one was. */
  misaddressed: { count: number; at: number };
}

const windowMs = 6_000;
/** Fewer packets prove nothing. */
const packetsMin = 6;
/** How long after a change of `sources` a host can report that it shuts out its clients. */
export const sourcesVerdictMs = 6_000;
const misaddressedMs = 600_000;
const shutOutMs = 2_500;

const arrivals = ({ attempts, requests }: ClientCounts): number => attempts + requests;

/** `sources` are those that the kernel enforces. */
export function nextClientHistory(
  before: ClientHistory | undefined,
  sample: ClientSample,
  sources: readonly string[] | null,
): ClientHistory {
  const kept = before?.samples.filter(({ at }) => sample.at - at <= windowMs) ?? [];
  const [first = sample, last = sample] = [kept[0], kept.at(-1)];
  const isReset = arrivals(sample) < arrivals(last) || sample.accepts < last.accepts;
  const [accepts, closes] = [sample.accepts - last.accepts, sample.closes - last.closes];
  const [accepts6, closes6] = [sample.accepts6 - last.accepts6, sample.closes6 - last.closes6];
  const lastServed = (accepted: number, closed: number, earlier: number | null = null): number | null =>
    accepted > 0 && closed * 4 >= accepted ? sample.at : earlier;
  const servedAt = lastServed(accepts, closes, before?.servedAt);
  const isRecent = servedAt !== null && sample.at - servedAt <= windowMs;
  const hadClients = isRecent || sample.replies > first.replies || Boolean(before?.shutOut);
  const isChanged = before !== undefined && !isSameJson(before.sources, sources);
  const earlier = before?.shutOut && arrivals(sample) === arrivals(before.shutOut) ? before.shutOut : null;
  return {
    samples: isReset ? [sample] : [...kept, sample],
    servedAt,
    servedAtBy: {
      ipv4: lastServed(accepts - accepts6, closes - closes6, before?.servedAtBy.ipv4),
      ipv6: lastServed(accepts6, closes6, before?.servedAtBy.ipv6),
    },
    wasUsed: (before?.wasUsed ?? false) || sample.accepts + sample.replies > 0,
    sources,
    shutOut: isChanged ? (sources && hadClients ? sample : null) : earlier,
    misaddressed: nextMisaddressed(before?.misaddressed, last, sample),
  };
}

/** A quiet server never has enough packets in one window, but each of its replies follows a request at once. */
function nextMisaddressed(
  before: ClientHistory["misaddressed"] | undefined,
  last: ClientSample,
  sample: ClientSample,
): ClientHistory["misaddressed"] {
  const [requests, wrong] = [sample.requests - last.requests, sample.misaddressed - last.misaddressed];
  const isUnrelated = sample.replies !== last.replies || wrong > requests || wrong < requests / 2;
  if (!before || isUnrelated || sample.at - before.at > misaddressedMs) return { count: 0, at: sample.at };
  return wrong > 0 ? { count: before.count + 1, at: sample.at } : before;
}

/** Undefined unless the counters show that clients fail. */
export function clientFailure(
  rule: PortRule,
  { samples, shutOut, misaddressed }: ClientHistory,
): RuleView["clientFailure"] {
  const [first, last] = [samples[0], samples.at(-1)];
  if (!first || !last) return undefined;
  const gained = (name: keyof ClientSample): number => last[name] - first[name];
  if (shutOut && last.at - shutOut.at >= shutOutMs && gained("blocked") > 0) return "shut-out";
  // A scan of a range hits ports that a firewall drops on purpose.
  const hasOnlyServers = singlePortsOf(rule).length === rangesOf(rule).length;
  if (hasOnlyServers && misaddressed.count >= 3) return "misaddressed";
  if (!hasOnlyServers || gained("at") < windowMs - 1_500) return undefined;
  if (gained("attempts") >= packetsMin && gained("accepts") + gained("refusals") === 0) return "unanswered";
  const isMisaddressed = gained("misaddressed") >= Math.max(packetsMin, gained("requests") / 2);
  return isMisaddressed && gained("requests") >= packetsMin && gained("replies") === 0
    ? "misaddressed"
    : undefined;
}
