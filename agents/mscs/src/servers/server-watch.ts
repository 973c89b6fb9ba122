/** Watches whether the servers on this node get their work done, and has Pacemaker restart those that don't. Core decides when. */
import { errorText, isSameJson } from "@bulkhead/core/fleet";
import {
  type ClusterView,
  type GroupServer,
  groupServers,
  type MscsPolicy,
  observeServer,
  runOf,
  type ServerFacts,
  whyRestart,
  withObservations,
} from "@bulkhead/core/mscs";
import { type Probe, type ProbeOutcome, probesOf } from "@bulkhead/core/probes";
import type { PacemakerActions } from "@bulkhead/pacemaker";
import type { ModuleContext } from "@bulkhead/runtime";
import { proofAgeMs } from "./primary-proof.ts";
import type { QueueWatch } from "./queue-watch.ts";
import { ServerProbes } from "./server-probes.ts";

interface Options extends Pick<ModuleContext, "node" | "clock" | "log" | "onStatus"> {
  actions: Pick<PacemakerActions, "declareFailed">;
  queueWatch: Pick<QueueWatch, "queues" | "error" | "check">;
  /** Never rejects. */
  attempt(probe: Probe, server: GroupServer): Promise<ProbeOutcome>;
}

interface Watched {
  server: GroupServer;
  run: number;
  since: number;
  origin: ServerFacts["origin"];
  probes: ServerProbes;
}

/** If Pacemaker has not acted on a failure by then, it is declared again. */
const declareAgainMs = 30_000;
/** The resource agents of these check for themselves whether the server responds. */
const selfChecking = ["postgresql", "replicatedPostgresql"];
const hasWatchedQueue = ({ resource }: GroupServer): boolean => !selfChecking.includes(resource.type);

export class ServerWatch {
  readonly #options: Options;
  /** By CIB ID, like `#declaredAt`. */
  readonly #watched = new Map<string, Watched>();
  /** Kept until the server runs again. */
  readonly #declaredAt = new Map<string, number>();
  #view: ClusterView | null = null;
  #reported = "[]";
  #isStopped = false;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Call it on every view. */
  follow(policy: MscsPolicy | null, view: ClusterView): void {
    const { node, queueWatch } = this.#options;
    this.#view = view;
    const servers = policy && !this.#isStopped ? groupServers(policy) : [];
    for (const id of this.#watched.keys()) if (!servers.some((server) => server.id === id)) this.#end(id);
    for (const server of servers) {
      const run = runOf(server, view, node);
      if (run === null) this.#end(server.id);
      else this.#watch(server, run);
    }
    const running = [...this.#watched.values()].map(({ server }) => server);
    void queueWatch.check(running.filter(hasWatchedQueue));
    this.#decide();
  }

  /** Adds this node's observations. */
  describe(view: ClusterView): ClusterView {
    const facts = this.#factsOf(view);
    const groups = view.groups.map((group) => ({
      ...group,
      resources: group.resources.map((resource) =>
        withObservations(
          resource,
          facts
            .filter((one) => one.group.name === group.name && one.resource.name === resource.name)
            .flatMap(observeServer),
        ),
      ),
    }));
    return { ...view, groups };
  }

  /** Whether the server is being stopped because it did no work, so that it may never exit. */
  isDeclaredFailed(id: string): boolean {
    return this.#declaredAt.has(id);
  }

  stop(): void {
    this.#isStopped = true;
    for (const id of this.#watched.keys()) this.#end(id);
  }

  #end(id: string): void {
    this.#watched.get(id)?.probes.stop();
    this.#watched.delete(id);
  }

  #watch(server: GroupServer, run: number): void {
    const { clock } = this.#options;
    const known = this.#watched.get(server.id);
    const isChanged =
      known !== undefined && !isSameJson(probesOf(known.server.resource), probesOf(server.resource));
    // Failures that expire or are cleared restart nothing.
    if (known && run <= known.run && !isChanged) return void Object.assign(known, { server, run });
    this.#end(server.id);
    const isRestarted = this.#declaredAt.delete(server.id) && run > 0;
    const probes = new ServerProbes(probesOf(server.resource), isChanged, {
      clock,
      attempt: (probe) => this.#options.attempt(probe, this.#watched.get(server.id)?.server ?? server),
      onResult: () => this.#decide(),
    });
    const origin = isChanged ? "changed" : isRestarted ? "restarted" : "started";
    this.#watched.set(server.id, { server, run, since: clock.monotonicMs(), origin, probes });
  }

  #factsOf(view: ClusterView): ServerFacts[] {
    const { node, clock, queueWatch } = this.#options;
    return [...this.#watched.values()].map(({ server, since, origin, probes: { verdict, hasPassed } }) => {
      const ageMs = clock.monotonicMs() - since;
      const found = queueWatch.queues.get(server.id);
      // The queue may be that of the previous run.
      const queue = found ? { ...found, stalledMs: Math.min(found.stalledMs, ageMs) } : null;
      const queueError = hasWatchedQueue(server) ? queueWatch.error : null;
      const proof = server.resource.type === "replicatedPostgresql" && { proofAgeMs: proofAgeMs(server.id) };
      return { ...server, node, view, ageMs, verdict, hasPassed, origin, queue, queueError, ...proof };
    });
  }

  #decide(): void {
    if (this.#view === null) return;
    const { node, clock, log, actions } = this.#options;
    const all = this.#factsOf(this.describe(this.#view));
    for (const facts of all) {
      const { id } = facts;
      const reason = whyRestart(facts);
      if (
        reason === null ||
        clock.monotonicMs() - (this.#declaredAt.get(id) ?? Number.NEGATIVE_INFINITY) < declareAgainMs
      )
        continue;
      this.#declaredAt.set(id, clock.monotonicMs());
      log.warn({ id, reason }, "reporting a running server to Pacemaker as failed");
      actions
        .declareFailed(id, node, reason)
        .catch((error: unknown) => log.warn({ id, error: errorText(error) }, "cannot report the failure"));
    }
    const observations = JSON.stringify(all.flatMap(observeServer));
    if (observations === this.#reported) return;
    this.#reported = observations;
    this.#options.onStatus();
  }
}
