/** The named secrets that the user may manage, without their values. */
import { useQuery } from "@tanstack/react-query";
import { useTRPC } from "../../api/trpc.ts";
import { useHasPermission } from "../../auth/role.ts";

export function useSecrets() {
  const enabled = useHasPermission("deploy");
  return useQuery(useTRPC().secrets.list.queryOptions(undefined, { enabled, refetchOnMount: "always" }));
}
