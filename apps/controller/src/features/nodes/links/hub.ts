/**
 * Manages the agent links, at most one per node. It routes incoming frames to the live state and the database, and sends bundles and
 * commands. A node that connects with an outdated policy gets the current one.
 */

import type { KeyObject } from "node:crypto";
import type { AuditEvent } from "@bulkhead/core/audit";
import { oldestAgentLevel, type Refusal } from "@bulkhead/core/fleet";
import { canReadPolicy } from "@bulkhead/core/plan";
import type { Db } from "@bulkhead/db";
import type { LinkConnection } from "@bulkhead/net";
import type {
  BundleEnvelope,
  CommandResult,
  CommandVerb,
  InventoryReport,
  StatusReport,
} from "@bulkhead/protocol";
import type { Clock, Logger } from "@bulkhead/runtime";
import { AttemptLimit } from "../../../base/attempt-limit.ts";
import type { AuditBacklog } from "../../../base/audit-backlog.ts";
import type { Failures } from "../../../base/failures.ts";
import type { FleetCache } from "../../../base/fleet-cache.ts";
import { Hook } from "../../../base/hook.ts";
import { lastInventory } from "../../../base/reports/last-inventory.ts";
import type { LiveFleet } from "../../../base/reports/live-fleet.ts";
import { memberStatus } from "../../../base/reports/member-status.ts";
import type { NamedSecrets } from "../../secrets/named-secrets.ts";
import type { CloneTracker } from "../cloned-machines.ts";
import type { ControllerAddresses } from "../controller-addresses.ts";
import type { NewestBundles } from "../newest-bundles.ts";
import { FormerMachines } from "./former-machines.ts";
import { HandshakeQueue } from "./handshake-queue.ts";
import {
  type Hello,
  type KnownMachine,
  LinkSession,
  type NodeFrame,
  type UnparsedReport,
} from "./link-session.ts";
import { NodeLinks } from "./node-links.ts";
import { offlineResult, PendingCommands } from "./pending-commands.ts";
import { findUnknownPolicy, type PolicyLookup, unknownPolicy } from "./unknown-policies.ts";
import { UnsupportedAgents } from "./unsupported-agents.ts";

/** How often `lastSeenAt` is written while a node stays connected. */
const seenEveryMs = 15_000;

/** The timeout for asking a node which bundle it runs. */
const bundleWithinMs = 10_000;

export interface BundleResult {
  node: string;
  generation: number;
  accepted: boolean;
  refusal: Refusal | null;
}

export interface HubOptions {
  db: Pick<Db, "nodes" | "deployments" | "audit">;
  audit: Pick<AuditBacklog, "add" | "settled">;
  fleetCache: FleetCache;
  bundles: Pick<NewestBundles, "of" | "due">;
  namedSecrets: Pick<NamedSecrets, "withoutNamed" | "withoutLiterals">;
  live: LiveFleet;
  clones: CloneTracker;
  addresses: ControllerAddresses;
  signingKey: KeyObject;
  clock: Clock;
  log: Logger;
  failures: Failures;
  /** Called when two machines claim the same node. */
  onClones(): void;
}

/**
 * Their data keeps its literals, which an admin needs to adopt a pair. The API masks it for other roles, and a validation masks its
 * report before storing it.
 */
const configurationQueries: readonly CommandVerb[] = [
  "mscs.adoption",
  "mscs.drift",
  "mscs.inspect",
  "mscs.agents",
  "node.bundle",
];

export class AgentHub {
  readonly onBundleResult = new Hook<[result: BundleResult], Promise<void>>();
  /** Carries only what the node reports about its own cluster or pair. */
  readonly onStatus = new Hook<[node: string, status: StatusReport]>();
  /** The node cannot use its latest bundle: it has enrolled again, or it runs an unknown bundle with a higher generation. */
  readonly onOutdatedBundle = new Hook<[node: string], Promise<void>>();
  readonly #options: HubOptions;
  readonly #seats: NodeLinks;
  readonly #former: FormerMachines;
  readonly #unsupported: UnsupportedAgents;
  readonly #commands: PendingCommands;
  readonly #pace = new HandshakeQueue();
  #seenWrittenMs = 0;
  readonly #applied = new Map<string, number>();
  /** Limits audit events per node. Excess events still appear in the controller's log. */
  readonly #events: AttemptLimit;
  readonly #work = new Set<Promise<void>>();
  #isClosed = false;

