/** Reads the data that the view needs from the live CIB because crm_mon does not report it. */

import { canonicalAddress, getOwn } from "@bulkhead/core/fleet";
import type { CrmMonFailure, Trials } from "@bulkhead/core/mscs";
import { child, childrenNamed, parseXml, type XmlElement } from "../xml.ts";
import { movePrefix } from "./edit.ts";
import { groupNameOf, hasTwoPrimaries, metaOf, valueOf } from "./group-parts.ts";
import { epochOf } from "./inspect.ts";
import { readFailedProbes } from "./probe-records.ts";
import { haltedMarker } from "./runtime-state.ts";
import { idOf, sectionItems } from "./sections.ts";
import { primitivesIn } from "./unsupported-resources.ts";
import { isHeld, trialsOf } from "./upgrade.ts";
import { reliesOnWatchdog } from "./watchdog.ts";

export interface CibFacts {
  /** `admin_epoch.epoch.num_updates`, or null if the CIB could not be read. */
  epoch: string | null;
  /** Groups that were halted by their failover limit. */
  halted: string[];
  /** Groups that a running operation has pinned to a node. */
  pinned: string[];
  /** Maps each single-node fence device to the node that it fences. */
  fenceTargets: Record<string, string>;
  /** Pacemaker assumes that a lost node resets itself. */
  hasWatchdog?: true;
  /** The floating addresses of all resources, in canonical form. */
  floating: string[];
  /** Maps each clone to its group. Absent if there are none. */
  cloneGroups?: Record<string, string>;
  /** The clones that are promoted on both nodes. */
  dualPrimaries?: string[];
  /** Absent if there are none. */
  trials?: Trials;
  /** Resources are being probed again for a new CIB revision. */
  isHeld?: true;
  /** Absent if there are none or the status section was not read. */
  failedProbes?: CrmMonFailure[];
}

/**
 * Parses `cibadmin --query` output and caches the configuration section. Only the status section changes
 * during a move, and parsing the whole CIB each time would take CPU time from the move.
 */
export function cibFactsReader(): (text: string) => CibFacts {
  let known: { configuration: string; facts: CibFacts } | null = null;
  return (text) => {
    const [start, end] = [text.indexOf("<configuration>"), text.lastIndexOf("</configuration>")];
    if (start < 0 || end < start) return readCibFacts(parseXml(text, "cib"));
    const [head, configuration] = [text.slice(0, start), text.slice(start, end)];
    if (known?.configuration !== configuration)
      known = {
        configuration,
        facts: readCibFacts(parseXml(`${head}${configuration}</configuration></cib>`, "cib")),
      };
    const epoch = epochOf(parseXml(`${head}</cib>`, "cib"));
    const failedProbes = readFailedProbes(text);
    return { ...known.facts, epoch, ...(failedProbes.length === 0 ? {} : { failedProbes }) };
  };
}

export function readCibFacts(cib: XmlElement): CibFacts {
  const resources = child(child(cib, "configuration"), "resources");
  const trials = trialsOf(cib);
  const clones = childrenNamed(resources, "clone");
  const cloneGroups = Object.fromEntries(clones.map((item) => [idOf(item), groupNameOf(item)]));
  const dualPrimaries = clones.filter(hasTwoPrimaries).map(idOf);
  return {
    epoch: epochOf(cib),
    halted: (resources?.children ?? [])
      .filter((item) => metaOf(item, haltedMarker) !== null)
      .map(groupNameOf),
    pinned: childrenNamed(child(child(cib, "configuration"), "constraints"), "rsc_location")
      .filter(({ attributes }) => attributes["id"]?.startsWith(movePrefix) === true)
      .map(({ attributes: { rsc = "" } }) => getOwn(cloneGroups, rsc) ?? rsc),
    fenceTargets: Object.fromEntries(childrenNamed(resources, "primitive").flatMap(fenceTarget)),
    ...(reliesOnWatchdog(cib) ? { hasWatchdog: true } : {}),
    floating: sectionItems(cib, "resources").flatMap(primitivesIn).flatMap(floatingAddress),
    ...(trials.isolated.length + trials.essential.length === 0 ? {} : { trials }),
    ...(clones.length === 0 ? {} : { cloneGroups, dualPrimaries }),
    ...(isHeld(cib) ? { isHeld: true } : {}),
  };
}

/**
 * Reads `ip` (IPaddr2, IPaddr and our own agent) and `ipv6addr` (IPv6addr). A fence device's `ip` is not a
 * floating address.
 */
function floatingAddress(primitive: XmlElement): string[] {
  if (primitive.attributes["class"] === "stonith") return [];
  return ["ip", "ipv6addr"].flatMap((name) => {
    const value = valueOf(primitive, "instance_attributes", name)?.split("/")[0] ?? "";
    return canonicalAddress(value) ?? [];
  });
}

function fenceTarget(primitive: XmlElement): [string, string][] {
  if (primitive.attributes["class"] !== "stonith") return [];
  const hosts = valueOf(primitive, "instance_attributes", "pcmk_host_list")?.split(/[\s,]+/) ?? [];
  return hosts.length === 1 ? [[primitive.attributes["id"] ?? "", hosts[0] ?? ""]] : [];
}
