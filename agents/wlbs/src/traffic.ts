/** Accumulates the kernel's counters over the agent's lifetime, even though a `stop` removes them. */
import { noTraffic, type TrafficCounters } from "@bulkhead/core/wlbs";

/** Counters keyed by path, for example "rules.http.acceptedPackets". */
type FlatCounters = Map<string, number>;

export class TrafficTotals {
  /** The final values of counters that have since been reset. */
  readonly #carriedOver: FlatCounters = new Map();
  #current: FlatCounters = new Map();
  #total: TrafficCounters = noTraffic;

  /** A counter that is lower than at the last reading has been reset, or has had new strays subtracted, which are read separately. */
  update(reading: TrafficCounters): void {
    const fresh = flatten(reading);
    const hasNewStrays = reading.strayPackets > (this.#current.get("strayPackets") ?? 0);
    for (const [path, last] of this.#current) {
      const now = fresh.get(path) ?? 0;
      if (now < last)
        this.#carriedOver.set(path, (this.#carriedOver.get(path) ?? 0) + last - (hasNewStrays ? now : 0));
    }
    this.#current = fresh;
    this.#total = this.#carriedOver.size === 0 ? reading : addCarriedOver(reading, this.#carriedOver);
  }

  /** Totals for the rules and virtual IPs in the last reading. */
  get total(): TrafficCounters {
    return this.#total;
  }
}

function flatten(reading: TrafficCounters): FlatCounters {
  const flat: FlatCounters = new Map();
  const { rules, vips, bucketGroups, ...totals } = reading;
  const update = (prefix: string, row: Record<string, unknown>): void => {
    for (const [name, value] of Object.entries(row)) {
      if (typeof value === "number") flat.set(`${prefix}${name}`, value);
    }
  };
  update("", totals);
  for (const rule of rules) update(`rules.${rule.name}.`, { ...rule });
  for (const vip of vips) update(`vips.${vip.address}.`, { ...vip });
  for (const [group, count] of (bucketGroups ?? []).entries()) flat.set(`groups.${group}`, count);
  return flat;
}

function addCarriedOver(reading: TrafficCounters, before: FlatCounters): TrafficCounters {
  const plus = <Row extends object>(prefix: string, row: Row): Row =>
    Object.fromEntries(
      Object.entries(row).map(([name, value]: [string, unknown]) => [
        name,
        typeof value === "number" ? value + (before.get(`${prefix}${name}`) ?? 0) : value,
      ]),
    ) as Row;
  return {
    ...plus("", reading),
    rules: reading.rules.map((rule) => plus(`rules.${rule.name}.`, rule)),
    vips: reading.vips.map((vip) => plus(`vips.${vip.address}.`, vip)),
    bucketGroups:
      reading.bucketGroups?.map((count, group) => count + (before.get(`groups.${group}`) ?? 0)) ?? null,
  };
}
