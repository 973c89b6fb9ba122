/**
 * Keeps the fence devices that a policy replaces with the watchdog, until Pacemaker relies on the watchdog. The first
 * node writes that policy before the second one has started sbd.
 */
import type { CibModel } from "@bulkhead/core/mscs";
import type { XmlElement } from "../xml.ts";
import { idOf, recordedObjects, sectionItems } from "./sections.ts";
import { reliesOnWatchdog } from "./watchdog.ts";
import { type CibSections, objectsProperty } from "./write.ts";

/** Bulkhead's devices in the live CIB, if the model is fenced only by the watchdog. */
export function retiredDevices(live: XmlElement, { properties, fencing }: CibModel): XmlElement[] {
  if (properties["stonith-enabled"] !== "true" || fencing.length > 0) return [];
  return ownItems(live, "resources").filter(({ attributes }) => attributes["class"] === "stonith");
}

/** The kept objects stay recorded as Bulkhead's, so that a later write removes them. */
export function withRetiredFencing(sections: CibSections, live: XmlElement, model: CibModel): CibSections {
  const devices = retiredDevices(live, model);
  if (devices.length === 0 || reliesOnWatchdog(live)) return sections;
  const bans = ownItems(live, "constraints").filter(({ attributes }) =>
    devices.some((device) => idOf(device) === attributes["rsc"]),
  );
  const fenceLevels = ownItems(live, "fencing-topology");
  const ids = [...devices, ...bans, ...fenceLevels].map(idOf);
  const children = sections.propertySet.children.map((pair) =>
    pair.attributes["name"] === objectsProperty
      ? { ...pair, attributes: { ...pair.attributes, value: [pair.attributes["value"], ...ids].join(" ") } }
      : pair,
  );
  return {
    ...sections,
    propertySet: { ...sections.propertySet, children },
    resources: [...devices, ...sections.resources],
    constraints: [...bans, ...sections.constraints],
    fenceLevels,
  };
}

function ownItems(live: XmlElement, section: string): XmlElement[] {
  const recorded = recordedObjects(live);
  return sectionItems(live, section).filter((item) => recorded.has(idOf(item)));
}
