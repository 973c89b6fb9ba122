/** Keeps the state of every service current, and announces its changes. A cluster is only judged when its hosts' reports change. */
import type { MscsPolicy } from "@bulkhead/core/mscs";
import { isCovered, linksIn, servicesIn } from "@bulkhead/core/plan";
import {
  groupIdentity,
  judgeGroup,
  judgeRule,
  judgeWorker,
  missedReportsMs,
  nodesToCheck,
  ruleIdentity,
  type Service,
  type ServiceChange,
  type ServiceIdentity,
  type TrackedService,
  track,
  type Verdict,
  waitForUsed,
  withOutside,
  withoutEvidence,
  withUses,
  workerIdentity,
} from "@bulkhead/core/services";
import { overlaps, type WlbsPolicy } from "@bulkhead/core/wlbs";
import { evaluating, type Failures } from "../../base/failures.ts";
import type { Base } from "../../base/feature.ts";
import type { AppliedPlan } from "../../base/fleet-cache.ts";
import { Hook } from "../../base/hook.ts";
import { mscsPairs, wlbsClusters } from "../../base/plan-clusters.ts";
import { hostEvidence, pairEvidence } from "./evidence.ts";
import type { OutsideWatch } from "./outside-watch.ts";

interface Options extends Pick<Base, "fleetCache" | "live" | "feed" | "clock"> {
  outside: Pick<OutsideWatch, "usePlan" | "evidence">;
  failures: Pick<Failures, "guard">;
}

interface Judgment {
  identity: ServiceIdentity;
  /** The verdict of its nodes alone, unless their reports could not be judged. */
  inside?: Verdict | undefined;
  /** The verdict without the services that it uses. */
  own: Verdict;
  used: readonly Service[];
  now: number;
  isNew: boolean;
}

type Entry = TrackedService & Pick<Judgment, "identity" | "inside" | "own">;

/** A cluster or pair. */
interface Place {
  policy: WlbsPolicy | MscsPolicy;
  nodes: string[];
  /** The state of the nodes' reports when the place was last judged. */
  stamp: string;
  services: Entry[];
}

/** A host that has missed a report may be dead, and its peers may already say so. */
const lateHostMs = 1_500;
const tickMs = 1_000;
const pooled = { hasPgbouncer: true } as const;

export class ServiceMonitor {
  /** The first change of each service fires on the first tick or report, when all features have started. */
  readonly onChange = new Hook<[change: ServiceChange]>();
  /** Anything about a service has changed, such as the state of one of its nodes. */
  readonly onUpdate = new Hook<[]>();
  /** What a running deployment of a cluster or pair is waiting for. The feature `deployments` sets it. */
  deploymentStepOf: (cluster: string) => string | undefined = () => undefined;
  readonly #options: Options;
  #applied: AppliedPlan | null;
  #places = new Map<string, Place>();
  #homes = new Map<string, Place>();
  /** By service ID: the services that it uses, and those that use it. */
  #uses = new Map<string, string[]>();
  #users = new Map<string, string[]>();
  #pooled = new Set<string>();
  #list: Service[] | null = null;
  #unannounced: ServiceChange[] = [];
  #isUpdated = false;
  readonly #reporting = new Set<string>();
  readonly #waiting = new Set<string>();
  #cancelJudging: (() => void) | null = null;
  #cancelDeadlines: (() => void)[] = [];

  /** `newIds` are the services that had never worked when the previous controller stopped. */
  constructor(options: Options, newIds: readonly string[] = []) {
    this.#options = options;
    this.#applied = options.fleetCache.applied;
    this.#readPlan((id) => newIds.includes(id));
  }

  /** Port rules first, by cluster. A service keeps its object identity until something in it changes. */
  list(): readonly Service[] {
    this.#refresh(this.#places.values());
    this.#list ??= [...this.#places.values()].flatMap(servicesOf);
    return this.#list;
  }

  /** The services of one cluster or pair. */
  of(cluster: string): Service[] {
    this.#followPlan();
    const place = this.#places.get(cluster);
    if (place) this.#refresh([place]);
    return place ? servicesOf(place) : [];
  }

