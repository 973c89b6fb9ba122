/** Loads the availability of all services, and keeps it in step with their states. */

import type { ServiceAvailability } from "@bulkhead/api";
import { availabilityKey } from "@bulkhead/core/history";
import type { Service } from "@bulkhead/core/services";
import { useNow } from "@bulkhead/ui/time-ago.tsx";
import { useQuery } from "@tanstack/react-query";
import { useTRPCClient } from "../api/trpc.ts";

const refreshMs = { steady: 15_000, changed: 1_000 };

export function useAvailability(services: readonly Service[]): {
  list: ServiceAvailability[];
  isError: boolean;
} {
  const { history } = useTRPCClient();
  const now = useNow();
  const { data, dataUpdatedAt, isError } = useQuery({
    queryKey: ["availability"],
    queryFn: async () => ({
      starts: new Map(services.map(({ id, since }) => [id, since])),
      list: await history.availability.query(),
    }),
    refetchInterval: ({ state }) =>
      state.error || services.every(({ id, since }) => state.data?.starts.get(id) === since)
        ? refreshMs.steady
        : refreshMs.changed,
  });
  if (isError || !data) return { list: [], isError };
  const byId = new Map(services.map((service) => [service.id, service]));
  const list = data.list.map((one) => {
    const service = byId.get(one.service);
    // The current state continues between two loads, and must not look shorter here than beside the state.
    if (!service || one.month.ratio === null || data.starts.get(service.id) !== service.since) return one;
    const key = availabilityKey(service);
    const ms = Math.max(0, now - dataUpdatedAt);
    return {
      ...one,
      day: { ...one.day, [key]: one.day[key] + ms },
      month: { ...one.month, [key]: one.month[key] + ms },
    };
  });
  return { list, isError };
}
