/** Of clusters that no page shows the controller tells figures now and then only. */
import { useQuery } from "@tanstack/react-query";
import { useTRPC } from "../api/trpc.ts";

/** The controller forgets it after 15 seconds. */
const againMs = 5_000;

/** While mounted, the figures of this cluster are up to date. */
export function useFigures(cluster: string): void {
  const trpc = useTRPC();
  useQuery(trpc.fleet.look.queryOptions({ cluster }, { refetchInterval: againMs, staleTime: 0 }));
}
