/** Who is signed in, and what the role does not allow. The controller decides; the console says it before somebody tries. */
import { allows, type Permission, roleBlockedBy } from "@bulkhead/core/people";
import { useHydrated } from "@bulkhead/ui/hydrated.ts";
import { useQuery } from "@tanstack/react-query";
import { type Outputs, useTRPC } from "../api/trpc.ts";

const staleMs = 30_000;

/** Undefined until it is known. */
export function useMe(): Outputs["session"]["me"] | undefined {
  const trpc = useTRPC();
  const { data } = useQuery(
    trpc.session.me.queryOptions(undefined, { staleTime: staleMs, refetchInterval: staleMs }),
  );
  // Another part of the page may have had the answer before this one is taken over.
  return useHydrated() ? data : undefined;
}

/** Why an act that needs the permission is blocked; null = it is not, as far as is known. */
export function useRoleBlock(permission: Permission): string | null {
  const me = useMe();
  return me ? roleBlockedBy(me, permission) : null;
}

/** False also until it is known: what is asked too early would be refused. */
export function useMay(permission: Permission): boolean {
  const me = useMe();
  return me !== undefined && allows(me, permission);
}
