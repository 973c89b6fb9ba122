/** Decides whether a pause can begin as late as the demotion of a primary. */
import { resourceId } from "../pacemaker/cib-model.ts";
import { isServer, resourceType } from "../resources/types.ts";
import type { MscsPolicy } from "../types.ts";
import { withDependencies } from "./objects.ts";

/** A demotion waits this long for the pause. It is less than the usual `maxPauseS`, so a pause without a controller covers the move. */
export const demotionHoldS = 25;
/** The checkpoint and the shutdown can take 60 % of the timeout. */
const minTimeoutS = 60;

/** The CIB ID of the group's replicated PostgreSQL, if the group serves all its clients until that is demoted. */
export function heldPrimary({ groups, engine }: MscsPolicy, name: string): string | null {
  const group = groups.find((one) => one.name === name);
  const [server, ...others] = group?.resources.filter(isServer) ?? [];
  if (!group || server?.type !== "replicatedPostgresql" || others.length > 0) return null;
  const needs = withDependencies(group, server.name);
  const keepsAddresses = group.resources.every((one) => one.type !== "ipAddress" || needs.includes(one.name));
  const timeoutS = server.pendingTimeoutS ?? resourceType(server.type).defaults.pendingTimeoutS;
  return keepsAddresses && timeoutS >= minTimeoutS ? resourceId(name, server.name, engine) : null;
}
