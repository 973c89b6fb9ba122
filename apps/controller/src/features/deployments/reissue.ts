/**
 * Issues a new bundle to a node that cannot use its last one, because it re-enrolled or because a restored database has too low a
 * generation. The active fleet file is planned and applied again with the usual checks, limited to the node's cluster.
 */
import type { Refusal } from "@bulkhead/core/fleet";
import { clustersOfNode } from "@bulkhead/core/plan";
import type { Db } from "@bulkhead/db";
import { createSerialQueue, type Logger } from "@bulkhead/runtime";
import { AttemptLimit } from "../../base/attempt-limit.ts";
import type { JobRunner } from "../jobs/job-runner.ts";
import { type Applier, applyPlan, controllerActor, type NewPairKey } from "./apply.ts";
import { runsPacemaker } from "./health.ts";
import { createPlan } from "./planning/plans.ts";
import { planStale } from "./refusals.ts";

const reissuer = controllerActor("new bundle for a node");
/** A newly connected machine's inventory changes often, and each change makes a plan stale. */
const maxAttempts = 5;
const retryAfterMs = 1_000;

export interface ReissuerOptions {
  applier: Applier;
  runner: Pick<JobRunner, "untilUnlocked" | "isStopped">;
  db: Pick<Db, "nodes">;
  log: Logger;
}

export class Reissuer {
  readonly #options: ReissuerOptions;
  /** Each plan builds on the one before it. */
  readonly #mutex = createSerialQueue();
  /** A node can ask for a new bundle, and each one makes other people's plans stale. */
  readonly #limit: AttemptLimit;

  constructor(options: ReissuerOptions) {
    this.#options = options;
    this.#limit = new AttemptLimit(options.applier.clock, { attempts: 5, windowMs: 600_000 });
  }

  async reissue(node: string): Promise<void> {
    const { applier, runner, log } = this.#options;
    if (!this.#limit.allows(node))
      return log.warn({ node }, "node needs new bundles too often; apply the fleet file manually");
    try {
      // Whether the change of a running rollout may reach this node is only known once it has finished.
      const clusters = clustersOfNode(applier.fleetCache.policyOf(node));
      await runner.untilUnlocked({ clusters, nodes: [node] });
      await this.#mutex.run(() => this.#run(node));
    } catch (error) {
      if (!runner.isStopped) log.error({ node, err: error }, "could not issue a new bundle");
    }
  }

  async #run(node: string): Promise<void> {
    const { applier, log } = this.#options;
    let refusals: readonly Refusal[] = [];
    for (let left = maxAttempts; left > 0; left--) {
      const result = await this.#apply(node);
      if (result === null || "state" in result) return;
      refusals = result.refusals;
      if (!refusals.every(({ rule }) => rule === "B-stale-plan")) break;
      await new Promise<void>((resolve) => applier.clock.after(retryAfterMs, resolve));
    }
    log.warn(
      { node, rules: refusals.map(({ rule }) => rule) },
      "new bundle refused; apply the fleet file manually",
    );
    // Record on the node why it has no policy.
    await applier.fleetCache.update({ name: node, applied: { generation: 0, refusal: refusals[0] ?? null } });
  }

  async #apply(node: string) {
    const { applier } = this.#options;
    const { applied } = applier.fleetCache;
    if (!applied) return null;
    // The cluster's configuration does not change, so it does not matter whether it is converging.
    const override = ["R32"] as const;
    const scope = { clusters: clustersOfNode(applier.fleetCache.policyOf(node)), reissued: node };
    const plan = await createPlan(applier, reissuer, { yaml: applied.row.yaml, override, scope });
    // Another deployment came first, and this fleet file would undo it.
    if (applier.fleetCache.applied !== applied) return { refusals: [planStale(plan.id, "applied")] };
    const newKey = await this.#newPairKey(node);
    const order = { planId: plan.id, hash: plan.hash, override, newKey, reissued: node, confirm: true };
    return await applyPlan(applier, reissuer, order);
  }

  /**
   * A pair gets a new heartbeat key when one of its machines is replaced, because the old machine could return with the same node ID.
   * The peer must be running to receive the key first. Otherwise the two nodes could not reach each other.
   */
  async #newPairKey(node: string): Promise<NewPairKey | null> {
    const { fleetCache, live, clock } = this.#options.applier;
    const policy = fleetCache.policyOf(node);
    const row = fleetCache.node(node);
    if (policy?.service !== "mscs" || policy.mscs.engine !== "made" || !row) return null;
    const [former] = await this.#options.db.nodes.former(node);
    if (former?.endedAt !== row.enrolledAt || former.machineId === row.machineId) return null;
    const nodes = policy.mscs.nodes.map((member) => member.node);
    const hasPeer = nodes.some((peer) => peer !== node && runsPacemaker(peer, { live, now: clock.nowMs() }));
    return hasPeer ? { pair: policy.mscs.cluster, nodes } : null;
  }
}
