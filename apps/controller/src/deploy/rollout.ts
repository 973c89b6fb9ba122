/**
 * Carries a stored deployment out, wave by wave: sends the bundles, waits for the answers and for health, and
 * halts a lane at the first refusal or missed deadline. It decides nothing about content. After a restart of the
 * controller it goes on with what is still running.
 */
import { listed, type Refusal, refusalLine } from "@bulkhead/core/fleet";
import { pendingLinksCure } from "@bulkhead/core/mscs";
import type { NodePolicy, Plan } from "@bulkhead/core/plan";
import {
  type Db,
  type DeploymentNodeState,
  type DeploymentRow,
  Groups,
  type NodeOutcome,
} from "@bulkhead/db";
import type { BundleEnvelope } from "@bulkhead/protocol";
import type { Clock, Logger } from "@bulkhead/runtime";
import { systemDeed } from "../audit.ts";
import type { AgentHub, BundleResult } from "../hub/hub.ts";
import type { ChangeFeed } from "../live/feed.ts";
import type { LiveFleet } from "../live/live-fleet.ts";
import type { Roster } from "../peers/roster.ts";
import { hasEngine, healthProblem, pendingLinks } from "./health.ts";
import type { NewestBundles } from "./newest-bundles.ts";
import { type Lane, orderOf, type Wave } from "./waves.ts";

/** How long a new pair waits for its nodes to connect. */
const connectWithinMs = 600_000;
/** After a restart of the controller the agents dial again within seconds. */
const reconnectWithinMs = 15_000;
/** Moving to other heartbeat networks takes up to three steps of about a token each. */
const linksWithinMs = 60_000;

export interface RolloutOptions {
  db: Pick<Db, "change" | "deployments" | "plans">;
  bundles: NewestBundles;
  hub: Pick<AgentHub, "pushBundle" | "isOnline">;
  roster: Pick<Roster, "isRegrouping">;
  live: LiveFleet;
  feed: ChangeFeed;
  clock: Clock;
  log: Logger;
}

interface Start {
  connectMs?: number;
  former?: Plan | null;
}

/** What ended a lane early. */
interface Halt {
  state: "refused" | "failed";
  why: string;
}

export class Rollouts {
  readonly #options: RolloutOptions;
  readonly #stop = new AbortController();
  /** Answers by `node generation`. */
  readonly #answers = new Map<string, BundleResult>();
  /** What was sent by `node generation`, and whether the node was there: a node may stand in several lanes. */
  readonly #sent = new Map<string, Promise<boolean>>();
  /** What became of the bundles is written for many nodes at once. */
  readonly #outcomes = new Groups<NodeOutcome>((outcomes) => this.#write(outcomes));
  #changes = 0;
  #settledMs = Number.NEGATIVE_INFINITY;
  readonly #running = new Map<string, { former: Plan | null; nodes: string[]; end: Promise<void> }>();

  constructor(options: RolloutOptions) {
    this.#options = options;
  }

