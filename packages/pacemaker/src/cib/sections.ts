/** Reads and changes the sections of a CIB's configuration, and what Bulkhead has recorded there. */
import { child, element, type XmlElement } from "../xml.ts";
import { objectsProperty, propertySetId } from "./write.ts";

/** The elements of a configuration section. Empty if the section does not exist. */
export function sectionItems(live: XmlElement, section: string): XmlElement[] {
  return child(child(live, "configuration"), section)?.children ?? [];
}

/** Changes the elements of a section, and creates the section if it is missing. */
export function withSection(
  cib: XmlElement,
  section: string,
  change: (items: XmlElement[]) => XmlElement[],
): XmlElement {
  const withChild = (parent: XmlElement, name: string, children: XmlElement[]): XmlElement => ({
    ...parent,
    children: child(parent, name)
      ? parent.children.map((item) => (item.name === name ? { ...item, children } : item))
      : [...parent.children, element(name, {}, children)],
  });
  const configuration = child(cib, "configuration") ?? element("configuration", {});
  const changed = withChild(configuration, section, change(sectionItems(cib, section)));
  return withChild(cib, "configuration", changed.children);
}

/** Reads a property from Bulkhead's own property set. Null if it is missing. */
export function recordedProperty(live: XmlElement, name: string): string | null {
  const set = sectionItems(live, "crm_config").find((item) => item.attributes["id"] === propertySetId);
  const pair = set?.children.find((item) => item.attributes["name"] === name);
  return pair?.attributes["value"] ?? null;
}

/** The IDs that Bulkhead wrote earlier, as recorded in the CIB itself. */
export function recordedObjects(live: XmlElement, property = objectsProperty): Set<string> {
  return new Set((recordedProperty(live, property) ?? "").split(" ").filter((id) => id !== ""));
}

export function idOf(item: XmlElement): string {
  return item.attributes["id"] ?? "";
}

/** The element and everything inside it, in document order. */
export function descendants(item: XmlElement): XmlElement[] {
  return [item, ...item.children.flatMap(descendants)];
}
