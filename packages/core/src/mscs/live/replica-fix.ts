/** The buttons for a message of the resource agent of replicated PostgreSQL. */

import type { Fix } from "../../fixes/fix.ts";
import type { FixAction } from "../../fixes/fix-action.ts";
import { withActions } from "../../fixes/with-actions.ts";
import { withPeriod } from "../../fleet/index.ts";
import type { InstanceView, ResourceView } from "./view.ts";

export const replicaAdvice = ["none", "recopy", "promote", "confirmOff"] as const;

interface Source {
  cluster: string;
  group: string;
  /** The instances whose message it is. */
  from: readonly InstanceView[];
}

export function replicaFix(
  message: string,
  { cluster, group, from }: Source,
  { name: resource, instances = [] }: ResourceView,
): Fix & { fix: string } {
  const target = { kind: "resource", cluster, group, resource } as const;
  const actions = from.flatMap((instance) => {
    const { node, loss } = instance;
    const others = instances.filter((other) => other.node !== node);
    // A choice between two databases gets no button.
    const mayPromote = loss !== undefined && others.every((other) => other.loss === undefined);
    const candidates: (FixAction & { verb: string })[] = [
      { ...target, verb: "recopy" },
      ...(mayPromote ? [{ ...target, verb: "promote", to: node } as const] : []),
      ...others.map((other) => ({ kind: "node", verb: "confirmOff", cluster, node: other.node }) as const),
    ];
    return candidates.filter(({ verb }) => verb === instance.advice);
  });
  return withActions(withPeriod(message), actions);
}
