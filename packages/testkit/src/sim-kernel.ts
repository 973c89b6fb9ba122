/**
 * A model of one host's packet filter, written from docs/reference/wlbs.md and the ruleset, independently of how the state machine
 * builds data planes. It outlives the agent, and its lease expires on its own.
 */
import {
  type Affinity,
  bucketOf,
  connectionKey,
  type DataPlane,
  hasPort,
  LISTED_MAX,
  type PlaneRule,
  type RuleConnections,
} from "@bulkhead/core/wlbs";

/** A copy of core's MARK values: a checker must not take their meaning from the code that it checks. */
const FOREIGN = 0;
const OWNED = 1;

/**
 * A TCP connection from a client to a virtual IP, or one UDP packet. UDP has no start that a kernel can see, so each
 * packet is treated like a SYN. Client addresses are 32-bit numbers.
 */
export interface Flow {
  isUdp?: boolean;
  id: number;
  vip: string;
  port: number;
  client: number;
  clientPort: number;
}

/** The key that identifies a client under an affinity: its address or its /24. */
function clientKey(affinity: Affinity, client: number): number {
  return affinity === "network" ? (client & 0xffffff00) >>> 0 : client;
}

/** A flow's bucket: the only code that this model shares with the hosts. Core tests it against real kernels. */
export function bucketOfFlow(affinity: Affinity, flow: Flow, seed: number): number {
  return bucketOf(affinity, { address: dotted(flow.client), port: flow.clientPort }, seed);
}

/** Formats a 32-bit number as a dotted quad. */
function dotted(address: number): string {
  return [24, 16, 8, 0].map((shift) => (address >>> shift) & 0xff).join(".");
}

function covers(rule: PlaneRule, flow: Flow): boolean {
  const isItsProtocol = rule.protocol === "both" || (rule.protocol === "udp") === (flow.isUdp ?? false);
  if (!isItsProtocol || (rule.vip !== null && rule.vip !== flow.vip)) return false;
  return hasPort(rule, flow.port);
}

function clientText(rule: PlaneRule, flow: Flow): string {
  return dotted(clientKey(rule.affinity, flow.client));
}

export class SimKernel {
  plane: DataPlane | null = null;
  /** In simulation time. New flows are dropped after this. */
  leaseUntil = 0;
  readonly flows = new Map<number, Flow>();
  /** Clients seen under extended affinity, by rule name, with the simulation time of their last packet. */
  readonly seen = new Map<string, Map<number, number>>();

  /** Like `seen`, but for the checkers: it survives drains and power failures. Keyed by rule name and client. */
  readonly #answered = new Map<string, number>();

  /** The rule that covers a flow, or null if there is none. */
  ruleOf(flow: Flow): PlaneRule | null {
    return this.plane?.rules.find((rule) => covers(rule, flow)) ?? null;
  }

  markOf(rule: PlaneRule, flow: Flow): number {
    const table = rule.table === null ? undefined : this.plane?.tables[rule.table];
    return table?.marks[bucketOfFlow(rule.affinity, flow, this.plane?.hashSeed ?? 0)] ?? 0;
  }

  /** Whether this kernel would accept the flow's SYN now. */
  takesNew(flow: Flow, now: number): boolean {
    if (!this.plane || this.leaseUntil <= now) return false;
    if (!this.plane.vips.some((vip) => vip.address === flow.vip)) return false;
    const rule = this.ruleOf(flow);
    if (!rule) return this.plane.unruled === "owned";
    if (rule.table === null) return false;
    const mark = this.markOf(rule, flow);
    if (this.isElsewhere(flow)) return false;
    return mark === OWNED || this.isSeen(rule, flow, now) || this.hasSession(rule, flow);
  }

  /** Whether another host retains this client, so that we reject its new connections regardless of the bucket. */
  isElsewhere(flow: Flow): boolean {
    const rule = this.ruleOf(flow);
    return (rule && (rule.sessions ?? rule.sticky)?.elsewhere.includes(clientText(rule, flow))) ?? false;
  }

  hasSession(rule: PlaneRule, flow: Flow): boolean {
    return rule.sessions?.here.includes(clientText(rule, flow)) ?? false;
  }

  isSeen(rule: PlaneRule, flow: Flow, now: number): boolean {
    return rule.sticky !== null && now - this.lastSeen(rule, flow) < rule.sticky.timeoutMin * 60_000;
  }

  /** When this kernel last answered the client, as far as it remembers; -Infinity if never. */
  lastSeen(rule: { name: string; affinity: Affinity }, flow: Flow): number {
    return this.seen.get(rule.name)?.get(clientKey(rule.affinity, flow.client)) ?? Number.NEGATIVE_INFINITY;
  }

