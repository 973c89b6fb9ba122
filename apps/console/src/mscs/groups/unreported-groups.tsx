/** Shows deployed groups that Pacemaker has not reported, because they are new or empty, or no node is reporting. */

import type { MscsCluster } from "@bulkhead/api/conditions";
import { serviceId } from "@bulkhead/core/fleet";
import { resourceLabel } from "@bulkhead/core/mscs";
import { State } from "@bulkhead/ui/state.tsx";
import { Plus } from "lucide-react";
import { ActionLink } from "../../actions/action-link.tsx";
import { resourceFormPath } from "../../paths.ts";

export function UnreportedGroups({ cluster }: { cluster: MscsCluster }) {
  const seen = new Set(cluster.view?.groups.map(({ name }) => name));
  const missing = cluster.groups.filter(({ name }) => !seen.has(name));
  return missing.map((group) => (
    <article
      key={group.name}
      className="hatched rounded-md border border-dashed border-line-strong px-4 py-3"
    >
      <h3 className="flex flex-wrap items-baseline gap-x-3 font-semibold">
        {serviceId(cluster.name, group.name)}{" "}
        {group.resources.length === 0 ? (
          <State role="off" word="Off" className="font-normal" />
        ) : (
          <State role="unknown" word="Unknown" className="font-normal" />
        )}
      </h3>
      <p className="text-dense">
        {group.resources.length === 0
          ? "This group has no resources yet."
          : `Deployed with ${group.resources.map(resourceLabel).join(", ")}. Pacemaker has not reported it yet.`}
      </p>
      {group.resources.length === 0 ? (
        <ActionLink
          needs="deploy"
          href={resourceFormPath(cluster.name, group.name, null)}
          size="sm"
          className="mt-2"
        >
          <Plus aria-hidden /> New resource
        </ActionLink>
      ) : null}
    </article>
  ));
}
