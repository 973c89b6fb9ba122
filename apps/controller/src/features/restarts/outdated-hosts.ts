/** The hosts whose application does not have the deployed settings. One that a successful change has skipped is restarted when it is back. */
import { createProblem, type Problem } from "@bulkhead/core/problems";
import { settingsId, type WlbsPolicy } from "@bulkhead/core/wlbs";
import type { JobRow } from "@bulkhead/db";
import type { Base } from "../../base/feature.ts";
import { wlbsClusters } from "../../base/plan-clusters.ts";
import { settingsIdOn } from "../../base/reports/last-inventory.ts";
import { inState, namesOf } from "../jobs/job-kind.ts";
import { patchFleet } from "../patching/live-state.ts";
import type { NewRunOptions } from "../patching/new-run.ts";
import { restartMissed } from "./start.ts";

export class OutdatedHosts {
  readonly #options: NewRunOptions;
  readonly #failures: Base["failures"];
  /** By cluster: the hosts that its last restart has skipped. A restart that fails leaves none, so nothing is tried twice. */
  readonly #skipped = new Map<string, string[]>();

  constructor(options: NewRunOptions & Pick<Base, "failures">) {
    this.#options = options;
    this.#failures = options.failures;
  }

  record(row: JobRow, state: JobRow["state"]): void {
    this.#skipped.set(row.subject, state === "done" ? namesOf(inState(row, "skipped")) : []);
  }

  /** Call it once a second. */
  catchUp(): void {
    for (const policy of this.#idleClusters()) {
      const { cluster } = policy;
      const skipped = this.#skipped.get(cluster) ?? [];
      const nodes = skipped.length > 0 ? this.#outdated(policy).filter((node) => skipped.includes(node)) : [];
      if (!nodes.some((node) => this.#isBack(cluster, node))) continue;
      this.#skipped.delete(cluster);
      restartMissed(this.#options, cluster, nodes).catch((error: unknown) =>
        this.#failures.report("restart the hosts that have missed a change", error),
      );
    }
  }

  problems(): Problem[] {
    return this.#idleClusters().flatMap((policy) =>
      this.#outdated(policy).map((node) =>
        createProblem(
          "settings-differ",
          { kind: "wlbs", name: policy.cluster },
          {
            key: `settings ${node}`,
            subject: { kind: "node", name: node },
            args: { node, cluster: policy.cluster },
          },
        ),
      ),
    );
  }

  /** A job that has the cluster's lock may be changing the settings. */
  #idleClusters(): WlbsPolicy[] {
    const { fleetCache, runner } = this.#options;
    return wlbsClusters(fleetCache.applied?.plan).filter(
      ({ cluster }) => runner.lockHolder({ clusters: [cluster], nodes: [] }) === null,
    );
  }

  #outdated({ application, hosts }: WlbsPolicy): string[] {
    const { fleetCache, live } = this.#options;
    const wanted = settingsId(application);
    return hosts
      .map(({ node }) => node)
      .filter((node) => settingsIdOn(fleetCache.node(node), live) !== wanted);
  }

  /** It has its policy, and has joined the cluster. */
  #isBack(cluster: string, node: string): boolean {
    const row = this.#options.fleetCache.node(node);
    if (!row || row.appliedGeneration < row.desiredGeneration) return false;
    const fleet = patchFleet(this.#options, [cluster]);
    const machine = fleet.machine(node);
    return machine?.isReporting === true && machine.standing !== "unknown" && !fleet.taken.has(node);
  }
}
