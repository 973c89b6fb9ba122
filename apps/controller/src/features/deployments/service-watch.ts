/** Follows the services of one cluster or pair while a deployment changes it, and gives core what it needs for a verdict. */
import {
  activityOf,
  baselineOf,
  combineVerdicts,
  judge,
  judgeFromOutside,
  type Observation,
  type Verdict,
  type Watch,
  type WatchResult,
  wasServing,
  watchesFor,
} from "@bulkhead/core/deployments";
import { getOwn, verbatim } from "@bulkhead/core/fleet";
import type { NodePolicy } from "@bulkhead/core/plan";
import { hostCauses, isSuspectFromOutside, type Service, serviceId } from "@bulkhead/core/services";
import type { JobStepRow } from "@bulkhead/db";
import type { Clock } from "@bulkhead/runtime";
import type { LiveFleet } from "../../base/reports/live-fleet.ts";
import type { Job } from "../jobs/job-kind.ts";
import type { ServiceVerifier } from "../services/feature.ts";
import type { BundleRow } from "./delivery.ts";
import { appliedGeneration, issuedPolicy, type ProgressSources } from "./node-progress.ts";
import { observe } from "./observations.ts";
import { inputOf, type LaneData, laneDataOf, type Rollout } from "./rollout-job.ts";

export interface WatchServices extends ProgressSources {
  live: LiveFleet;
  verifier: ServiceVerifier;
  clock: Clock;
}

export interface WatchOptions extends WatchServices, Rollout {
  job: Job;
  step: JobStepRow;
}

/** One port rule on one host, or one group. */
interface Subject {
  watch: Watch;
  /** For a group, the first node of its pair to get the policy. */
  node: string;
  policy: NodePolicy;
  acceptedAt?: number | null;
  activity?: { key: string; since: number } | null;
  verdict?: Verdict | "wait" | null;
  /** It overrides `verdict`, which is about the node's own checks. */
  outsideVerdict?: Verdict | null;
  /** A cluster switches to a new policy only when all hosts have it. Before that, agents up to 0.2 don't report a renamed rule. */
  isDeferred?: boolean;
  /** The verdict is about a rule that is not in effect yet. */
  isEarly?: boolean;
  /** The change counter of the host's report that `verdict` is about. */
  judgedAt?: number | null;
}

export class ServiceWatch {
  readonly #options: WatchOptions;
  #subjects: Subject[] = [];
  #before: NonNullable<LaneData["before"]> = {};
  #isLastWave = false;

  constructor(options: WatchOptions) {
    this.#options = options;
  }

