/** Parses the output of `nft -i`: counters, the lease, and the sets that the kernel fills. Pure. */
import {
  addFlows,
  type ClientCounts,
  type DataPlane,
  type FlowCount,
  noFlow,
  type ObservedHeartbeat,
  type TrafficCounters,
} from "@bulkhead/core/wlbs";
import { clientCounter } from "./ruleset/client-counters.ts";
import {
  addressesOf,
  bucketGroupCount,
  type CountKind,
  type Flow,
  flowKey,
  flowsOf,
  vipCounter,
} from "./ruleset/context.ts";
import { isIpv6 } from "./ruleset/facts.ts";
import { beatsKeptMs, beatsSet, signalAt } from "./ruleset/heartbeats.ts";
import { tableName } from "./ruleset/table.ts";

export interface Count {
  packets: number;
  bytes: number;
}

/** Extracts our named counters from the output of `list table` or `list counters`, which covers all tables. */
export function readCounters(text: string): Map<string, Count> {
  const found = new Map<string, Count>();
  for (const [, table, body = ""] of text.matchAll(/^table \S+ (\S+) \{\n([\s\S]*?)^\}/gm)) {
    if (table !== tableName) continue;
    for (const [, name = "", packets, bytes] of body.matchAll(
      /counter (\S+) \{\s+packets (\d+) bytes (\d+)/g,
    )) {
      found.set(name, { packets: Number(packets), bytes: Number(bytes) });
    }
  }
  return found;
}

/**
 * Converts raw counters into traffic totals. Ingress counts packets before conntrack sees them, so strays are
 * subtracted. Totals are clamped at zero, because a packet can be in flight between the two reads.
 */
export function trafficOf(
  plane: DataPlane,
  counts: ReadonlyMap<string, Count>,
): Omit<TrafficCounters, "leaseRenewals"> {
  const flows = flowsOf(plane).map((flow) => ({
    flow,
    count: flowCount(counts, (kind) => `${kind}_${flowKey(flow)}`),
  }));
  const sumWhere = (holds: (flow: Flow) => boolean): FlowCount =>
    flows.filter(({ flow }) => holds(flow)).reduce((sum, { count }) => addFlows(sum, count), { ...noFlow });
  const packets = (name: string): number => counts.get(name)?.packets ?? 0;
  return {
    ...sumWhere(() => true),
    unleasedPackets: packets("unleased"),
    strayPackets: packets("stray"),
    blockedPackets: packets("blocked"),
    fragmentPackets: packets("fragments"),
    forwardedPackets: packets("forwarded"),
    rules: plane.rules.map(({ name }) => ({ name, ...sumWhere(({ rule }) => rule?.name === name) })),
    vips: plane.vips.map(({ address }) => {
      const ofIpv6 = isIpv6(address);
      const isOnly = addressesOf(plane, ofIpv6).length === 1;
      const count = isOnly
        ? sumWhere((flow) => flow.isIpv6 === ofIpv6)
        : flowCount(counts, (kind) => vipCounter(kind, address));
      return { address, ...count };
    }),
    bucketGroups: Array.from({ length: bucketGroupCount }, (_, group) => packets(`group${group}`)),
  };
}

export function clientCountsOf(
  { rules }: DataPlane,
  counts: ReadonlyMap<string, Count>,
): Record<string, ClientCounts> {
  return Object.fromEntries(
    rules.map((rule) => {
      const of = (kind: keyof ClientCounts): number => counts.get(clientCounter(kind, rule))?.packets ?? 0;
      const tcp = {
        attempts: of("attempts"),
        accepts: of("accepts"),
        refusals: of("refusals"),
        closes: of("closes"),
        accepts6: of("accepts6"),
        closes6: of("closes6"),
      };
      return [
        rule.name,
        { ...tcp, requests: of("requests"), replies: of("replies"), misaddressed: of("misaddressed") },
      ];
    }),
  );
}

function flowCount(counts: ReadonlyMap<string, Count>, nameOf: (kind: CountKind) => string): FlowCount {
  const at = (kind: CountKind): Count => counts.get(nameOf(kind)) ?? { packets: 0, bytes: 0 };
  const less = (name: keyof Count, kind: CountKind, stray: CountKind): number =>
    Math.max(0, at(kind)[name] - at(stray)[name]);
  return {
    acceptedPackets: less("packets", "a", "sa"),
    acceptedBytes: less("bytes", "a", "sa"),
    drainedPackets: less("packets", "d", "sd"),
    drainedBytes: less("bytes", "d", "sd"),
    foreignPackets: at("f").packets,
    foreignBytes: at("f").bytes,
  };
}

/** The lease's remaining time in ms, from `list set` output. 0 if it has expired or the set is missing. */
export function readLeaseLeftMs(text: string): number {
  const left = /\bset leased \{[^{}]*elements = \{[^}]*expires ((?:\d+(?:ms|[dhms]))+)/.exec(text)?.[1];
  return left === undefined ? 0 : durationMs(left);
}

/** Parses a duration such as "1m2s30ms". */
function durationMs(text: string): number {
  const unitMs: Record<string, number> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };
  const parts = text.matchAll(/(\d+)(ms|[dhms])/g);
  return [...parts].reduce((sum, [, amount, unit]) => sum + Number(amount) * (unitMs[unit ?? ""] ?? 0), 0);
}

/** Parses which hosts' heartbeats reached the NIC. A signal stays valid long enough to cover a lost repeat. */
export function readBeats(
  text: string,
  { heartbeatPort, longestLeaseMs }: Pick<DataPlane, "heartbeatPort" | "longestLeaseMs">,
): ObservedHeartbeat[] {
  const listed = new RegExp(`\\bset ${beatsSet} \\{[^{}]*elements = \\{([^}]*)\\}`).exec(text)?.[1] ?? "";
  const entries = [...listed.matchAll(/([\d.]+) \. (\d+)[^,]*? expires (\w+)/g)].map(
    ([, from = "", port, left = ""]) => ({
      from,
      word: signalAt(heartbeatPort, Number(port)),
      agoMs: Math.max(0, beatsKeptMs - durationMs(left)),
    }),
  );
  const signals = entries.filter(({ word }) => word).toSorted((a, b) => a.agoMs - b.agoMs);
  return entries
    .filter(({ word }) => word === null)
    .map(({ from, agoMs }) => {
      const latest = signals.find((one) => one.from === from && one.agoMs < agoMs + longestLeaseMs / 2);
      return { from, agoMs, word: latest?.word ?? null };
    });
}

/** Extracts one set's element keys from the output of several `list set` commands, splitting concatenated keys. */
export function readKeys(text: string, set: string): string[][] {
  const listed = new RegExp(`\\bset ${set} \\{[^{}]*elements = \\{([^}]*)\\}`).exec(text);
  const elements = listed?.[1] ?? "";
  return elements
    .split(",")
    .map(
      (element) =>
        element
          .trim()
          .split(/ (?:timeout|expires|comment) /)[0]
          ?.trim() ?? "",
    )
    .filter((key) => key !== "")
    .map((key) => key.split(" . "));
}

/** Extracts the element comments from one set's listing. */
export function readComments(text: string): string[] {
  return [...text.matchAll(/comment "([^"]*)"/g)].map(([, comment = ""]) => comment);
}
