/** Adds the nodes' observations to the view of a resource, and reads them. */
import type { CrmMonData } from "../pacemaker/crm-mon-data.ts";
import { stateOn } from "./instances.ts";
import type { ResourceView, ServerObservation } from "./view.ts";

/** Drops those from nodes on which the resource no longer runs. */
export function withObservations(resource: ResourceView, more: readonly ServerObservation[]): ResourceView {
  const added = more.filter(({ node }) => stateOn(resource, node) === "online");
  return added.length === 0
    ? resource
    : { ...resource, observations: [...(resource.observations ?? []), ...added] };
}

const attributeKinds = ["outage", "impairment"] as const;

/** From the node attributes that any resource agent may set. */
export function attributeObservations({ nodes }: CrmMonData, id: string): ServerObservation[] {
  return nodes.flatMap(({ name: node, attributes }) =>
    attributeKinds.flatMap((kind) => {
      const [text, fix] = [kind, `fix-${kind}`].map((name) =>
        attributes[`bulkhead-${name}-${id}`]?.trim().slice(0, 2000),
      );
      return text ? [{ node, kind, text, ...(fix && { fix }) }] : [];
    }),
  );
}

/** Those that only the reporting node has. */
export function localObservations({ observations = [] }: ResourceView): ServerObservation[] {
  return observations.filter(({ kind }) => !attributeKinds.some((shared) => shared === kind));
}

export function observed(
  { observations }: ResourceView,
  ...kinds: ServerObservation["kind"][]
): ServerObservation | undefined {
  return observations?.find(({ kind }) => kinds.includes(kind));
}
