/**
 * Rolls a deployment out to one cluster or pair, wave by wave: sends the bundles, waits until they are accepted and the nodes are
 * healthy, and watches the services. It halts at the first refusal, timeout or harm. A lane is one step of the deployment's job.
 */

import type { WatchResult } from "@bulkhead/core/deployments";
import { getOwn, type Message, paragraph, verbatim } from "@bulkhead/core/fleet";
import { isInClusters, isWallRule } from "@bulkhead/core/plan";
import { outsideVerdictMaxMs, serviceId } from "@bulkhead/core/services";
import { sourcesVerdictMs } from "@bulkhead/core/wlbs";
import { staleAfterMs } from "../../base/reports/live-fleet.ts";
import { isStatusOutdated, receiptOfReport } from "../../base/reports/receipts.ts";
import type { ControllerRegistry } from "../controllers/registry.ts";
import { type Confirmation, type Confirmations, confirmWithinMs } from "../nodes/confirmations.ts";
import type { AgentHub } from "../nodes/links/hub.ts";
import type { NewestBundles } from "../nodes/newest-bundles.ts";
import type { BundleRow, Delivery } from "./delivery.ts";
import { coordinatorOf, healthProblem, pendingLinks, runsPacemaker } from "./health.ts";
import { type LeavingDatabase, leavingDatabases } from "./leaving-databases.ts";
import { type Goal, say } from "./messages.ts";
import { acceptedPolicy, hasPreviousBundle } from "./node-progress.ts";
import { inputOf, laneDataOf, type Restoration } from "./rollout-job.ts";
import { ServiceWatch, type WatchOptions, type WatchServices } from "./service-watch.ts";
import { pairNodes, type Wave, wavesOf } from "./waves.ts";

/** How long a new pair waits for its nodes to connect. */
const connectWithinMs = 600_000;
/** An agent reconnects within seconds after it or the controller restarts. */
export const reconnectWithinMs = 15_000;
/** Moving to other heartbeat networks takes up to three steps, each about as long as the token timeout. */
const linksWithinMs = 60_000;

interface Halt {
  state: "refused" | "failed";
  message: Message;
}

const failed = (message: Message): Halt => ({ state: "failed", message });

export interface LaneResult {
  state: "done" | Halt["state"];
  message?: Message;
  services: WatchResult[];
  /** Present if a service was harmed: the plan under which it worked, or null if that is unknown. */
  lastGoodPlanId?: string | null;
}

export interface LaneServices extends WatchServices {
  bundles: Pick<NewestBundles, "of">;
  hub: Pick<AgentHub, "isOnline">;
  confirmations: Pick<Confirmations, "confirm">;
  roster: Pick<ControllerRegistry, "isRegrouping">;
}

interface LaneOptions extends LaneServices, WatchOptions {
  delivery: Delivery;
  /** How long to wait for the nodes to connect first. */
  connectMs: number;
  /** ID of a queued deployment that changes one of these nodes again, if any. */
  successorOf(nodes: readonly string[]): string | null;
  /** A rollback of this cluster that was started while this deployment was queued. */
  overtakenBy: Restoration | undefined;
}

export class LaneRun {
  /** Describes what the lane is waiting for. */
  status = say("starting");
  readonly #options: LaneOptions;
  readonly #rows: ReadonlyMap<string, BundleRow>;
  readonly #watch: ServiceWatch;
  /** Nodes that were already unhealthy and only get the wall's address lists. */
  #exempt: ReadonlySet<string> = new Set();
  #leaving: LeavingDatabase[] = [];

  constructor(options: LaneOptions) {
    this.#options = options;
    this.#watch = new ServiceWatch(options);
    const nodes = new Set(options.step.nodes);
    const rows = options.deployment.nodes.filter(({ node }) => nodes.has(node));
    this.#rows = new Map(rows.map((row) => [row.node, row]));
  }