  constructor(options: HubOptions) {
    this.#options = options;
    this.#commands = new PendingCommands(options.clock);
    this.#events = new AttemptLimit(options.clock, { attempts: 60, windowMs: 60_000 });
    this.#seats = new NodeLinks({
      ...options,
      onAttached: (session, hello, isReturn) => this.#ready(session, hello, isReturn),
      onFrame: (session, frame) => this.#frame(session, frame),
    });
    this.#unsupported = new UnsupportedAgents({
      log: options.log,
      inventoryOf: (node) => this.#inventoryOf(node),
      onInventory: (node, inventory) => this.#inventory(node, inventory),
    });
    this.#former = new FormerMachines({
      ...options,
      machineIdOf: (node) => options.fleetCache.node(node)?.machineId ?? null,
      onSeen: (node, detail) => options.db.audit.append(this.#event(node, "node.former-machine", detail)),
    });
  }

  /** Pass this to `createLinkServer` as `onConnection`. */
  accept(connection: LinkConnection): void {
    const { signingKey, clock, failures } = this.#options;
    this.#pace.connected();
    new LinkSession({
      failures,
      connection,
      signingKey,
      clock,
      handlers: {
        turn: () => this.#pace.turn(),
        memberOf: (node) => this.#memberOf(node),
        formerOf: (node) => this.#formerOf(node),
        onReady: (session, hello) => {
          if (this.#unsupported.admits(session, hello)) this.#seats.arrive(session, hello);
        },
        onFormer: (session, hello, machine) =>
          this.#run(hello.node, () => this.#former.greet(session, hello, machine)),
        onUninstalled: (node) => this.#run(node, () => this.#uninstalled(node)),
        onFrame: (session, frame) => this.#frame(session, frame.masked(this.#options.namedSecrets)),
        onPulse: (session, pulse) => this.#pulse(session, pulse),
        onEnd: (session, node, reason) => this.#ended(session, node, reason),
      },
    });
  }

  get #strayOptions(): PolicyLookup {
    const { db, signingKey, bundles } = this.#options;
    const askBundle = (node: string) =>
      this.command({ node, verb: "node.bundle", args: {}, timeoutMs: bundleWithinMs });
    return { db, signingKey, bundles, askBundle };
  }

  isOnline(node: string): boolean {
    return this.#seats.of(node) !== null;
  }

  /** Whether the node's agent answers. After a power loss, this stays pending until the link times out. */
  async ping(node: string): Promise<boolean> {
    return (await this.#seats.of(node)?.ping()) ?? false;
  }

  /** The instance ID of the connected agent process; null if the node is offline. */
  instanceOf(node: string): string | null {
    return this.#seats.of(node)?.speaker.instance ?? null;
  }

  /** The generation that the node reports running; null while it is offline. */
  appliedGeneration(node: string): number | null {
    return this.isOnline(node) ? (this.#applied.get(node) ?? null) : null;
  }

  /** False if the node is not connected, or its agent must be updated first. It then gets the bundle when it connects again. */
  pushBundle(node: string, envelope: BundleEnvelope): boolean {
    const { fleetCache, live } = this.#options;
    const [intent, level] = [fleetCache.applied?.plan.intent, live.get(node)?.agentLevel];
    if (intent && level !== undefined && !canReadPolicy(intent, node, level)) return false;
    return this.#seats.of(node)?.send({ type: "bundle", envelope }) ?? false;
  }

  /** Never rejects: an offline node, a timeout and a refusal are all results. */
  async command(order: {
    node: string;
    verb: CommandVerb;
    args: Record<string, string>;
    timeoutMs: number;
  }): Promise<CommandResult> {
    const { node, verb, args, timeoutMs } = order;
    const session = this.#seats.of(node);
    if (!session) return offlineResult(node);
    const result = await this.#commands.run(node, timeoutMs, (id) =>
      session.command({ type: "command", id, verb, args }),
    );
    const { namedSecrets } = this.#options;
    return configurationQueries.includes(verb)
      ? { ...result, message: namedSecrets.withoutLiterals(node, result.message) }
      : namedSecrets.withoutLiterals(node, result);
  }

  /** Immediately closes the link of a node that may no longer connect. */
  drop(node: string, reason: string): void {
    this.#seats.drop(node, reason);
  }

  /** From now on, closed links are caused by the shutdown and are not logged as node events. */
  beginStop(): void {
    this.#isClosed = true;
  }

  /** Waits for all pending writes. Call this after the links are closed. */
  async settled(): Promise<void> {
    while (this.#work.size > 0) await Promise.all(this.#work);
    await this.#options.audit.settled();
  }

  #memberOf(node: string): KnownMachine | null {
    const row = this.#options.fleetCache.node(node);
    return row && { ...row, standing: "member" };
  }

  async #formerOf(node: string): Promise<KnownMachine[]> {
    const { nodes } = this.#options.db;
    const [row, former] = await Promise.all([nodes.get(node), nodes.former(node)]);
    const replaced = former.map((machine) => ({ ...machine, standing: "replaced" as const }));
    return row && row.revokedAt !== null ? [{ ...row, standing: "revoked" }, ...replaced] : replaced;
  }

  #ready(session: LinkSession, hello: Hello, isReturn: boolean): void {
    const { node, appliedGeneration } = hello;
    const { live, log, addresses, fleetCache, clock } = this.#options;
    addresses.connected(node, session);
    live.online(node, hello.level ?? oldestAgentLevel);
    this.#applied.set(node, appliedGeneration);
    log.info({ node, appliedGeneration }, "node online");
    if (!isReturn) this.#audit(node, "node.online", { appliedGeneration });
    const applied = { generation: appliedGeneration, refusal: null };
    this.#run(node, () => fleetCache.update({ name: node, seenAt: clock.nowMs(), applied }));
    this.#run(node, async () => {
      const stray = await findUnknownPolicy(this.#strayOptions, hello);
      // The node may have applied a new bundle during the query.
      if (this.#applied.get(node) !== appliedGeneration) return;
      fleetCache.setUnknownPolicy(node, stray);
      if (stray)
        log.warn(
          { node, generation: stray.generation },
          "node runs a policy that this controller did not issue",
        );
      await this.#catchUp(hello, stray !== null);
    });
  }

  /** A bundle whose wave has not started, or was halted, is left to the deployment. */
  async #catchUp({ node, appliedGeneration }: Hello, isStray: boolean): Promise<void> {
    const { db, fleetCache, bundles } = this.#options;
    const bundle = bundles.due(node);
    if (!bundle) return;
    if (bundle.issuedAt < (fleetCache.node(node)?.enrolledAt ?? 0))
      return fleetCache.policyOf(node) ? await this.onOutdatedBundle.emitInOrder(node) : undefined;
    if (bundle.state === "waiting") return;
    // A bundle deployed since then has too low a generation and is reissued. One that the node already accepted is not.
    if (isStray && bundle.generation <= appliedGeneration)
      return bundle.state === "accepted" ? undefined : await this.onOutdatedBundle.emitInOrder(node);
    const hasItsNumber = bundle.generation === appliedGeneration;
    if (bundle.generation < appliedGeneration || (hasItsNumber && bundle.state === "accepted")) return;
    if (hasItsNumber) {
      // The node applied the bundle while disconnected, for example from a file or during a controller restart.
      return this.onBundleResult.emitInOrder({
        node,
        generation: appliedGeneration,
        accepted: true,
        refusal: null,
      });
    }
    const stored = await db.deployments.bundle(node, bundle.generation);
    if (stored?.envelope && this.pushBundle(node, stored.envelope as BundleEnvelope))
      this.#options.log.info({ node, generation: bundle.generation }, "bundle pushed to returning node");
  }

  /** Only the node's current link takes this fast path. */
  #pulse(session: LinkSession, pulse: UnparsedReport): boolean {
    const { node } = session;
    if (node === null || this.#seats.of(node) !== session) return false;
    const read = (): StatusReport | null => pulse.read()?.masked(this.#options.namedSecrets) ?? null;
    this.#options.live.metricsOnly(node, { ...pulse, read });
    return true;
  }

  #frame(session: LinkSession, frame: NodeFrame): void {
    const node = session.node;
    if (this.#unsupported.takes(session, frame)) return;
    if (this.#seats.takes(session, frame) || this.#former.takes(session, frame)) return;
    // Ignore late frames from a session that was replaced.
    if (node === null || this.#seats.of(node) !== session) return;
    switch (frame.type) {
      case "status":
        this.#options.live.status(node, frame.status, frame);
        return this.#options.failures.guard("record a node's report", () =>
          this.onStatus.emit(node, memberStatus(this.#options.fleetCache.policyOf(node), frame.status)),
        );
      case "addresses":
        return this.#options.addresses.answered(node, frame);
      case "inventory":
        return this.#inventory(node, frame.inventory);
      case "commandResult":
        return this.#commands.settle(node, frame.id, frame.result);
      case "bundleResult":
        this.#options.live.answeredBundle(node, frame);
        return this.#bundleResult({
          node,
          generation: frame.generation,
          accepted: frame.accepted,
          refusal: frame.refusal,
        });
      case "event":
        this.#options.log.info({ node, kind: frame.kind, said: frame.message }, "node event");
        if (!this.#events.allows(node)) return;
        return this.#audit(node, frame.kind === "bundle.refused" ? "bundle.offer" : "node.event", {
          kind: frame.kind,
          message: frame.message,
          objects: frame.objects,
        });
    }
  }

  #inventoryOf(node: string): InventoryReport | null {
    const row = this.#options.fleetCache.node(node);
    return row && lastInventory(row, this.#options.live);
  }

  #inventory(node: string, inventory: InventoryReport): void {
    const { live, fleetCache, clock } = this.#options;
    live.inventory(node, inventory);
    this.#run(node, () => fleetCache.update({ name: node, inventory, seenAt: clock.nowMs() }));
  }

  /** The next agent's first inventory replaces the mark. If an agent still answers, the machine was a clone. */
  async #uninstalled(node: string): Promise<void> {
    if (await this.ping(node)) return;
    const inventory = this.#inventoryOf(node);
    if (!inventory) return;
    this.#inventory(node, { ...inventory, isUninstalled: true });
    this.#audit(node, "node.event", {
      kind: "uninstalled",
      message: "The agent was uninstalled.",
      objects: [],
    });
  }

  #bundleResult(result: BundleResult): void {
    const { fleetCache, log } = this.#options;
    log.info({ ...result, refusal: result.refusal?.rule ?? null }, "bundle answered");
    if (result.accepted) {
      this.#applied.set(result.node, result.generation);
      fleetCache.setUnknownPolicy(result.node, null);
    }
    const isStray = result.refusal?.rule === "B-bundle-old";
    if (isStray)
      fleetCache.setUnknownPolicy(
        result.node,
        unknownPolicy(this.#applied.get(result.node) ?? result.generation),
      );
    const applied = { generation: result.accepted ? result.generation : 0, refusal: result.refusal };
    this.#run(result.node, async () => {
      await fleetCache.update({ name: result.node, applied });
      await this.onBundleResult.emitInOrder(result);
      if (isStray) await this.onOutdatedBundle.emitInOrder(result.node);
    });
  }

  /** Periodically stores when each node was last seen. Safe to call often. */
  storeLastSeen(): void {
    const { clock, live, fleetCache } = this.#options;
    const now = clock.monotonicMs();
    if (now - this.#seenWrittenMs < seenEveryMs) return;
    this.#seenWrittenMs = now;
    const heard = live.all().filter(({ online }) => online);
    const told = heard.map(({ name, lastSeenAt }) => ({ name, seenAt: lastSeenAt ?? clock.nowMs() }));
    if (told.length > 0) this.#run("all", () => fleetCache.update(...told));
  }

  #ended(session: LinkSession, node: string | null, reason: string): void {
    const { live, log } = this.#options;
    if (node === null) {
      if (!session.isQuestion) log.warn({ reason }, "link refused");
      return;
    }
    if (this.#former.ended(session)) return;
    if (this.#seats.of(node) === session) this.#commands.abandon(node);
    if (!this.#seats.ended(session, node) || this.isOnline(node)) return;
    this.#options.addresses.disconnected(node);
    live.offline(node);
    if (this.#isClosed) return;
    log.info({ node, reason }, "node offline");
    this.#audit(node, "node.offline", { reason });
  }

  #audit(node: string, action: string, detail: AuditEvent["detail"]): void {
    this.#options.audit.add(this.#event(node, action, detail));
  }

  #event(node: string, action: string, detail: AuditEvent["detail"]): AuditEvent {
    return {
      at: this.#options.clock.nowMs(),
      actor: { kind: "node", id: node, name: node },
      action,
      object: { kind: "node", name: node },
      // A node reports every bundle that it refuses, including those that did not come from the controller.
      outcome: action === "bundle.offer" ? "refused" : "done",
      detail,
    };
  }

  /** Runs background work for a node. A failure is logged and is never fatal. */
  #run(node: string, work: () => Promise<unknown>): void {
    const done: Promise<void> = work()
      .then(() => {})
      .catch((error: unknown) =>
        this.#options.log.error({ node, err: error }, "background task for a node failed"),
      )
      .finally(() => this.#work.delete(done));
    this.#work.add(done);
  }
}
