/** Averages the response times of the outside checks between two samples. */
import type { Attempt } from "@bulkhead/core/outside";

export class ResponseTimes {
  /** By service and node. */
  readonly #totals = new Map<string, Map<string, { ms: number; checks: number }>>();

  /** A failed check is left out, because a quick error would look like a fast service. */
  add(service: string, attempts: readonly Attempt[]): void {
    const totals = this.#totals.get(service) ?? new Map<string, { ms: number; checks: number }>();
    for (const { node, result } of attempts) {
      if (node === null || result.outcome !== "passed") continue;
      const { ms, checks } = totals.get(node) ?? { ms: 0, checks: 0 };
      totals.set(node, { ms: ms + result.ms, checks: checks + 1 });
    }
    this.#totals.set(service, totals);
  }

  /** Each node's average since the last call. */
  take(service: string): Map<string, number> {
    const totals = [...(this.#totals.get(service) ?? [])];
    this.#totals.delete(service);
    return new Map(totals.map(([node, { ms, checks }]) => [node, ms / checks]));
  }
}
