/**
 * Parses CIB XML into the CIB model; the inverse of `write.ts`. It also reads configurations written by other
 * tools. Anything that the model cannot represent is listed rather than silently dropped.
 */
import type { CibAlert, ParsedCib } from "@bulkhead/core/mscs";
import { child, childrenNamed, element, type XmlElement } from "../xml.ts";
import { valuesIn, valuesOf, withReferencesResolved } from "./attribute-sets.ts";
import { readConstraint } from "./read-constraints.ts";
import { isClone, readClone, readGroup, readPrimitive, secondsOf, usualTimeoutS } from "./read-resources.ts";
import { descendants, idOf, sectionItems } from "./sections.ts";
import { isFenceDevice, isFencing, unsupportedResources } from "./unsupported-resources.ts";
import { bookkeepingProperties } from "./write.ts";

/**
 * Reads the configuration section of a `<cib>`. The status section and runtime state (target-role) are not
 * part of the model.
 */
export function readCib(live: XmlElement): ParsedCib {
  const cib = element("cib", {}, [
    withReferencesResolved(child(live, "configuration") ?? element("configuration", {})),
  ]);
  const timeoutS = defaultTimeoutS(cib);
  const all = sectionItems(cib, "resources");
  const resources = all.filter((item) => !isFencing(item));
  const named = (kind: string) => resources.filter(({ name }) => name === kind);
  const constraints = sectionItems(cib, "constraints").map((item) => ({ item, ...readConstraint(item) }));
  const clones = resources.filter(isClone).flatMap((item) => readClone(item, timeoutS) ?? []);
  const rules = constraints.flatMap((read) => read.rules ?? []);
  const fenceLevels = sectionItems(cib, "fencing-topology").flatMap(({ attributes }) => {
    const { id = "", target, index, devices: device = "" } = attributes;
    return target === undefined ? [] : [{ id, target, index: Number(index), device }];
  });
  return {
    model: {
      properties: readProperties(cib),
      resourceDefaults: valuesIn(sectionItems(cib, "rsc_defaults")),
      fencing: all
        .flatMap(descendants)
        .filter(isFenceDevice)
        .map((item) => readPrimitive(item, timeoutS)),
      groups: named("group").map((item) => readGroup(item, timeoutS)),
      locations: constraints.flatMap((read) => read.locations ?? []),
      orders: constraints.flatMap((read) => read.orders ?? []),
      colocations: constraints.flatMap((read) => read.colocations ?? []),
      alerts: sectionItems(cib, "alerts").map(readAlert),
      ...(fenceLevels.length > 0 && { fenceLevels }),
      ...(clones.length > 0 && { clones }),
      ...(rules.length > 0 && { rules }),
    },
    loose: named("primitive").map((item) => readPrimitive(item, timeoutS)),
    unread: [
      ...unsupportedResources(sectionItems(live, "resources")),
      ...constraints.flatMap(({ item, why }) => (why ? [{ object: `${item.name} ${idOf(item)}`, why }] : [])),
    ],
  };
}

function defaultTimeoutS(cib: XmlElement): number {
  return Math.ceil(secondsOf(valuesIn(sectionItems(cib, "op_defaults"))["timeout"])) || usualTimeoutS;
}

/** Omits Bulkhead's bookkeeping properties. */
function readProperties(cib: XmlElement): Record<string, string> {
  const all = Object.entries(valuesIn(sectionItems(cib, "crm_config")));
  return Object.fromEntries(all.filter(([name]) => !bookkeepingProperties.includes(name)));
}

function readAlert(item: XmlElement): CibAlert {
  const recipients = childrenNamed(item, "recipient").map(({ attributes }) => ({
    id: attributes["id"] ?? "",
    value: attributes["value"] ?? "",
  }));
  return {
    id: idOf(item),
    path: item.attributes["path"] ?? "",
    meta: valuesOf(item, "meta_attributes"),
    recipients,
  };
}
