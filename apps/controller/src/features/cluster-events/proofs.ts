/** Stores what drills have proven, and compares it with the deployed configuration. */

import type { FenceTest } from "@bulkhead/core/doctor";
import { fencingFingerprint, type StoredProofs, serviceFingerprints } from "@bulkhead/core/drills";
import type { MscsPolicy } from "@bulkhead/core/mscs";
import type { Plan } from "@bulkhead/core/plan";
import type { Service } from "@bulkhead/core/services";
import { createSerialQueue } from "@bulkhead/runtime";
import type { Base } from "../../base/feature.ts";
import { mscsPairs, wlbsClusters } from "../../base/plan-clusters.ts";

type Options = Pick<Base, "db" | "fleetCache" | "feed">;

const settingKey = "drills.proofs";

export class Proofs {
  readonly #options: Options;
  readonly #writes = createSerialQueue();
  #stored: StoredProofs = { fencing: [], services: [] };
  #current: { plan: Plan | undefined; byService: Map<string, NonNullable<Service["proof"]>> } | null = null;

  constructor(options: Options) {
    this.#options = options;
  }

  async open(): Promise<void> {
    const text = await this.#options.db.settings.get(settingKey);
    if (text) this.#stored = JSON.parse(text) as StoredProofs;
  }

  /** Replaces the earlier results for the same nodes and services. `failed`: the services whose drill has failed. */
  add({ fencing = [], services = [] }: Partial<StoredProofs>, failed: readonly string[] = []): Promise<void> {
    const { db, feed } = this.#options;
    return this.#writes.run(async () => {
      const earlier = this.#stored.services.map((one) =>
        failed.includes(one.id) ? { ...one, hasFailed: true } : one,
      );
      const next = {
        fencing: latest([...this.#stored.fencing, ...fencing], ({ node }) => node),
        services: latest([...earlier, ...services], ({ id }) => id),
      };
      await db.notes.set(settingKey, JSON.stringify(next));
      this.#stored = next;
      this.#current = null;
      feed.notify();
    });
  }

  failedTests(policy: MscsPolicy): { node: string; failure: string }[] {
    return this.#testsOf(policy).flatMap(({ node, failure }) => (failure === null ? [] : { node, failure }));
  }

  /** The latest test of each node of a deployed pair. */
  fenceTests(): FenceTest[] {
    const { fleetCache } = this.#options;
    return mscsPairs(fleetCache.applied?.plan).flatMap((policy) =>
      this.#testsOf(policy).map(({ failure, fingerprint, ...test }) => ({
        ...test,
        hasFailed: failure !== null,
        hasChanged: fingerprint !== fencingFingerprint(policy, fleetCache.node(test.node)?.machineId ?? ""),
      })),
    );
  }

  withProofs(services: readonly Service[]): readonly Service[] {
    if (this.#stored.services.length === 0) return services;
    const plan = this.#options.fleetCache.applied?.plan;
    if (!this.#current || this.#current.plan !== plan) {
      const policies = [...wlbsClusters(plan), ...mscsPairs(plan)];
      const deployed = new Map(policies.flatMap((policy) => Object.entries(serviceFingerprints(policy))));
      const proofs = this.#stored.services.map(
        ({ id, fingerprint, ...proof }) =>
          [id, { ...proof, hasChanged: deployed.get(id) !== fingerprint }] as const,
      );
      this.#current = { plan, byService: new Map(proofs) };
    }
    const { byService } = this.#current;
    return services.map((service) => {
      const proof = byService.get(service.id);
      return proof ? { ...service, proof } : service;
    });
  }

  #testsOf({ cluster, nodes }: MscsPolicy): StoredProofs["fencing"] {
    return this.#stored.fencing.filter(
      (test) => test.pair === cluster && nodes.some(({ node }) => node === test.node),
    );
  }
}

function latest<T>(entries: T[], keyOf: (entry: T) => string): T[] {
  return [...new Map(entries.map((entry) => [keyOf(entry), entry])).values()];
}
