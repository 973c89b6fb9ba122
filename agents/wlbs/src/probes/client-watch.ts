/** Follows the kernel's counters of each port rule's real clients. It is only evidence for the controller, and moves no clients. */

import { getOwn } from "@bulkhead/core/fleet";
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
  #arrivals = { count: -1, at: 0 };

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  sampled({ clients, sorting, traffic, hasDnat }: KernelSample): void {
    const common = { at: this.#clock.monotonicMs(), blocked: traffic.blockedPackets };
    this.#hasDnat = hasDnat;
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
  describe(rule: PortRule, hasSocket: boolean): Pick<RuleView, "clientFailure" | "servedMsAgo"> {
    const history = this.#histories.get(rule.name);
    if (!history) return {};
    const found = clientFailure(rule, history);
    const isProven = found === "shut-out" || (hasSocket && !this.#hasDnat);
    const agoMs = this.#clock.monotonicMs() - (history.servedAt ?? Number.NEGATIVE_INFINITY);
    return {
      ...(found && isProven && { clientFailure: found }),
      servedMsAgo: Math.round(Math.min(agoMs, servedMsAgoMax)),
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