  /** Call it after each full report. Reports that arrive together, as they do in a convergence, are judged once. */
  reported(node: string): void {
    this.#reporting.add(node);
    this.#cancelJudging ??= this.#options.clock.after(0, () => {
      this.#cancelJudging = null;
      const nodes = [...this.#reporting];
      this.#reporting.clear();
      this.#judgeAt(nodes);
    });
  }

  /** Call it when the outside checks have new evidence about a service. */
  checked(id: string): void {
    const place = this.#placeOf(id);
    if (!place) return;
    place.stamp = "";
    this.reported(place.nodes[0] ?? "");
  }

  /** Whether a group's demotion is waiting for a long transaction, with its clients served. */
  setWaiting(id: string, isWaiting: boolean): void {
    this.#waiting[isWaiting ? "add" : "delete"](id);
    this.checked(id);
  }

  #judgeAt(nodes: readonly string[]): void {
    this.#refresh(new Set(nodes.flatMap((name) => this.#homes.get(name) ?? [])));
    this.#announce();
  }

  stop(): void {
    this.#cancelJudging?.();
    for (const cancel of this.#cancelDeadlines) cancel();
  }

  tick(): void {
    this.#followPlan();
    for (const place of this.#places.values()) {
      if ("rules" in place.policy && this.#guard(place, () => this.#isUnsettled(place)) === false) continue;
      // These verdicts depend on the time, and a gap in the shares only counts if current bucket counts confirm it.
      this.#guard(place, () => this.#options.live.parseMetrics(place.nodes));
      place.stamp = "";
    }
    this.#refresh(this.#places.values());
    this.#announce();
    this.#setDeadlines();
  }

  #isUnsettled({ services, nodes }: Place): boolean {
    const hasClientFailure = (node: string): boolean => {
      const status = this.#options.live.get(node)?.status;
      return status?.service === "wlbs" && status.wlbs.rules.some(({ clientFailure }) => clientFailure);
    };
    return (
      services.some(({ heldSince, service }) => heldSince !== null || service.rootCause !== undefined) ||
      services.some(({ own }) => own.interruption?.endedAt === null) ||
      nodes.some(hasClientFailure)
    );
  }

  /** Judges a pair the moment that a node has missed two reports, if that comes before the next tick. */
  #setDeadlines(): void {
    const { live, clock } = this.#options;
    for (const cancel of this.#cancelDeadlines) cancel();
    const pairs = [...this.#places.values()].filter(({ policy }) => "groups" in policy);
    this.#cancelDeadlines = pairs
      .flatMap(({ nodes }) => nodes)
      .flatMap((node) => {
        const leftMs = (live.get(node)?.statusAt ?? 0) + missedReportsMs - clock.nowMs();
        return leftMs >= 0 && leftMs < tickMs ? [clock.after(leftMs + 1, () => this.#judgeAt([node]))] : [];
      });
  }

  /** Never called by a reader, so that a listener can read the snapshot. */
  #announce(): void {
    for (const change of this.#unannounced.splice(0))
      this.#options.failures.guard("record a service's state", () => this.onChange.emit(change));
    if (!this.#isUpdated) return;
    this.#isUpdated = false;
    this.#options.failures.guard("follow the services", () => this.onUpdate.emit());
  }

  #refresh(places: Iterable<Place>): void {
    const now = this.#options.clock.nowMs();
    if (this.#followPlan()) return;
    for (const place of places) if (place.stamp !== this.#stampOf(place, now)) this.#judge(place, now);
  }

  #stampOf({ nodes, policy, services }: Place, now: number): string {
    const { live } = this.#options;
    const lateMs = "rules" in policy ? lateHostMs : missedReportsMs;
    let [changedAt, fresh, late] = [0, 0, 0];
    for (const name of nodes) {
      const node = live.get(name);
      changedAt = Math.max(changedAt, node?.changedAt ?? 0);
      if (!live.isFresh(node, now)) continue;
      fresh += 1;
      if (now - node.statusAt > lateMs) late += 1;
    }
    const setups = services.flatMap(({ service: { isNew, id } }) =>
      isNew ? [id, ...(this.#uses.get(id) ?? [])] : [],
    );
    const steps = setups.map((id) => this.deploymentStepOf(id.slice(0, id.indexOf("/"))));
    return `${changedAt} ${fresh} ${late} ${steps.join()}`;
  }

  /** Returns true if the plan has changed, in which case every place was judged. */
  #followPlan(): boolean {
    const { applied } = this.#options.fleetCache;
    if (applied === this.#applied) return false;
    this.#applied = applied;
    this.#readPlan(() => true);
    return true;
  }

  #readPlan(mayBeNew: (id: string) => boolean): void {
    const now = this.#options.clock.nowMs();
    const plan = this.#applied?.plan;
    const before = this.#places;
    this.#places = new Map();
    this.#homes = new Map();
    this.#options.failures.guard("plan the outside checks", () => this.#options.outside.usePlan(plan));
    this.#uses =
      this.#options.failures.guard("link the services", () => plan && linksIn(plan.intent)) ??
      new Map<string, string[]>();
    const declared = this.#options.failures.guard("link the services", () => plan && servicesIn(plan.intent));
    this.#pooled = new Set(declared?.flatMap(({ id, pgbouncer }) => (pgbouncer ? id : [])));
    this.#users = new Map();
    for (const [user, uses] of this.#uses)
      for (const used of uses) this.#users.set(used, [...(this.#users.get(used) ?? []), user]);
    for (const policy of [...wlbsClusters(plan), ...mscsPairs(plan)]) {
      const nodes = ("rules" in policy ? policy.hosts : policy.nodes).map(({ node }) => node);
      const place = { policy, nodes, stamp: "", services: [...(before.get(policy.cluster)?.services ?? [])] };
      this.#places.set(policy.cluster, place);
      for (const node of nodes) this.#homes.set(node, place);
    }
    for (const place of this.#places.values()) {
      const old = before.get(place.policy.cluster);
      const established = old ? establishedUnderNewNames(old, place.policy) : [];
      this.#judge(place, now, ({ id, name }) => mayBeNew(id) && !established.includes(name));
    }
    const kept = new Set([...this.#places.values()].flatMap(servicesOf).map(({ id }) => id));
    for (const previous of [...before.values()].flatMap(servicesOf))
      if (!kept.has(previous.id))
        this.#unannounced.push({ id: previous.id, at: now, service: null, previous });
    this.#list = null;
  }

  #judge(place: Place, now: number, isNew?: (service: ServiceIdentity) => boolean): void {
    place.stamp = this.#stampOf(place, now);
    const identities = identitiesOf(place);
    const verdicts = this.#guard(place, () => this.#verdicts(place, now));
    for (const [index, identity] of identities.entries()) {
      const inside = verdicts?.[index];
      const judgment = { identity, used: this.#usedBy(identity.id), now, isNew: isNew?.(identity) ?? false };
      const entry =
        inside &&
        this.#guard(place, () =>
          this.#track(place, { ...judgment, inside, own: this.#withOutside(inside, judgment) }),
        );
      if (entry) continue;
      // The last state must not stay, because it may be "up". The next tick tries again.
      this.#track(place, { ...judgment, own: withoutEvidence(place.nodes) });
      place.stamp = "";
    }
    const entries = new Map(place.services.map((entry) => [entry.service.id, entry]));
    place.services = identities.flatMap(({ id }) => entries.get(id) ?? []);
  }

  #withOutside(inside: Verdict, { identity, used, now }: Omit<Judgment, "own">): Verdict {
    const isBlocked = used.some(({ state, affectsClients }) => affectsClients || state === "off");
    const evidence = this.#options.outside.evidence(
      identity.id,
      nodesToCheck(inside, identity.tier, isBlocked),
    );
    return evidence ? withOutside(inside, evidence, now) : inside;
  }

  #guard<T>({ policy }: Place, work: () => T): T | undefined {
    return this.#options.failures.guard(
      evaluating("rules" in policy ? "wlbs" : "mscs", policy.cluster),
      work,
    );
  }

  #track(place: Place, { identity, inside, own, used, now, isNew }: Judgment): Entry {
    const index = place.services.findIndex(({ service }) => service.id === identity.id);
    const before = place.services[index] ?? null;
    const verdict = { ...withUses(own, used, now), ...(this.#pooled.has(identity.id) && pooled) };
    const deploymentStep =
      (before?.service.isNew ?? isNew)
        ? (this.deploymentStepOf(identity.cluster) ?? waitForUsed(used))
        : undefined;
    const { tracked, changes } = track(before, { identity, verdict, now, isNew, deploymentStep });
    // `track` always builds its keys in the same order, and sorting them would cost five times as much as judging.
    const isSame = before && JSON.stringify(before.service) === JSON.stringify(tracked.service);
    const entry = { ...tracked, identity, inside, own, service: isSame ? before.service : tracked.service };
    place.services[before ? index : place.services.length] = entry;
    if (!isSame) {
      this.#list = null;
      this.#isUpdated = true;
      this.#options.feed.notify();
    }
    for (const change of changes) {
      this.#unannounced.push(change);
      if (change.service) this.#passOn(change.service, change.at);
    }
    return entry;
  }

  /** Users follow each change at its own time, so that their outage begins with its cause. */
  #passOn(changed: Service, at: number): void {
    for (const id of this.#users.get(changed.id) ?? []) {
      const place = this.#placeOf(id);
      const entry = this.#entryOf(id);
      if (!place || !entry) continue;
      const used = this.#usedBy(id).map((service) => (service.id === changed.id ? changed : service));
      const { identity, inside } = entry;
      const judgment = { identity, inside, used, now: at, isNew: false };
      // A recovery makes the outside checks due, and they decide when the user's outage ends.
      this.#track(place, { ...judgment, own: inside ? this.#withOutside(inside, judgment) : entry.own });
      place.stamp = "";
    }
  }

  #usedBy(id: string): Service[] {
    return this.#uses.get(id)?.flatMap((used) => this.#entryOf(used)?.service ?? []) ?? [];
  }

  #placeOf(id: string): Place | undefined {
    return this.#places.get(id.slice(0, id.indexOf("/")));
  }

  #entryOf(id: string): Entry | undefined {
    return this.#placeOf(id)?.services.find(({ service }) => service.id === id);
  }

  /** In the order of `identitiesOf`. */
  #verdicts({ policy, services }: Place, now: number): Verdict[] {
    const { live } = this.#options;
    if ("rules" in policy) {
      const lost = services.flatMap(({ own }) => own.nodes.filter(({ health }) => health === "lost"));
      const hosts = hostEvidence(policy, live, now).map((host) => ({
        ...host,
        wasLost: lost.some(({ node }) => node === host.node),
      }));
      const workers = (policy.workers ?? []).map((worker) => {
        const previous = services.find(
          ({ identity }) => identity.isWorker && identity.name === worker.name,
        )?.own;
        return judgeWorker(policy, worker, { hosts, previous, now });
      });
      return [...policy.rules.map((rule) => judgeRule(policy, rule, hosts)), ...workers];
    }
    const evidence = { ...pairEvidence(policy, live, now), waiting: this.#waiting };
    return policy.groups.map((group) => judgeGroup(policy, group, evidence));
  }
}

/** The rules that take over all clients of one that has worked. A new name must not silence their alerts. */
function establishedUnderNewNames({ policy: before, services }: Place, after: Place["policy"]): string[] {
  if (!("rules" in before && "rules" in after)) return [];
  const established = before.rules.filter(({ name }) =>
    services.some(({ service }) => service.name === name && !service.isNew),
  );
  return after.rules
    .filter((rule) => established.some((old) => overlaps(old, rule) && isCovered(old, [rule], after.vips)))
    .map(({ name }) => name);
}

function identitiesOf({ policy }: Place): ServiceIdentity[] {
  return "rules" in policy
    ? [
        ...policy.rules.map((rule) => ruleIdentity(policy, rule)),
        ...(policy.workers ?? []).map((worker) => workerIdentity(policy.cluster, worker)),
      ]
    : policy.groups.map((group) => groupIdentity(policy, group));
}

function servicesOf({ services }: Place): Service[] {
  return services.map(({ service }) => service);
}
