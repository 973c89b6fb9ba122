/** Lists the properties of every group, with a collapsible section per resource. */

import type { MscsCluster } from "@bulkhead/api/conditions";
import { serviceId } from "@bulkhead/core/fleet";
import { resourceLabel } from "@bulkhead/core/mscs";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { DefinitionList } from "@bulkhead/ui/page.tsx";
import { groupFormPath, resourceFormPath } from "../../paths.ts";
import { TextLink } from "../../text-link.tsx";
import { groupProperties, type Property, resourceProperties } from "./policy-model.ts";

export function PolicyTable({ cluster }: { cluster: MscsCluster }) {
  if (cluster.groups.length === 0) return <p className="text-muted">No groups are deployed.</p>;
  return (
    <div className="grid grid-cols-[minmax(0,1fr)] gap-4">
      {cluster.groups.map((group) => (
        <article key={group.name} className="rounded-md border bg-surface px-4 py-3">
          <GroupHeader
            name={serviceId(cluster.name, group.name)}
            href={groupFormPath(cluster.name, group.name)}
          />
          <Properties list={groupProperties(group)} />
          <div className="mt-3 grid gap-2">
            {group.resources.map((resource) => (
              <Disclosure key={resource.name} summary={resourceLabel(resource)}>
                <div className="border-l-2 border-line-strong pl-3">
                  <Properties list={resourceProperties(resource)} />
                  <TextLink
                    href={resourceFormPath(cluster.name, group.name, resource.name)}
                    className="text-dense"
                  >
                    Edit {resource.name}
                  </TextLink>
                </div>
              </Disclosure>
            ))}
          </div>
        </article>
      ))}
    </div>
  );
}

function GroupHeader({ name, href }: { name: string; href: string }) {
  return (
    <p className="flex flex-wrap items-baseline justify-between gap-x-4">
      <span className="font-semibold">{name}</span>
      <TextLink href={href} className="text-dense">
        Edit {name}
      </TextLink>
    </p>
  );
}

function Properties({ list }: { list: readonly Property[] }) {
  return (
    <DefinitionList
      items={list.map(({ term, text, isDefault }) => ({
        term,
        value: isDefault ? <span className="text-muted">{text}</span> : text,
      }))}
      className="mt-1 gap-y-1! text-dense sm:grid-cols-[160px_minmax(0,1fr)]"
    />
  );
}