  async run(): Promise<LaneResult> {
    const { db, fleetCache } = this.#options;
    const stop = await this.#rollOut();
    const { harm } = this.#watch;
    const halt = harm ? null : stop;
    const services = this.#watch.results();
    const notes = services
      .filter(({ isNotable }) => isNotable)
      .toSorted((a, b) => Number(b.isFailure) - Number(a.isFailure))
      .map(({ text }, index) => (index === 0 && !halt ? say("after-colon", text) : verbatim(text)));
    const left = this.#leaving.filter(
      ({ primary, replica }) => this.#hasAccepted(primary) && this.#hasAccepted(replica),
    );
    const parts = halt
      ? [halt.message, ...notes]
      : [...notes, ...left.map((one) => say("database-left", one))];
    const state = halt?.state ?? (services.some(({ isFailure }) => isFailure) ? "failed" : "done");
    const result: LaneResult = { state, services, ...(parts.length > 0 && { message: paragraph(...parts) }) };
    if (!harm) return result;
    const isKnown = fleetCache.unknownPolicyOf(harm.node) === null;
    const lastGoodPlanId = isKnown ? await db.deployments.planIdOf(harm.node, harm.generation) : null;
    return { ...result, lastGoodPlanId };
  }

  /** Judges a report as it arrives, because the next one may replace it before the lane wakes up. */
  onStatus(node: string): void {
    const row = this.#rows.get(node);
    if (row && this.#isApplied(row)) this.#watch.update([node]);
  }

  #hasAccepted(node: string): boolean {
    const row = this.#rows.get(node);
    return row !== undefined && this.#options.delivery.response(row)?.accepted === true;
  }

  /** True as soon as the node has accepted the bundle, whereas its response counts only once it is stored. */
  #isApplied({ node, generation }: BundleRow): boolean {
    const { reportedGeneration, fleetCache } = this.#options;
    return reportedGeneration(node) === generation && fleetCache.unknownPolicyOf(node) === null;
  }

  /** Resolves to null if nothing but the services' verdicts could make the lane fail. */
  async #rollOut(): Promise<Halt | null> {
    const { plan, step, hub, connectMs, overtakenBy } = this.#options;
    // The rollback brings the current address lists too.
    if (overtakenBy)
      return step.nodes.every((node) => this.#isWallUpdate(node))
        ? null
        : failed(say("overtaken", overtakenBy));
    await this.#waitFor(() => this.#offline(step.nodes), "connect", connectMs);
    const behind = new Set<string>();
    for (const row of this.#rows.values())
      if (row.state === "waiting" && !(await hasPreviousBundle(this.#options, row))) behind.add(row.node);
    const nodes = this.#nodesToSend(behind);
    if (!Array.isArray(nodes)) return nodes;
    // Harm shows only against a report from before the change. There may be none yet after a restart or a stall of the controller.
    await this.#waitFor(() => this.#unreported(nodes), "report", staleAfterMs);
    const waves = await this.#waves(nodes, behind);
    const isUnhealthy = (node: string) =>
      this.#problems([node], getOwn(plan.policies, node)?.service ?? "none").length > 0;
    this.#exempt = new Set(nodes.filter((node) => this.#isWallUpdate(node) && isUnhealthy(node)));
    const ordered = waves.flatMap((wave) => wave.nodes).filter((node) => !this.#isWallUpdate(node));
    await this.#watch.begin(ordered.flatMap((node) => this.#rows.get(node) ?? []));
    const halt = await this.#runWaves(waves, behind);
    if (halt || this.#hasServiceFailed()) return halt;
    const [first] = waves;
    // All hosts have the policy now, so the canary must finish converging.
    const canaries = first?.nodes.filter((node) => hub.isOnline(node)) ?? [];
    const lastHalt = await (first?.service === "wlbs"
      ? this.#healthHalt(canaries, first, false)
      : this.#linksHalt(waves));
    const finalHalt = lastHalt ?? (await this.#unconfirmedHalt(waves));
    if (!finalHalt) await this.#watchFromOutside();
    return finalHalt;
  }

  /** Each node has shown the policy by now, but its partners may not have reported the same epoch yet. */
  async #unconfirmedHalt(waves: readonly Wave[]): Promise<Halt | null> {
    const { confirmations, live, clock } = this.#options;
    const nodes = waves
      .flatMap(({ service, nodes }) => (service === "wlbs" || service === "mscs" ? nodes : []))
      .filter((node) => !this.#isWallUpdate(node) && live.isFresh(live.get(node), clock.nowMs()));
    const results = new Map<string, Confirmation>();
    for (const node of nodes)
      void confirmations.confirm(receiptOfReport(live, node)).then((result) => results.set(node, result));
    await this.#waitFor(() => nodes.filter((node) => !results.has(node)), "report", 2 * confirmWithinMs);
    const missing = [...results.values()].flatMap((result) => (result.state === "done" ? [] : result.node));
    return missing.length === 0 ? null : failed(say("unconfirmed", [...new Set(missing)]));
  }

  /** A front cluster switches to a policy only when all hosts have it, so clients cannot judge a canary. */
  async #watchFromOutside(): Promise<void> {
    const { verifier } = this.#options;
    const watches = this.#watch.observable();
    if (watches.length === 0) return;
    const all = () => {
      this.#watch.updateFromOutside();
      return watches.map(({ name }) => name);
    };
    if (watches.some(({ hasNewSources }) => hasNewSources))
      await this.#waitFor(all, "outside", sourcesVerdictMs);
    for (const { cluster, name } of watches) verifier.recheck(serviceId(cluster, name));
    await this.#waitFor(() => this.#watch.updateFromOutside(), "outside", outsideVerdictMaxMs);
  }

  async #runWaves(waves: readonly Wave[], behind: ReadonlySet<string>): Promise<Halt | null> {
    const isCautious = !this.#skipsCanary(behind);
    for (const wave of waves)
      for (let rest = wave.nodes; rest.length > 0;) {
        const isUnsent = rest.every((node) => this.#rows.get(node)?.state === "waiting");
        const canary =
          isCautious && isUnsent && wave.service === "wlbs" ? this.#watch.nextCanary(rest) : null;
        const nodes = canary === null ? rest : [canary];
        rest = rest.filter((node) => !nodes.includes(node));
        const isAhead = rest.length > 0 || wave !== waves.at(-1);
        const halt = await this.#wave({ ...wave, nodes }, isAhead);
        if (halt) return halt;
        if (!isAhead) this.#watch.beginLastWatch();
        await this.#watchServices();
        if (this.#isHeldBack()) return null;
      }
    return null;
  }

  /** A rollback's policy is known to work. An admin who retries a stopped change without rollback has seen what it does. */
  #skipsCanary(behind: ReadonlySet<string>): boolean {
    const { job, plan } = this.#options;
    const { rollback, restores } = inputOf(job.row);
    return restores !== undefined || (!rollback && behind.size > 0 && plan.changes.length === 0);
  }

  /** Every verdict has a deadline. The timer covers nodes that have stopped reporting, because nothing else wakes the job then. */
  async #watchServices(): Promise<void> {
    while (!(await this.#waitFor(() => this.#watch.undecided(), "verdict", 1_000)) && !this.#watch.harm);
  }

  #hasServiceFailed(): boolean {
    return this.#watch.results().some(({ isFailure }) => isFailure);
  }

  /** A change that is kept must reach both nodes of a pair, which share one configuration. So must a rollback. */
  #isHeldBack(): boolean {
    const { plan, job, step } = this.#options;
    const isPair = step.nodes.some((node) => getOwn(plan.policies, node)?.service === "mscs");
    return isPair || inputOf(job.row).restores ? this.#watch.harm !== null : this.#hasServiceFailed();
  }

  /** Waits until `pending` returns no names, or a service is harmed. Resolves to false on timeout. */
  #waitFor(pending: () => readonly string[], goal: Goal, withinMs: number): Promise<boolean> {
    const { job, delivery } = this.#options;
    return job.until(
      () => {
        const rows = [...this.#rows.values()];
        const accepted = rows.filter((row) => delivery.response(row)?.accepted);
        this.#watch.update(accepted.map(({ node }) => node));
        // The result and the rollback depend on the stored responses.
        if (this.#watch.harm) return rows.every((row) => delivery.response(row) || !this.#isApplied(row));
        const nodes = pending();
        if (this.#watch.harm) return true;
        if (nodes.length > 0) this.status = say("waiting", nodes, goal);
        return nodes.length === 0;
      },
      { withinMs },
    );
  }

  #offline(nodes: readonly string[]): string[] {
    return nodes.filter((node) => !this.#options.hub.isOnline(node));
  }

  /** The connected nodes without a current report. */
  #unreported(nodes: readonly string[]): string[] {
    const { live, clock } = this.#options;
    return nodes.filter((node) => {
      const entry = live.get(node);
      return entry?.online && (isStatusOutdated(entry) || !live.isFresh(entry, clock.nowMs()));
    });
  }

  /** Leaves out follow-ups that would carry a stopped change to the node, and bundles that a later deployment has overtaken. */
  #nodesToSend(behind: ReadonlySet<string>): string[] | Halt {
    const { deployment, bundles } = this.#options;
    const nodes: string[] = [];
    const missed: string[] = [];
    for (const { node, generation, state } of this.#rows.values()) {
      const newest = bundles.of(node);
      const isOvertaken = newest !== null && newest.generation > generation && newest.state !== "waiting";
      const isHeld = behind.has(node) && deployment.followUps.includes(node);
      if (!isOvertaken && !isHeld) nodes.push(node);
      else if (state === "waiting" && !this.#isWallUpdate(node)) missed.push(node);
    }
    return missed.length === 0 ? nodes : failed(say("missed", missed));
  }

  #isWallUpdate(node: string): boolean {
    const { deployment, plan } = this.#options;
    return plan.changes.length > 0 && deployment.followUps.includes(node);
  }

  async #waves(nodes: readonly string[], behind: ReadonlySet<string>): Promise<Wave[]> {
    const { plan, step, hub, live, clock } = this.#options;
    const isRunning = (node: string) => runsPacemaker(node, { live, now: clock.nowMs() });
    const { cluster } = laneDataOf(step);
    const isPair = nodes.some((node) => getOwn(plan.policies, node)?.service === "mscs");
    const members = isPair ? pairNodes(plan, cluster) : [];
    const formed = new Set<string>();
    if (!members.some(isRunning))
      for (const node of members) {
        const policy = await acceptedPolicy(this.#options, node);
        if (policy?.service === "mscs" && isInClusters(policy, [cluster ?? ""])) formed.add(node);
      }
    // A restarting agent briefly reports no Pacemaker, although the pair is running.
    if (formed.size > 0)
      await this.#waitFor(() => (members.some(isRunning) ? [] : members), "report", reconnectWithinMs);
    const begun = [...this.#rows.values()].filter(({ state }) => state !== "waiting" && state !== "offline");
    const lane = { title: step.name, cluster, nodes };
    const released = nodes.filter((node) => getOwn(plan.policies, node)?.service === "none");
    this.#leaving = leavingDatabases(released, live, clock.nowMs());
    return wavesOf(plan, lane, {
      leavingReplicas: this.#leaving.map(({ replica }) => replica),
      isOnline: (node) => hub.isOnline(node),
      isHealthy: (node) => this.#problems([node], "wlbs").length === 0,
      runsPacemaker: isRunning,
      formed,
      behind,
      begun: new Set(begun.map(({ node }) => node)),
      coordinator: coordinatorOf(getOwn(plan.policies, members[0] ?? ""), { live, now: clock.nowMs() }),
      skipsCanary: this.#skipsCanary(behind),
    });
  }

  async #wave(wave: Wave, isAhead: boolean): Promise<Halt | null> {
    const { deployment, delivery, roster } = this.#options;
    const offline = () => this.#offline(wave.nodes);
    // Agents reconnect after a takeover. If treated as offline, they would get their policy later, without a health check.
    await this.#waitFor(() => (roster.isRegrouping ? offline() : []), "connect", reconnectWithinMs);
    const connectHalt = wave.needsAllOnline ? await this.#connectHalt(wave, offline) : null;
    if (connectHalt || this.#watch.harm) return connectHalt;
    // After a change of host IDs or of the cluster's name, or one that repairs a host, it can only converge when the others have followed.
    const mayBeConverging = isAhead && wave.service === "wlbs";
    const rows = wave.nodes.flatMap((node) => this.#rows.get(node) ?? []);
    const wasSent = await Promise.all(rows.map((row) => delivery.send(deployment, row)));
    const sent = rows.filter((_, index) => wasSent[index]);
    const open = () => sent.filter((row) => !delivery.response(row)).map(({ node }) => node);
    await this.#waitFor(open, "accept", wave.acceptWithinMs);
    const names = sent.map(({ node }) => node);
    // The trouble of a node that only gets address lists must not fail another cluster's change, unless it concerns the wall.
    const isBinding = (row: BundleRow): boolean =>
      !this.#exempt.has(row.node) || isWallRule(delivery.response(row)?.refusal?.rule ?? "");
    const refused = sent
      .filter(isBinding)
      .flatMap((row) => delivery.response(row) ?? [])
      .filter(({ accepted }) => !accepted);
    if (refused.length > 0) return { state: "refused", message: say("refused", refused) };
    const late = open().filter((node) => !this.#exempt.has(node));
    if (late.length > 0) return failed(say("late", late, wave.acceptWithinMs));
    return await this.#healthHalt(names, wave, mayBeConverging);
  }

  /** Nothing was sent to the nodes yet, so a correction need not wait for them. */
  async #connectHalt(wave: Wave, offline: () => string[]): Promise<Halt | null> {
    const { successorOf } = this.#options;
    await this.#waitFor(() => (successorOf(wave.nodes) ? [] : offline()), "connect", connectWithinMs);
    if (offline().length === 0) return null;
    const successor = successorOf(wave.nodes);
    return failed(
      successor === null ? say("not-connected", offline()) : say("superseded", offline(), successor),
    );
  }

  #problems(nodes: readonly string[], service: Wave["service"], mayBeConverging = false): Message[] {
    const { live, clock } = this.#options;
    return nodes.flatMap(
      (node) => healthProblem(node, service, { live, now: clock.nowMs(), mayBeConverging }) ?? [],
    );
  }

  async #healthHalt(nodes: readonly string[], wave: Wave, mayBeConverging: boolean): Promise<Halt | null> {
    const checked = nodes.filter((node) => !this.#exempt.has(node));
    const problems = (among = checked) => this.#problems(among, wave.service, mayBeConverging);
    const unhealthy = () => checked.filter((node) => problems([node]).length > 0);
    if (await this.#waitFor(unhealthy, "health", wave.healthyWithinMs)) return null;
    return failed(say("unhealthy", problems(), wave.healthyWithinMs));
  }

  /** New heartbeat networks need both nodes, so only the end of the lane can wait for them. */
  async #linksHalt(waves: readonly Wave[]): Promise<Halt | null> {
    const { hub, live, clock } = this.#options;
    const nodes = waves.filter(({ service }) => service === "mscs").flatMap((wave) => wave.nodes);
    if (nodes.some((node) => !hub.isOnline(node)) || nodes.every((node) => this.#isWallUpdate(node)))
      return null;
    const cause = (node: string) => pendingLinks(node, { live, now: clock.nowMs() });
    const pending = () => nodes.filter((node) => cause(node) !== null);
    if (await this.#waitFor(pending, "links", linksWithinMs)) return null;
    return failed(say("links-pending", pending().flatMap((node) => cause(node) ?? [])[0], linksWithinMs));
  }
}
