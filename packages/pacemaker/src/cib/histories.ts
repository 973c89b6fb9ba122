/** Reads the operation history in a CIB's status section. */
import { child, childrenNamed, type XmlElement } from "../xml.ts";
import { recordedObjects, sectionItems } from "./sections.ts";

/** Each member of our groups on each online node, with its operation history there. */
export function histories(live: XmlElement): { member: XmlElement; record: XmlElement | undefined }[] {
  const ours = recordedObjects(live);
  const members = sectionItems(live, "resources")
    .filter(({ attributes }) => ours.has(attributes["id"] ?? ""))
    .flatMap((group) => childrenNamed(group, "primitive"));
  return onlineStates(live).flatMap((state) => {
    const records = child(child(state, "lrm"), "lrm_resources")?.children ?? [];
    return members.map((member) => ({
      member,
      record: records.find(({ attributes }) => attributes["id"] === member.attributes["id"]),
    }));
  });
}

/** Since Pacemaker 2.1.7, `crmd` holds a timestamp, or 0 if the node is offline. */
export function onlineStates(live: XmlElement): XmlElement[] {
  return childrenNamed(child(live, "status"), "node_state").filter(
    ({ attributes }) => attributes["crmd"] === "online" || Number(attributes["crmd"]) > 0,
  );
}
