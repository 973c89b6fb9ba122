/** The actions that the resource agent of replicated PostgreSQL can recommend in its messages. */
import { agentFix, type Fix } from "../../fixes/fix.ts";
import type { FixAction } from "../../fixes/fix-action.ts";
import type { ResourceView } from "./view.ts";

export function replicaFix(
  message: string,
  { cluster, group }: { cluster: string; group: string },
  { name: resource, instances = [] }: ResourceView,
): Fix & { fix: string } {
  const target = { kind: "resource", cluster, group, resource } as const;
  // A choice between two databases gets no button.
  const [only, other] = instances.filter(({ loss }) => loss !== undefined);
  return agentFix(message, [
    { ...target, verb: "recopy" },
    ...(only && !other ? [{ ...target, verb: "promote", to: only.node } as const] : []),
    ...instances.map(({ node }): FixAction => ({ kind: "node", verb: "confirmOff", cluster, node })),
  ]);
}
