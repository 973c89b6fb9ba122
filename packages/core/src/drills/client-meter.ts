/** Measures for how long one service takes no new connections, from frequent outside checks. The controller sends them. */
import { endpointText } from "../fleet/index.ts";
import type { Attempt, CheckResult, OutsideCheck, OutsideTarget } from "../outside/index.ts";
import { checkPort, SourcePorts } from "../outside/source-ports.ts";
import type { BucketTable } from "../wlbs/index.ts";

export const sampleEveryMs = 250;
/** A lost SYN is sent again after a second. */
const stalledMs = 900;
/** A longer pause between two results could hide an interruption. */
const blindMs = 1_500;
const endpointsMax = 4;

export interface Measurement {
  service: string;
  connections: number;
  refused: number;
  /** The longest stretch in which new connections failed or had to wait, and the sum of all such stretches. */
  longestMs: number;
  totalMs: number;
  /** The observers or the controller missed some of the time, so the interruption may have been longer. */
  hasGaps: boolean;
  /** It includes time in which a service that this one uses was drilled. That time comes from the records of availability. */
  isIndirect?: true;
}

interface Probe {
  observer: string;
  check: OutsideCheck;
}

interface Paths {
  target: OutsideTarget;
  attempts: readonly Attempt[];
  table: BucketTable | null;
}

export class ClientMeter {
  readonly measurement: Measurement;
  readonly #probes: ((round: number) => Probe)[];
  #round = 0;
  #lastAt: number | null = null;
  #stretchMs = 0;
  /** A request can be slow without any fault. */
  #fastestMs = Number.POSITIVE_INFINITY;

  /** `earlier` continues a measurement that has a gap. */
  constructor(paths: Paths, machine: string, earlier?: Measurement) {
    const fresh = { service: paths.target.service, connections: 0, refused: 0, longestMs: 0, totalMs: 0 };
    this.measurement = earlier ? { ...earlier, hasGaps: true } : { ...fresh, hasGaps: false };
    this.#probes = probesOf(paths, machine);
  }

  /** Empty if no observer is a client of the machine. */
  nextProbes(): Probe[] {
    this.#round += 1;
    return this.#probes.map((probe) => probe(this.#round));
  }

  /** Add the rounds in the order in which they began. A missing result says nothing about the service. */
  add(at: number, round: readonly (CheckResult | undefined)[]): void {
    const results = round.flatMap((result) => (result && result.outcome !== "skipped" ? result : []));
    const { measurement } = this;
    this.#lastAt ??= at - sampleEveryMs;
    const spanMs = Math.round(at - this.#lastAt);
    measurement.hasGaps ||= spanMs > blindMs;
    if (results.length === 0) return;
    this.#lastAt = at;
    for (const { outcome, ms } of results)
      if (outcome === "passed") this.#fastestMs = Math.min(this.#fastestMs, ms);
    const isInterrupted = results.some(
      ({ outcome, ms }) => outcome !== "passed" || ms >= this.#fastestMs + stalledMs,
    );
    const lostMs = isInterrupted ? Math.min(spanMs, blindMs) : 0;
    this.#stretchMs = isInterrupted ? this.#stretchMs + lostMs : 0;
    measurement.connections += results.length;
    measurement.refused += results.filter(({ outcome }) => outcome === "refused").length;
    measurement.totalMs += lostMs;
    measurement.longestMs = Math.max(measurement.longestMs, this.#stretchMs);
  }
}

/** One path per endpoint. If a host has clients of the rule, the probes must be among them. */
function probesOf({ target, attempts, table }: Paths, machine: string): ((round: number) => Probe)[] {
  const { front, request, timeoutMs } = target;
  const hostId = front?.policy.hosts.find(({ node }) => node === machine)?.hostId ?? -1;
  const hasClients = table?.includes(hostId) ?? false;
  const usable = attempts.filter(
    ({ result, node }) => result.outcome === "passed" && (!hasClients || node === machine),
  );
  const paths = [...new Map(usable.map((attempt) => [endpointText(attempt), attempt])).values()];
  return paths.slice(0, endpointsMax).map(({ observer, address, port, result }) => {
    const isByPort = hasClients && front?.rule.mode === "multiple" && front.rule.affinity === "none";
    const ports = isByPort
      ? new SourcePorts(result.source ?? "", { affinity: "none", seed: front.policy.hashSeed })
      : null;
    return (round) => {
      const aimed = table && ports?.choose(table, new Set([hostId]), round)[0];
      const sourcePort = aimed ?? (front ? checkPort(round) : 0);
      return { observer, check: { address, port, sourcePort, timeoutMs, request } };
    };
  });
}
