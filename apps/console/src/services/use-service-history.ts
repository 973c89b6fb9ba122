/** Loads a service's history for a range that ends now, and keeps it current. */
import type { Service } from "@bulkhead/core/services";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useTRPCClient } from "../api/trpc.ts";

const refreshMs = 30_000;

/** @param now The time on the controller, whose clock may differ from the browser's. */
export function useServiceHistory({ id, since }: Service, rangeMs: number, now: number) {
  const { history } = useTRPCClient();
  return useQuery({
    // A change of state reloads the history at once.
    queryKey: ["service-history", id, rangeMs, since],
    async queryFn() {
      const query = { service: id, from: Math.round(now - rangeMs) };
      const [states, metrics, markers] = await Promise.all([
        history.periods.query(query),
        history.metrics.query(query),
        history.markers.query(query),
      ]);
      return { range: { from: query.from, to: states.to }, states, metrics, markers };
    },
    refetchInterval: refreshMs,
    placeholderData: keepPreviousData,
  });
}
