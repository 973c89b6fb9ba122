/** Tracks the nodes that are out of service on purpose, and gives each an automatic maintenance window while it is offline. */

import {
  followReboot,
  hostPresence,
  type MaintenanceWindow,
  type PlannedReboot,
  type Presence,
  pairNodePresence,
  rebootWindow,
} from "@bulkhead/core/incidents";
import type { Base } from "../../base/feature.ts";
import { bestView, nodeReports } from "../../base/reports/pair-reports.ts";
import { StoredMap } from "../../base/stored-map.ts";

type Options = Pick<Base, "db" | "fleetCache" | "live" | "clock" | "log">;

export class PlannedReboots {
  readonly #options: Options;
  readonly #nodes: StoredMap<PlannedReboot>;

  constructor(options: Options) {
    this.#options = options;
    this.#nodes = new StoredMap({ ...options, key: "planned-reboots", what: "planned reboots" });
  }

  open(): Promise<void> {
    return this.#nodes.open();
  }

  /** Up to date when called, so that no snapshot shows a rebooting node without its window. */
  windows(): MaintenanceWindow[] {
    const now = this.#options.clock.nowMs();
    for (const node of this.#nodes.entries.keys()) this.#follow(node);
    return [...this.#nodes.entries].flatMap(([node, reboot]) => rebootWindow(node, reboot, now) ?? []);
  }

  /** Call it with every status report, because a drain at shutdown can take less than a second. */
  seen(node: string): void {
    const policy = this.#options.fleetCache.policyOf(node);
    const nodes = policy?.service === "mscs" ? policy.mscs.nodes : [{ node }];
    for (const member of nodes) this.#follow(member.node);
  }

  /** Ends the node's window early. */
  forget(node: string): void {
    this.#nodes.delete(node);
  }

  /** Call it once a second. */
  check(): void {
    for (const node of this.#nodes.entries.keys()) this.#follow(node);
    this.#nodes.check();
  }

  save(): Promise<void> {
    return this.#nodes.save();
  }

  #follow(node: string): void {
    const now = this.#options.clock.nowMs();
    const presence = this.#presenceOf(node, now);
    const before = this.#nodes.entries.get(node) ?? null;
    const after = presence && followReboot(before, presence, now);
    if (after === before) return;
    if (after) this.#nodes.set(node, after);
    else this.#nodes.delete(node);
  }

  /** Null if the node is neither a host nor a node of a pair. */
  #presenceOf(node: string, now: number): Presence | null {
    const { fleetCache, live } = this.#options;
    const policy = fleetCache.policyOf(node);
    const entry = live.get(node);
    const status = live.isFresh(entry, now) ? entry.status : null;
    if (policy?.service === "wlbs") return hostPresence(status?.service === "wlbs" ? status.wlbs : null);
    if (policy?.service !== "mscs") return null;
    const best = bestView(nodeReports(policy.mscs, live, now));
    return pairNodePresence(node, status !== null, best?.isFresh ? best.view : null);
  }
}
