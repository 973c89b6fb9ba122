/** Follows the kernel's counters of each port rule's real clients. It is only evidence for the controller, and moves no clients. */

import { getOwn, isIpv4 } from "@bulkhead/core/fleet";
import {
  type ClientHistory,
  clientFailure,
  nextClientHistory,
  type PortRule,
  type RuleView,
} from "@bulkhead/core/wlbs";
import type { Clock } from "@bulkhead/runtime";
import type { KernelSample } from "../driver/driver-types.ts";

const servedMsAgoMax = 60_000;

export class ClientWatch {
  readonly #clock: Clock;
  #histories = new Map<string, ClientHistory>();
  #hasDnat = false;
  #isDualStack = false;
  #arrivals = { count: -1, at: 0 };

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  sampled({ clients, sorting, traffic, hasDnat }: KernelSample): void {
    const common = { at: this.#clock.monotonicMs(), blocked: traffic.blockedPackets };
    this.#hasDnat = hasDnat;
    this.#isDualStack = new Set(sorting.vips.map((vip) => isIpv4(vip))).size > 1;
    const count = arrivalsOf({ clients, traffic });
    if (count !== this.#arrivals.count) this.#arrivals = { count, at: common.at };
    this.#histories = new Map(
      sorting.rules.flatMap(({ name, sources = null }) => {
        const counts = getOwn(clients, name);
        return counts
          ? [[name, nextClientHistory(this.#histories.get(name), { ...counts, ...common }, sources)]]
          : [];
      }),
    );
  }

  /** The time since a sample last showed a real client. */
  get idleMs(): number {
    return this.#arrivals.count < 0 ? 0 : this.#clock.monotonicMs() - this.#arrivals.at;
  }

  wasUsed(rule: string): boolean {
    return this.#histories.get(rule)?.wasUsed ?? false;
  }

  /** The counters miss the replies of a forwarded port, which has no socket or passes through DNAT. */
  describe(
    rule: PortRule,
    hasSocket: boolean,
  ): Pick<RuleView, "clientFailure" | "servedMsAgo" | "servedMsAgoBy"> {
    const history = this.#histories.get(rule.name);
    if (!history) return {};
    const found = clientFailure(rule, history);
    const isProven = found === "shut-out" || (hasSocket && !this.#hasDnat);
    const agoMs = (at: number | null): number =>
      Math.round(Math.min(this.#clock.monotonicMs() - (at ?? Number.NEGATIVE_INFINITY), servedMsAgoMax));
    const { ipv4, ipv6 } = history.servedAtBy;
    return {
      ...(found && isProven && { clientFailure: found }),
      servedMsAgo: agoMs(history.servedAt),
      ...(this.#isDualStack && { servedMsAgoBy: { ipv4: agoMs(ipv4), ipv6: agoMs(ipv6) } }),
    };
  }
}

/** Grows with every client. Ports without a rule have no counters for clients, so all their packets count. */
function arrivalsOf({ clients, traffic }: Pick<KernelSample, "clients" | "traffic">): number {
  const unruled = traffic.rules.reduce((left, rule) => left - rule.acceptedPackets, traffic.acceptedPackets);
  return Object.values(clients).reduce(
    (sum, { attempts, accepts, requests }) => sum + attempts + accepts + requests,
    unruled,
  );
}