  /** Records how the services work now. `rows` are in the order of the rollout. */
  async begin(rows: readonly BundleRow[]): Promise<void> {
    const { plan, former, job, step, fleetCache, live, clock } = this.#options;
    const stored = laneDataOf(step).before;
    const hasService = (service: string) =>
      rows.filter(({ node }) => getOwn(plan.policies, node)?.service === service);
    // The first node of a pair changes the configuration of both.
    for (const row of [...hasService("wlbs"), ...hasService("mscs").slice(0, 1)]) {
      const { node } = row;
      const policy = getOwn(plan.policies, node);
      if (!policy) continue;
      const generation = getOwn(stored, node)?.generation ?? appliedGeneration(this.#options, node);
      // A node may be behind the previous plan, or run a policy from before a database was restored.
      const stray = fleetCache.unknownPolicyOf(node);
      const planned =
        generation > 0 && generation === row.generation - 1 ? getOwn(former?.policies, node) : null;
      const old = stray ? stray.policy : (planned ?? (await issuedPolicy(this.#options, node, generation)));
      const baseline = (name: string | null) =>
        old && name !== null
          ? baselineOf(observe({ live, now: clock.nowMs() }, { node, policy: old, name }))
          : null;
      const watches = watchesFor(old, policy, (name) => wasServing(baseline(name)));
      if (watches.length === 0) continue;
      const services = watches.flatMap((watch) => {
        const found = baseline(watch.previous);
        const service = this.#serviceOf(watch);
        const outside = service && isSuspectFromOutside(service) && { failsFromOutside: true as const };
        return found ? [[watch.name, { ...found, ...outside }] as const] : [];
      });
      this.#before[node] = getOwn(stored, node) ?? { generation, services: Object.fromEntries(services) };
      for (const watch of watches) this.#subjects.push({ watch, node, policy });
    }
    if (!stored && this.#subjects.some(({ watch }) => watch.previous !== null))
      await job.updateStep(step, { data: { ...laneDataOf(step), before: this.#before } });
  }

  /** Call it once the last wave has the policy. From then on, a rule works only if it is in effect. */
  beginLastWatch(): void {
    this.#isLastWave = true;
    for (const subject of this.#subjects) {
      if (subject.isEarly || subject.isDeferred) subject.acceptedAt = null;
      if (needsBothNodes(subject.watch)) subject.activity = null;
    }
  }

  /** Judges the services on the nodes that have accepted the policy. Harm is final, even if the service recovers. */
  update(accepted: readonly string[]): void {
    const { plan, live, clock } = this.#options;
    const now = clock.nowMs();
    const isPairChanged = accepted.some((node) => getOwn(plan.policies, node)?.service === "mscs");
    for (const subject of this.#subjects) {
      const { watch, node, policy } = subject;
      const isChanged = watch.tier === "mscs" ? isPairChanged : accepted.includes(node);
      if (!isChanged || verdictOf(subject)?.result === "harmed") continue;
      // A host that works stays so until it reports a change or goes silent. This runs 20 times a second for every host.
      const host = watch.tier === "wlbs" ? live.get(node) : null;
      const changedAt = live.isFresh(host, now) ? host.changedAt : null;
      const isSettled = verdictOf(subject)?.result === "working" && !subject.isEarly;
      if (isSettled && changedAt !== null && changedAt === subject.judgedAt) continue;
      subject.judgedAt = changedAt;
      const acceptedAt = (subject.acceptedAt ??= now);
      const { at, isEarly = false, ...seen } = observe({ live, now }, { node, policy, name: watch.name });
      const isOverdue = isEarly && this.#isLastWave && seen.state === "works";
      const observation: Observation = isOverdue
        ? { ...seen, state: "deferred", reason: verbatim(hostCauses["awaits-policy"]) }
        : seen;
      subject.isEarly = isEarly;
      subject.isDeferred = watch.tier === "wlbs" ? observation.state === "deferred" : needsBothNodes(watch);
      const key = activityOf(observation);
      if (subject.activity?.key !== key) subject.activity = { key, since: now };
      subject.verdict = judge({
        watch,
        before: this.#baseline(subject),
        now: observation,
        waitedMs: now - acceptedAt,
        steadyMs: at - subject.activity.since,
        isRestoring: this.#isRestoring(subject),
      });
    }
  }

  #isRestoring({ watch, node }: Subject): boolean {
    const restored = inputOf(this.#options.job.row).restores?.services ?? [];
    return restored.some(
      ({ name, nodes }) => name === watch.name && (watch.tier === "mscs" || nodes.includes(node)),
    );
  }

  #serviceOf({ cluster, name }: Watch): Service | undefined {
    return this.#options.verifier.of(cluster).find((service) => service.name === name);
  }

  /** The watches for which observers or real clients can give evidence. */
  observable(): Watch[] {
    const watches = new Map(this.#subjects.map(({ watch }) => [watch.name, watch]));
    return [...watches.values()].filter(
      ({ cluster, name, hasNewSources }) =>
        hasNewSources || this.#options.verifier.hasWorked(serviceId(cluster, name)),
    );
  }

  /** Judges the services as their clients see them. Returns those without a verdict. */
  updateFromOutside(): string[] {
    const undecided = new Set<string>();
    for (const subject of this.#subjects) {
      const { watch, node } = subject;
      const service = this.#serviceOf(watch);
      if (!service || subject.outsideVerdict?.result === "harmed") continue;
      subject.outsideVerdict = judgeFromOutside(service, {
        node: watch.tier === "wlbs" ? node : null,
        before: this.#baseline(subject),
        isRestoring: this.#isRestoring(subject),
      });
      const isRecovering = subject.outsideVerdict !== null && this.#isRestoring(subject);
      // Nobody checks a service from outside while its node is silent.
      const isSilent = service.cause === "no-report" && wasServing(this.#baseline(subject));
      if (isRecovering || isSilent || service.outside?.state === "pending") undecided.add(watch.name);
    }
    return [...undecided];
  }

  /** The node on which a service has stopped working, and the generation under which it worked. */
  get harm(): { node: string; generation: number } | null {
    const { node } = this.#subjects.find((subject) => verdictOf(subject)?.result === "harmed") ?? {};
    return node === undefined ? null : { node, generation: getOwn(this.#before, node)?.generation ?? 0 };
  }

  /** The services without a verdict. A new one has no clients to protect, so only the last wave waits for it. */
  undecided(): string[] {
    const open = this.#subjects.filter(
      ({ verdict, watch, isDeferred }) =>
        verdict === "wait" && (this.#isLastWave || (watch.previous !== null && !isDeferred)),
    );
    return [...new Set(open.map(({ watch }) => watch.name))];
  }

  /** One of these hosts that serves a rule which no host has tried with the new policy yet, because it was down or off there. */
  nextCanary(nodes: readonly string[]): string | null {
    const isTried = (name: string) =>
      this.#subjects.some((subject) => {
        const result = verdictOf(subject)?.result;
        const isUnprovable =
          (result === "unverified" || result === "never-worked") && wasServing(this.#baseline(subject));
        return subject.watch.name === name && (result === "working" || isUnprovable || subject.isDeferred);
      });
    const subject = this.#subjects.find(
      (each) => nodes.includes(each.node) && wasServing(this.#baseline(each)) && !isTried(each.watch.name),
    );
    return subject?.node ?? null;
  }

  results(): WatchResult[] {
    const watches = new Map<string, Watch>();
    // To a host that joins, an existing rule is new.
    for (const { watch } of this.#subjects)
      if (!watches.get(watch.name)?.previous) watches.set(watch.name, watch);
    return [...watches.values()].flatMap((watch) => {
      const verdicts = this.#subjects.flatMap((subject) => {
        const verdict = subject.watch.name === watch.name ? verdictOf(subject) : null;
        return verdict ? [{ ...verdict, node: watch.tier === "wlbs" ? subject.node : null }] : [];
      });
      return combineVerdicts(watch, verdicts) ?? [];
    });
  }

  #baseline({ node, watch }: Subject) {
    const services = getOwn(this.#before, node)?.services ?? {};
    return getOwn(services, watch.name) ?? null;
  }
}

/** A group's probes change only once its owner has the policy, and each node reloads Corosync. */
const needsBothNodes = ({ probed, changesQuorum }: Watch): boolean =>
  probed !== undefined || changesQuorum === true;

const verdictOf = ({ verdict = null, outsideVerdict }: Subject): Verdict | null =>
  outsideVerdict ?? (verdict === "wait" ? null : verdict);
