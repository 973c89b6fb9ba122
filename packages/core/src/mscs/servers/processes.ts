/** Finds the resource that a process belongs to. */
import { isInUnit, probedPorts, type ServerProcess } from "../../probes/index.ts";
import { resourceId } from "../pacemaker/cib-model.ts";
import { clientPortsOf, isServer } from "../resources/types.ts";
import type { MscsGroup, MscsPolicy, MscsResource } from "../types.ts";

export interface GroupServer {
  /** The CIB ID. */
  id: string;
  group: MscsGroup;
  resource: MscsResource;
}

export function groupServers({ groups, engine }: MscsPolicy): GroupServer[] {
  return groups.flatMap((group) =>
    group.resources
      .filter((resource) => isServer(resource) || resource.type === "ocf")
      .map((resource) => ({ id: resourceId(group.name, resource.name, engine), group, resource })),
  );
}

export function serverPorts(resource: MscsResource): number[] {
  return [...clientPortsOf(resource), ...probedPorts(resource)];
}

/** The helpers of a resource agent inherit its ID too, but don't listen. */
export function serverOf(running: ServerProcess, servers: readonly GroupServer[]): GroupServer | undefined {
  const { unit, ports } = running;
  const scripted = servers.filter(({ resource: { type } }) => type === "genericScript" || type === "ocf");
  return (
    servers.find(
      ({ id, resource }) =>
        id === running.resource && (ports.length > 0 || resource.type === "genericApplication"),
    ) ??
    servers.find(({ resource }) => resource.type === "genericService" && isInUnit(running, resource.unit)) ??
    servers.find(({ resource }) => serverPorts(resource).some((port) => ports.includes(port))) ??
    (unit === "pacemaker.service" && running.resource === null && ports.length > 0 && scripted.length === 1
      ? scripted[0]
      : undefined)
  );
}