  /**
   * Returns at once; progress is in the database and in the feed. Waits up to `connectMs` for its nodes first. `former`: what was in
   * force before, if that is known.
   */
  start(deployment: DeploymentRow, { connectMs = 0, former = null }: Start = {}): void {
    const { bundles, log } = this.#options;
    bundles.put(deployment);
    const end = this.#run(deployment, connectMs)
      .catch((error: unknown) => log.error({ deployment: deployment.id, err: error }, "rollout broke off"))
      .finally(() => this.#running.delete(deployment.id));
    this.#running.set(deployment.id, { former, nodes: deployment.nodes.map(({ node }) => node), end });
  }

  /** Goes on with what a stopped controller left behind. */
  async resume(): Promise<void> {
    for (const deployment of await this.#options.db.deployments.unfinished())
      this.start(deployment, { connectMs: reconnectWithinMs });
  }

  /** Called by the hub for every answer of a node, also for those that come after a rollout has ended. */
  async onBundleResult(result: BundleResult): Promise<void> {
    const { node, generation, refusal } = result;
    const bundle = this.#options.bundles.of(node);
    if (bundle?.generation !== generation) return;
    const state = result.accepted ? "accepted" : "refused";
    if (bundle.state !== state) await this.#settle(bundle.deploymentId, node, { state, refusal });
    this.#answers.set(`${result.node} ${result.generation}`, result);
    this.#options.feed.poke();
  }

  /** Rises when something becomes of a node or of a deployment. */
  get changes(): number {
    return this.#changes;
  }

  /** Is any deployment being carried out. */
  isRunning(): boolean {
    return this.#running.size > 0;
  }

  /** Was a bundle sent or answered within the last second? */
  isBusy(): boolean {
    return this.#options.clock.monotonicMs() - this.#settledMs < 1_000;
  }

  /** Nodes that a deployment under way changes, with the policy that they had. */
  get changing(): ReadonlyMap<string, NodePolicy | null> {
    return new Map(
      [...this.#running.values()].flatMap(({ former, nodes }) =>
        nodes.map((node) => [node, former?.policies[node] ?? null] as const),
      ),
    );
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await Promise.all([...this.#running.values()].map(({ end }) => end));
  }

  async #run(deployment: DeploymentRow, connectMs: number): Promise<void> {
    const { db, hub, live, clock } = this.#options;
    const plan = (await db.plans.get(deployment.planId))?.report.plan;
    if (!plan)
      return await this.#finish(deployment, [{ state: "failed", why: "its plan is not stored any more" }]);
    const names = deployment.nodes.map(({ node }) => node);
    await this.#until(() => names.every((node) => hub.isOnline(node)), connectMs);
    if (this.#stop.signal.aborted) return;
    const order = orderOf(plan, names, {
      isOnline: (node) => hub.isOnline(node),
      hasEngine: (node) => hasEngine(node, { live, now: clock.nowMs() }),
    });
    const first = order.releases ? await this.#wave(deployment, order.releases) : null;
    if (this.#stop.signal.aborted) return;
    if (first) return await this.#finish(deployment, [first]);
    const halts = await Promise.all(order.lanes.map((lane) => this.#lane(deployment, lane)));
    if (this.#stop.signal.aborted) return;
    await this.#finish(
      deployment,
      halts.filter((halt) => halt !== null),
    );
  }

  async #lane(deployment: DeploymentRow, lane: Lane): Promise<Halt | null> {
    for (const wave of lane.waves) {
      const halt = await this.#wave(deployment, wave, wave !== lane.waves.at(-1));
      if (halt) return { ...halt, why: `${lane.title}: ${halt.why}` };
      if (this.#stop.signal.aborted) return null;
    }
    const linksHalt = await this.#linksHalt(lane);
    if (linksHalt) return linksHalt;
    // The host that went ahead has no reason left to be converging.
    const [ahead] = lane.waves;
    if (ahead?.service !== "wlbs") return null;
    const online = ahead.nodes.filter((node) => this.#options.hub.isOnline(node));
    const halt = await this.#healthHalt(online, ahead, false);
    return halt && { ...halt, why: `${lane.title}: ${halt.why}` };
  }

  /** New heartbeat networks need both nodes, so only the end of the lane can wait for them. */
  async #linksHalt({ title, waves }: Lane): Promise<Halt | null> {
    const { hub, live, clock } = this.#options;
    const nodes = waves.filter(({ service }) => service === "mscs").flatMap((wave) => wave.nodes);
    if (!nodes.every((node) => hub.isOnline(node))) return null;
    const pending = () => nodes.flatMap((node) => pendingLinks(node, { live, now: clock.nowMs() }) ?? []);
    if ((await this.#until(() => pending().length === 0, linksWithinMs)) || this.#stop.signal.aborted)
      return null;
    const why = `${title}: the groups keep running, but the new heartbeat networks are not in use after ${linksWithinMs / 1000} s. ${pending()[0]}. ${pendingLinksCure}`;
    return { state: "failed", why };
  }

  async #wave(deployment: DeploymentRow, wave: Wave, isAhead = false): Promise<Halt | null> {
    const offline = () => wave.nodes.filter((node) => !this.#options.hub.isOnline(node));
    // Taken for away, they would get their policy later, and nobody would wait for their health.
    await this.#until(() => !this.#options.roster.isRegrouping || offline().length === 0, reconnectWithinMs);
    if (this.#stop.signal.aborted) return null;
    if (wave.needsAllOnline && !(await this.#until(() => offline().length === 0, connectWithinMs))) {
      const why = `${listed(offline())} did not connect; a new pair starts only when both nodes are there. Connect them and apply again.`;
      return this.#stop.signal.aborted ? null : { state: "failed", why };
    }
    // After a change of host IDs or of the cluster's name, a host that was serving can only converge when the others have followed.
    const mayBeConverging =
      isAhead && wave.service === "wlbs" && this.#problems(wave.nodes, wave).length === 0;
    const wasSent = await Promise.all(wave.nodes.map((node) => this.#send(deployment, node)));
    const sent = wave.nodes.filter((_, index) => wasSent[index]);
    const open = () => sent.filter((node) => !this.#answer(deployment, node));
    await this.#until(() => open().length === 0, wave.acceptWithinMs);
    if (this.#stop.signal.aborted) return null;
    return (
      this.#refusalOf(deployment, sent) ??
      this.#lateHalt(open(), wave) ??
      (await this.#healthHalt(sent, wave, mayBeConverging))
    );
  }

  #refusalOf(deployment: DeploymentRow, nodes: readonly string[]): Halt | null {
    const refused = nodes.flatMap((node) => {
      const answer = this.#answer(deployment, node);
      return answer && !answer.accepted
        ? [`${node} refused its policy (${refusalText(answer.refusal)})`]
        : [];
    });
    return refused.length > 0 ? { state: "refused", why: `${listed(refused)}.` } : null;
  }

  #lateHalt(late: readonly string[], wave: Wave): Halt | null {
    if (late.length === 0) return null;
    const seconds = wave.acceptWithinMs / 1000;
    const why = `${listed(late)} did not answer within ${seconds} s; look at the agent's log there, then apply again.`;
    return { state: "failed", why };
  }

  #problems(nodes: readonly string[], { service }: Wave, mayBeConverging = false): string[] {
    const { live, clock } = this.#options;
    return nodes.flatMap(
      (node) => healthProblem(node, service, { live, now: clock.nowMs(), mayBeConverging }) ?? [],
    );
  }

  async #healthHalt(nodes: readonly string[], wave: Wave, mayBeConverging: boolean): Promise<Halt | null> {
    const problems = () => this.#problems(nodes, wave, mayBeConverging);
    if (await this.#until(() => problems().length === 0, wave.healthyWithinMs)) return null;
    if (this.#stop.signal.aborted || problems().length === 0) return null;
    const seconds = wave.healthyWithinMs / 1000;
    return { state: "failed", why: `not healthy after ${seconds} s: ${listed(problems())}.` };
  }

  /** False: the node is away; the hub hands the bundle over when it connects. */
  async #send(deployment: DeploymentRow, node: string): Promise<boolean> {
    const row = rowsOf(deployment).get(node);
    if (!row || row.state === "accepted") return row !== undefined;
    const key = `${node} ${row.generation}`;
    const sent = this.#sent.get(key) ?? this.#sendBundle(deployment, row);
    this.#sent.set(key, sent);
    return await sent;
  }

  async #sendBundle(
    deployment: DeploymentRow,
    { node, envelope }: DeploymentRow["nodes"][number],
  ): Promise<boolean> {
    const { hub } = this.#options;
    // Written down before it is sent: the answer can then only come after it.
    if (hub.isOnline(node)) {
      await this.#settle(deployment.id, node, { state: "sent", refusal: null });
      if (hub.pushBundle(node, envelope as BundleEnvelope)) return true;
    }
    await this.#settle(deployment.id, node, { state: "offline", refusal: null });
    return false;
  }

  #answer(deployment: DeploymentRow, node: string): BundleResult | null {
    const row = rowsOf(deployment).get(node);
    if (!row) return null;
    if (row.state === "accepted") return { node, generation: row.generation, accepted: true, refusal: null };
    return this.#answers.get(`${node} ${row.generation}`) ?? null;
  }

  async #until(isMet: () => boolean, withinMs: number): Promise<boolean> {
    if (isMet()) return true;
    const deadline = new AbortController();
    const cancel = this.#options.clock.after(withinMs, () => deadline.abort());
    const signal = AbortSignal.any([deadline.signal, this.#stop.signal]);
    for await (const _ of this.#options.feed.ticks(signal, 50)) if (isMet()) break;
    cancel();
    return isMet();
  }

  async #settle(
    deploymentId: string,
    node: string,
    outcome: Pick<NodeOutcome, "state" | "refusal">,
  ): Promise<void> {
    await this.#outcomes.add({ deploymentId, node, ...outcome, at: this.#options.clock.nowMs() });
    this.#options.bundles.settle(node, deploymentId, outcome.state);
    this.#settledMs = this.#options.clock.monotonicMs();
    this.#changes += 1;
    this.#options.feed.poke();
  }

  async #write(outcomes: readonly NodeOutcome[]): Promise<void> {
    const events = outcomes.map(({ deploymentId: deployment, node, state, refusal, at }) =>
      systemDeed({
        at,
        action: "deployment.node",
        object: { kind: "node", name: node },
        outcome: state === "refused" ? "refused" : "done",
        detail: { deployment, state, ...ruleDetail(refusal) },
      }),
    );
    await this.#options.db.change(async (tx) => {
      await tx.deployments.setNodes(outcomes);
      tx.audit.append(...events);
    });
  }

  async #finish(deployment: DeploymentRow, halts: readonly Halt[]): Promise<void> {
    const { db, clock, feed, log } = this.#options;
    const at = clock.nowMs();
    const state = halts.some((halt) => halt.state === "refused")
      ? "refused"
      : halts.length > 0
        ? "failed"
        : "done";
    await db.change(async (tx) => {
      const nodes = (await tx.deployments.get(deployment.id))?.nodes ?? [];
      const why = [...halts.map((halt) => halt.why), ...openEnds(nodes)].join(" ") || null;
      await tx.deployments.finish(deployment.id, { state, why, at });
      tx.audit.append(
        systemDeed({
          at,
          action: "deployment.finish",
          object: { kind: "deployment", name: deployment.id },
          outcome: state,
          detail: { why },
        }),
      );
    });
    log.info({ deployment: deployment.id, state }, "deployment finished");
    this.#changes += 1;
    feed.poke();
  }
}

const known = new WeakMap<DeploymentRow, ReadonlyMap<string, DeploymentRow["nodes"][number]>>();

/** By node. */
function rowsOf(deployment: DeploymentRow): ReadonlyMap<string, DeploymentRow["nodes"][number]> {
  const rows = known.get(deployment) ?? new Map(deployment.nodes.map((row) => [row.node, row]));
  known.set(deployment, rows);
  return rows;
}

/** What is left to happen after the end, in words. */
function openEnds(nodes: DeploymentRow["nodes"]): string[] {
  const inState = (state: DeploymentNodeState) =>
    nodes.filter((node) => node.state === state).map(({ node }) => node);
  const offline = inState("offline");
  const waiting = inState("waiting");
  return [
    ...(offline.length > 0
      ? [
          offline.length === 1
            ? `${listed(offline)} was not connected and gets its policy when it connects.`
            : `${listed(offline)} were not connected and get their policies when they connect.`,
        ]
      : []),
    ...(waiting.length > 0
      ? [
          `${listed(waiting)} ${waiting.length === 1 ? "was" : "were"} not sent anything. Correct the cause and apply again.`,
        ]
      : []),
  ];
}

function refusalText(refusal: Refusal | null): string {
  return refusal ? refusalLine(refusal) : "no reason given";
}

function ruleDetail(refusal: Refusal | null): Record<string, unknown> {
  return refusal ? { rule: refusal.rule, message: refusal.message, cure: refusal.cure } : {};
}
