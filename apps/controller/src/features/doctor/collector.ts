/** Gathers the risks of a selection from all sources. Only inspections and the plan are cached. */
import { type Caller, type FleetSnapshot, hideOtherClusters, ownFleet, scopeOf } from "@bulkhead/api";
import {
  blindSpotRisks,
  controllerRisks,
  type FenceTest,
  failoverRisks,
  fencingRisks,
  type Member,
  membersOf,
  problemRisk,
  type Risk,
  serviceRisks,
  suggestedRisks,
  timerRisks,
} from "@bulkhead/core/doctor";
import type { Refusal } from "@bulkhead/core/fleet";
import { clustersOf, pairsOf } from "@bulkhead/core/plan";
import { controllerFacts } from "./controller-facts.ts";
import { controllerPlace, type DiskWatch } from "./disk-watch.ts";
import { inspectionStamp, inspectMembers } from "./inspect.ts";
import { deployedWarnings, generalWarnings, warningsOf } from "./plan-warnings.ts";
import { type Dated, RecentResults } from "./recent-results.ts";
import type { Selection } from "./selection.ts";
import type { Sources } from "./sources.ts";

export class RiskCollector {
  readonly #sources: Sources;
  readonly #disks: DiskWatch;
  readonly #inspections: RecentResults<Risk[]>;
  readonly #plans: RecentResults<Refusal[] | null>;

  constructor(sources: Sources, disks: DiskWatch) {
    this.#sources = sources;
    this.#disks = disks;
    this.#inspections = new RecentResults(sources.clock);
    this.#plans = new RecentResults(sources.clock);
  }

  fleetOf({ clusters }: Caller): FleetSnapshot {
    const fleet = this.#sources.status.snapshots.now();
    return clusters === null ? fleet : ownFleet(fleet, clusters);
  }

  async collect(caller: Caller, selection: Selection, fresh: boolean): Promise<Dated<Risk[]>> {
    const sources = this.#sources;
    const policies = sources.fleetCache.applied?.plan.policies ?? {};
    const [clusters, pairs] = [clustersOf(policies), pairsOf(policies)];
    const targets = selection.places.map((place) => {
      const policy = (place.kind === "wlbs" ? clusters : pairs).get(place.name);
      return { place, members: policy ? membersOf(policy) : [] };
    });
    const [warnings, databases, ...inspections] = await Promise.all([
      this.#warnings(caller, fresh),
      Promise.all(targets.map(({ place }) => sources.postgresql.risks(place.name))),
      ...targets.map(({ place, members }) =>
        this.#inspections.get({ key: place.name, stamp: inspectionStamp(sources, members), fresh }, () =>
          inspectMembers(sources, members),
        ),
      ),
    ]);
    const own = selection.hasController ? await this.#controllerRisks(warnings.value ?? []) : [];
    // Read last, because an inspection takes seconds.
    const [fleet, tests] = [this.fleetOf(caller), sources.clusterEvents.proofs.fenceTests()];
    const risks = [
      ...fleet.problems.map(problemRisk),
      ...inspections.flatMap(({ value }) => value),
      ...targets.flatMap(({ place, members }) => [
        ...warningsOf(place, members, warnings.value),
        ...liveRisks(fleet, members, tests),
        ...sources.postgresql.backups.proofRisks(place.name),
      ]),
      ...databases.flat(),
      ...own,
    ];
    return {
      value: risks.filter(selection.includes),
      at: Math.min(warnings.at, ...inspections.map(({ at }) => at)),
    };
  }

  async #warnings({ clusters }: Caller, fresh: boolean): Promise<Dated<Refusal[] | null>> {
    const { fleetCache, status } = this.#sources;
    const stamp = fleetCache.applied?.row.hash ?? "";
    const { value, at } = await this.#plans.get({ key: "fleet", stamp, fresh }, () =>
      deployedWarnings(this.#sources),
    );
    return {
      at,
      value: value && clusters ? hideOtherClusters(value, scopeOf(status.snapshots.now(), clusters)) : value,
    };
  }

  async #controllerRisks(warnings: readonly Refusal[]): Promise<Risk[]> {
    return [
      ...controllerRisks(await controllerFacts(this.#sources), this.#sources.clock.nowMs()),
      ...this.#disks.ownRisks(),
      ...generalWarnings(controllerPlace(), warnings),
    ];
  }
}

/** The risks of one cluster or pair that need no inspection. */
function liveRisks(
  { nodes, services, at }: FleetSnapshot,
  members: readonly Member[],
  tests: readonly FenceTest[],
): Risk[] {
  const [first] = members;
  const rules = first?.role === "host" ? first.policy.rules : [];
  return [
    ...members.flatMap((member) => fencingRisks(member, tests, at)),
    ...(first?.role === "node" ? suggestedRisks(first.policy) : []),
    ...(first ? blindSpotRisks(first) : []),
    ...timerRisks(members, (node) => nodes.find(({ name }) => name === node)?.platform),
    ...services
      .filter(({ cluster }) => cluster === first?.place.name)
      .flatMap((service) => [
        ...serviceRisks(
          service,
          rules.find(({ name }) => name === service.name),
        ),
        ...failoverRisks(service, at),
      ]),
  ];
}
