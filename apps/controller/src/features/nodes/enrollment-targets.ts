/** Decides what an enrollment token does: add a node, re-enroll the same machine, or replace it with another. */

import { createRefusal, findName, type Refusal, shellWord } from "@bulkhead/core/fleet";
import { duration } from "@bulkhead/core/format";
import type { NodeRow } from "@bulkhead/db";
import type { FleetCache } from "../../base/fleet-cache.ts";
import { lastInventory } from "../../base/reports/last-inventory.ts";
import type { LiveFleet } from "../../base/reports/live-fleet.ts";
import { machineOf } from "./cloned-machines.ts";
import type { AgentHub } from "./links/hub.ts";

export interface EnrollmentTarget {
  /** Null if no node has the name. */
  row: NodeRow | null;
  isReporting: boolean;
  /** The ID of the machine that can be replaced; null if the token replaces none. */
  replaces: string | null;
  /** An explanation for the admin who requests the token. */
  note: string | null;
}

interface FleetState {
  fleetCache: FleetCache;
  hub: Pick<AgentHub, "isOnline">;
  live: LiveFleet;
  clock: { nowMs(): number };
}

/** Returns the enrolled spelling of a name, ignoring case. A new name is returned unchanged. */
export function enrolledName(name: string, { nodes }: FleetCache): string {
  const names = nodes.map((node) => node.name);
  return findName(names, name) ?? name;
}

/** An offline machine can always be replaced. Replacing an online one requires `isConfirmed`. */
export function enrollmentTarget(name: string, sight: FleetState, isConfirmed = false): EnrollmentTarget {
  const row = sight.fleetCache.node(name);
  const isReporting = sight.hub.isOnline(name);
  if (row === null) return { row, isReporting, replaces: null, note: null };
  if (isReporting && !isConfirmed) return { row, isReporting, replaces: null, note: sameMachineNote(name) };
  return { row, isReporting, replaces: row.machineId, note: replaceNote(row, sight, isReporting) };
}

function sameMachineNote(name: string): string {
  return `${name} is enrolled and online, so only the same machine can use this token, to enroll again. To replace the machine, run: bulkhead nodes replace ${shellWord(name)}`;
}

function replaceNote(row: NodeRow, sight: FleetState, isReporting: boolean): string {
  const { name } = row;
  const service = sight.fleetCache.policyOf(name)?.service ?? "none";
  const gets = service === "none" ? "" : " and gets its policy";
  const seen = isReporting ? "is online" : seenText(row, sight);
  return `The machine that uses this token replaces ${name}${gets}. The current machine, ${machineText(row, sight)}, ${seen}. If it reconnects, it is refused and stops serving.`;
}

function seenText({ name, lastSeenAt }: NodeRow, { live, clock }: FleetState): string {
  const at = live.get(name)?.lastSeenAt ?? lastSeenAt;
  return at === null ? "has never reported" : `was last seen ${duration(clock.nowMs() - at)} ago`;
}

/** For example "db-2 at 192.0.2.12". */
function machineText(row: NodeRow, { live, fleetCache }: FleetState): string {
  const inventory = lastInventory(row, live);
  if (!inventory) return "a machine";
  const { hostname, addresses } = machineOf(inventory, inventory, fleetCache.sharedAddresses);
  return addresses[0] ? `${hostname} at ${addresses[0]}` : hostname;
}

export function unknownRefusal(name: string, { nodes }: FleetCache): Refusal {
  const names = nodes.map((node) => node.name).join(", ");
  return createRefusal("B-unknown-node", [["node", name]], {
    message: `There is no enrolled node ${name}`,
    reason: "Only an enrolled node can be replaced.",
    fix: `Enroll it as a new node with "bulkhead nodes token ${shellWord(name)}". Enrolled nodes: ${names || "none"}.`,
  });
}

export function stillOnlineRefusal(row: NodeRow, sight: FleetState): Refusal {
  return createRefusal("B-node-reports", [["node", row.name]], {
    message: `${row.name} is still online, on ${machineText(row, sight)}`,
    reason: "This would replace a machine that is still serving.",
    fix: `If its services can move, drain that machine and power it off first. To replace it while it is running, confirm with --yes. It then keeps serving until the new machine has enrolled.`,
  });
}