  /** When this kernel last answered the client, whether or not it remembers that; -Infinity if never. */
  lastAnswered(rule: { name: string; affinity: Affinity }, flow: Flow): number {
    return (
      this.#answered.get(`${rule.name} ${clientKey(rule.affinity, flow.client)}`) ?? Number.NEGATIVE_INFINITY
    );
  }

  /** Whether a later packet of this established connection would reach its socket. The lease is irrelevant here. */
  keeps(flow: Flow, now: number): boolean {
    if (!this.plane || !this.plane.vips.some((vip) => vip.address === flow.vip)) return false;
    const rule = this.ruleOf(flow);
    if (!rule) return this.plane.unruled !== "foreign";
    if (rule.table === null) return false;
    return this.markOf(rule, flow) !== FOREIGN || this.isSeen(rule, flow, now) || this.hasSession(rule, flow);
  }

  #keyOf(flow: Flow): number {
    return connectionKey(
      this.ruleOf(flow),
      { address: dotted(flow.client), port: flow.clientPort },
      this.plane?.hashSeed ?? 0,
    );
  }

  /** Whether this kernel would answer a later packet of this connection with a reset. */
  resets(flow: Flow, now: number): boolean {
    const { plane } = this;
    if (!plane?.resets || this.flows.has(flow.id) || !this.takesNew(flow, now)) return false;
    if (plane.resets.sparedKeys.includes(this.#keyOf(flow))) return false;
    const rule = this.ruleOf(flow);
    if (!rule) return plane.resets.unruled;
    return !plane.tables[rule.table ?? -1]?.spared?.includes(
      bucketOfFlow(rule.affinity, flow, plane.hashSeed),
    );
  }

  /** Records an accepted SYN or datagram. */
  open(flow: Flow, now: number): void {
    if (!flow.isUdp) this.flows.set(flow.id, flow);
    const rule = this.ruleOf(flow);
    if (rule) this.#answered.set(`${rule.name} ${clientKey(rule.affinity, flow.client)}`, now);
    if (!rule?.sticky) return;
    const seen = this.seen.get(rule.name) ?? new Map<number, number>();
    seen.set(clientKey(rule.affinity, flow.client), now);
    this.seen.set(rule.name, seen);
  }

  /** Installs a data plane, or removes it if null, and returns the connections that this dropped. */
  set(plane: DataPlane | null, options: { leaseUntil: number; now: number }): Flow[] {
    this.plane = plane;
    this.leaseUntil = plane ? options.leaseUntil : 0;
    const cut = [...this.flows.values()].filter((flow) => !this.keeps(flow, options.now));
    for (const flow of cut) this.flows.delete(flow.id);
    const sticky = new Set(
      (plane?.rules ?? []).filter((rule) => rule.sticky !== null).map(({ name }) => name),
    );
    for (const name of this.seen.keys()) if (!sticky.has(name)) this.seen.delete(name);
    return cut;
  }

  /** The connection count as reported to the state machine: per rule, with the buckets in use. */
  count(): { open: number; rules: RuleConnections[]; kept?: number[] } {
    const rules = (this.plane?.rules ?? []).map((rule) => {
      const flows = [...this.flows.values()].filter((flow) => this.ruleOf(flow) === rule);
      const seed = this.plane?.hashSeed ?? 0;
      const buckets = [...new Set(flows.map((flow) => bucketOfFlow(rule.affinity, flow, seed)))];
      const moved = (rule.morePorts ? flows : [])
        .filter((flow) => this.markOf(rule, flow) !== OWNED)
        .map((flow) => ({
          client: clientText(rule, flow),
          bucket: bucketOfFlow(rule.affinity, flow, seed),
          id: `${flow.id}`,
        }));
      return { name: rule.name, open: flows.length, buckets: buckets.sort((a, b) => a - b), moved };
    });
    const kept = [...this.flows.values()].filter((flow) => {
      const rule = this.ruleOf(flow);
      return rule ? this.markOf(rule, flow) !== OWNED : this.plane?.unruled !== "owned";
    });
    return {
      open: this.flows.size,
      rules,
      ...(kept.length <= LISTED_MAX && { kept: kept.map((flow) => this.#keyOf(flow)) }),
    };
  }

  /** The clients still within the timeout, for every rule with extended affinity. */
  sticky(now: number): { name: string; clients: string[] }[] {
    const rules = (this.plane?.rules ?? []).filter((rule) => rule.sticky !== null);
    return rules.map((rule) => {
      const timeoutMs = (rule.sticky?.timeoutMin ?? 0) * 60_000;
      const alive = [...(this.seen.get(rule.name) ?? [])].filter(([, last]) => now - last < timeoutMs);
      return { name: rule.name, clients: alive.map(([client]) => dotted(client)).sort() };
    });
  }

  /** Whether this kernel currently accepts any new flows. */
  serves(now: number): boolean {
    return this.plane !== null && this.leaseUntil > now;
  }
}
