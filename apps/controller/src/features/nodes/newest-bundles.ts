/** Caches the metadata of each node's latest bundle, so that a connecting node can be checked without a database query. */
import type { BundleHead, Db, DeploymentRow } from "@bulkhead/db";
import { type BundleEnvelope, bundleDigest } from "@bulkhead/protocol";

export class NewestBundles {
  /** Set by the feature `deployments`. Such a bundle is not due. */
  isWithheld: (head: BundleHead) => boolean = () => false;
  readonly #heads = new Map<string, BundleHead>();
  /** Sent and not answered yet. A queued deployment may have a newer bundle for the same node. */
  readonly #inFlight = new Map<string, BundleHead>();

  async open(db: Pick<Db, "deployments">): Promise<void> {
    for (const head of await db.deployments.newestBundles()) this.#heads.set(head.node, head);
  }

  /** Null if no bundle was ever created for the node. */
  of(node: string): BundleHead | null {
    return this.#heads.get(node) ?? null;
  }

  /** The bundle that the node should get when it connects, unless its state is `waiting`. */
  due(node: string): BundleHead | null {
    const newest = this.of(node);
    const due = newest?.state === "waiting" ? (this.#inFlight.get(node) ?? newest) : newest;
    return due && this.isWithheld(due) ? null : due;
  }

  /** Call this after a deployment is stored and before it is rolled out. */
  put(deployment: DeploymentRow): void {
    for (const row of deployment.nodes)
      if ((this.of(row.node)?.generation ?? 0) < row.generation)
        this.#heads.set(row.node, headOf(deployment, row));
  }

  /** Call this after the new state is stored. */
  settle(head: BundleHead): void {
    const { node, generation, state } = head;
    if (this.of(node)?.generation === generation) this.#heads.set(node, head);
    if (generation < (this.#inFlight.get(node)?.generation ?? 0)) return;
    if (state === "sent") this.#inFlight.set(node, head);
    else this.#inFlight.delete(node);
  }
}

export function headOf({ id, startedAt }: DeploymentRow, row: DeploymentRow["nodes"][number]): BundleHead {
  const { node, generation, state, envelope } = row;
  const digest = envelope ? bundleDigest(envelope as BundleEnvelope) : null;
  return { node, deploymentId: id, generation, state, digest, issuedAt: startedAt };
}
