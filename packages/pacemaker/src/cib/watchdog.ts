/**
 * The cluster property that makes Pacemaker assume that a lost node has reset itself. It is not part of the
 * compiled policy, because it may be set only while sbd runs on both nodes.
 */
import { watchdogWaitProperties } from "@bulkhead/core/mscs";
import type { XmlElement } from "../xml.ts";
import { withProperty } from "./edit.ts";
import { sectionItems } from "./sections.ts";

/** Transient node attribute: sbd runs on the node, and resets it within this many seconds. */
export const watchdogAttribute = "bulkhead-watchdog";

/** Transient node attribute: the node's Pacemaker exits if the wait is shorter than this many seconds. */
export const minimumWaitAttribute = "bulkhead-watchdog-minimum";

/** Null removes the property. */
export function withWatchdogWait(cib: XmlElement, waitS: number | null): XmlElement {
  const value = waitS === null ? null : `${waitS}s`;
  return watchdogWaitProperties.reduce(
    (now, name) => ((propertyOf(now, name) ?? null) === value ? now : withProperty(now, name, value)),
    cib,
  );
}

/** A negative value also counts: Pacemaker then derives the time from sbd's settings. */
export function reliesOnWatchdog(cib: XmlElement): boolean {
  return watchdogWaitProperties.some((name) => /[1-9]/.test(propertyOf(cib, name) ?? ""));
}

function propertyOf(cib: XmlElement, name: string): string | undefined {
  const pairs = sectionItems(cib, "crm_config").flatMap((set) => set.children);
  return pairs.find(({ attributes }) => attributes["name"] === name)?.attributes["value"];
}
