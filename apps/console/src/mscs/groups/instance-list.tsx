/** The instances of a resource that runs on both nodes, with their role and lag. */

import { instanceCondition, type ResourceView, roleText } from "@bulkhead/api/conditions";
import { replicaFix } from "@bulkhead/core/mscs";
import { StateIcon } from "@bulkhead/ui/state.tsx";
import { Advice } from "../../how-to-fix.tsx";

export function InstanceList({
  resource,
  ...place
}: {
  cluster: string;
  group: string;
  resource: ResourceView;
}) {
  const { name, instances } = resource;
  if (instances === undefined) return null;
  return (
    <ul
      aria-label={`Instances of ${name}`}
      className="mt-1.5 grid grid-cols-[repeat(auto-fit,minmax(11rem,1fr))] gap-1.5"
    >
      {instances.map((instance) => {
        const { role, word, why } = instanceCondition(instance);
        const state = instance.state === "online" && instance.role !== "copy" ? "" : word.toLowerCase();
        return (
          <li key={instance.node} className="min-w-0 rounded-md bg-sunken px-2 py-1 text-[12px] leading-4">
            <p className="flex items-start gap-1.5">
              <span className="flex h-4 items-center">
                <StateIcon role={role} />
              </span>
              <span>
                <span className="font-medium">{instance.node}</span>{" "}
                {[state, roleText(instance)].filter(Boolean).join(", ")}
              </span>
            </p>
            {why ? <Advice of={replicaFix(why, { ...place, from: [instance] }, resource)} /> : null}
          </li>
        );
      })}
    </ul>
  );
}
