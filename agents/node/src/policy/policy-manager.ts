/**
 * The only path by which a policy reaches this node: verify, check, record the attempt, apply, record the success.
 * Bundles from the link and from files share this path and are processed one at a time.
 */

import type { Depth } from "@bulkhead/core/evidence";
import {
  backupPort,
  errorText,
  type OfferedPolicy,
  pairsWithTerms,
  type Refusal,
  refuseBundle,
  termPort,
  type Wall,
} from "@bulkhead/core/fleet";
import type { MscsPolicy } from "@bulkhead/core/mscs";
import type { NodePolicy } from "@bulkhead/core/plan";
import { isSecretId, namedRedactions, type Redactions, redact, secretsUsedBy } from "@bulkhead/core/secrets";
import type { WlbsPolicy } from "@bulkhead/core/wlbs";
import {
  type BundleEnvelope,
  type BundleSecrets,
  type CommandResult,
  type CommandVerb,
  openSecrets,
  type Parsed,
  parsed,
  type StatusReport,
  verifyOfferedBundle,
} from "@bulkhead/protocol";
import {
  type AppliedPolicy,
  type Clock,
  createSerialQueue,
  type DatabaseModule,
  type Health,
  type Logger,
  type ModuleContext,
  type ServiceModule,
  type StateFile,
} from "@bulkhead/runtime";
import type { Identity } from "../base/identity.ts";
import type { SystemReader } from "../machine/system.ts";
import { noPolicy } from "../modules/databases.ts";
import type { LoadModule, ModuleName, ReadPolicy } from "../modules/service-modules.ts";
import {
  latchOf,
  loadNodeState,
  type NodeState,
  type OfferedBundle,
  type PolicyRecord,
  saveNodeState,
  wallOf,
} from "./policy-store.ts";
import { applyRefusal, signatureRefusal, unreadableRefusal } from "./refusals.ts";

export interface BundleOutcome {
  /** The generation that the bundle claims; 0 if the bundle is unreadable. */
  generation: number;
  accepted: boolean;
  refusal: Refusal | null;
}

export interface PolicyManagerOptions {
  identity: Identity;
  stateFile: StateFile<PolicyRecord>;
  system: SystemReader;
  loadModule: LoadModule;
  readPolicy: ReadPolicy;
  moduleContext(service: ModuleName): ModuleContext;
  databases: DatabaseModule | undefined;
  /** Omitted if systemd does not manage this agent. */
  applyApplication?: ((applied: AppliedPolicy, isJoining: boolean) => Promise<void>) | undefined;
  clock: Clock;
  health: Health;
  log: Logger;
}

/** An attempt can install packages, so it is not repeated with every call of `resume`. */
const databasesRetryMs = 60_000;

export class PolicyManager {
  readonly #options: PolicyManagerOptions;
  readonly #queue = createSerialQueue();
  #state: NodeState;
  #module: ServiceModule | null = null;
  /** False until this process has applied the last good policy. */
  #isApplied = false;
  #isStopped = false;
  /** Null unless the last good policy was applied without its databases and backups. */
  #databasesDueMs: number | null = null;
  /** The node was released from its service, but this process still has that service module loaded. */
  #wasReleased = false;
  /** Named secrets from every bundle since startup, because Pacemaker may still hold an earlier value. */
  #redactions: Redactions = new Map();

  constructor(options: PolicyManagerOptions) {
    this.#options = options;
    this.#state = loadNodeState(options.stateFile, options.identity.controllerKey);
    if (this.#state.problem !== null) options.health.raise("policy-ledger", this.#state.problem);
  }

  get appliedGeneration(): number {
    return this.#state.applied?.payload.generation ?? 0;
  }

  /** 0 until this process has applied the last good policy. */
  get generationInEffect(): number {
    return this.#isApplied ? this.appliedGeneration : 0;
  }

  /** The most recently applied bundle; null before the first. */
  get applied(): { envelope: BundleEnvelope; digest: string } | null {
    return this.#state.applied;
  }

  /** The service that the node is latched to, even by a failed attempt. */
  get service(): OfferedPolicy["service"] {
    return latchOf(this.#state)?.service ?? "none";
  }

  /** True once a policy that assigns a service has been applied. */
  get hasService(): boolean {
    const { applied } = this.#state;
    return applied !== null && applied.payload.policy.service !== "none";
  }

  get cluster(): string | null {
    return latchOf(this.#state)?.cluster ?? null;
  }

  get wall(): Wall | null {
    return wallOf(this.#state);
  }

  get policy(): NodePolicy | null {
    // It passed the tier's parser before it was applied.
    return (this.#state.applied?.payload.policy ?? null) as NodePolicy | null;
  }

  /** The applied policy of a front host; otherwise null. */
  get frontPolicy(): WlbsPolicy | null {
    const policy = this.#state.applied?.payload.policy;
    // It passed the tier's parser before it was applied.
    return policy?.service === "wlbs" ? (policy.wlbs as WlbsPolicy) : null;
  }

  /** The applied policy of a pair's node; otherwise null. */
  get pairPolicy(): MscsPolicy | null {
    const policy = this.#state.applied?.payload.policy;
    return policy?.service === "mscs" ? (policy.mscs as MscsPolicy) : null;
  }

  /** The TCP ports that replicated PostgreSQL and its backups need on this machine. */
  get replicationPorts(): number[] {
    const { policy } = this;
    const backups = policy?.repositories?.length ? [backupPort] : [];
    if (policy?.service === "witness")
      return pairsWithTerms(policy.witness).length > 0 ? [termPort, ...backups] : backups;
    return (this.pairPolicy?.groups ?? [])
      .flatMap(({ resources }) => resources)
      .flatMap((resource) => (resource.type === "replicatedPostgresql" ? [resource.port] : []))
      .concat(backups);
  }

  get mustRestart(): boolean {
    return this.#wasReleased;
  }

  status(): StatusReport {
    return this.#module?.status() ?? { service: "none" };
  }

  async observe(depth: Depth): Promise<void> {
    await this.#module?.observe(depth);
  }

  async command(verb: CommandVerb, args: Record<string, string>): Promise<CommandResult> {
    if (this.#module === null)
      return {
        code: "not-found",
        message: "This node has no service yet. Apply a fleet file that includes it.",
      };
    return redact(await this.#module.command(verb, args), this.#redactions);
  }

  /** Handles `node.database`. A plan is checked on machines that have no policy yet, too. */
  async askDatabases(args: Record<string, string>): Promise<CommandResult> {
    const { databases } = this.#options;
    if (databases === undefined) return { code: "failed", message: "This agent cannot manage databases." };
    const { applied } = this.#state;
    return redact(
      await databases.answer(applied ? await this.#open(applied) : noPolicy, args),
      this.#redactions,
    );
  }

  /** Applies the last good policy unless that has already happened. Call repeatedly until it succeeds. */
  resume(): Promise<void> {
    return this.#queue.run(async () => {
      const { applied } = this.#state;
      if (applied === null || this.#isStopped) return;
      const isDue =
        this.#databasesDueMs !== null && this.#options.clock.monotonicMs() >= this.#databasesDueMs;
      if (this.#isApplied && !isDue) return;
      try {
        const opened = await this.#open(applied);
        await this.#resumeDatabases(opened);
        if (!this.#isApplied) {
          // A failure must not keep a host from rejoining its cluster after a reboot.
          await this.#applyApplication(opened).catch((error: unknown) =>
            this.#options.health.raise("application", errorText(error)),
          );
          await this.#applyService(applied, opened);
        }
        this.#isApplied = true;
        this.#options.health.clear("apply");
      } catch (error) {
        this.#options.health.raise("apply", `Cannot apply the last good policy: ${errorText(error)}`);
      }
    });
  }

  /**
   * Rereads the last good policy from disk, verifies it and reapplies it, as after a restart (`wlbs reload`). A
   * policy that is corrupt, unsigned or older than the current one changes nothing.
   */
  reload(): Promise<CommandResult> {
    return this.#queue.run(async () => {
      if (this.#module === null || this.#module.service !== "wlbs")
        return {
          code: "bad-params",
          message: "This node is not a WLBS host, so there is nothing to reload.",
        };
      const { stateFile, identity } = this.#options;
      const state = loadNodeState(stateFile, identity.controllerKey);
      const { applied, problem } = state;
      if (applied === null || problem !== null || applied.payload.generation < this.appliedGeneration)
        return { code: "failed", message: reloadProblem(stateFile.path, state) };
      await this.#apply(applied);
      this.#state = state;
      this.#isApplied = true;
      const { generation } = applied.payload;
      return { code: "ok", message: `Verified and reapplied bundle ${generation}.` };
    });
  }

  /** Processes a bundle from the link or from a file. Never rejects. */
  offer(envelope: BundleEnvelope): Promise<BundleOutcome> {
    return this.#queue.run(async () => {
      const bundle = verifyOfferedBundle(envelope, this.#options.identity.controllerKey);
      if (!bundle.ok) return refused(0, signatureRefusal(this.#options.identity.node, bundle.problem));
      const { generation } = bundle.value.payload;
      const refusal = await this.#check(bundle.value);
      if (refusal !== null) return refused(generation, refusal);
      if (bundle.value.digest === this.#state.applied?.digest && this.#isApplied)
        return { generation, accepted: true, refusal: null };
      return this.#attempt({ ...bundle.value, envelope });
    });
  }

  /**
   * Prepares for process exit and leaves the data plane running. Stops the service module at once, bypassing the
   * queue: starting Pacemaker can take minutes, and stopping the module aborts that wait.
   */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#module?.stop({ keepDataPlane: true });
    await this.#queue.idle();
  }

  async #check(bundle: OfferedBundle): Promise<Refusal | null> {
    try {
      const { machineId, servicesSeen } = await this.#options.system.inventory();
      const refusal = refuseBundle({
        offered: bundle.payload,
        offeredDigest: bundle.digest,
        self: { node: this.#options.identity.node, machineId },
        latched: latchOf(this.#state),
        lastGeneration: this.appliedGeneration,
        lastDigest: this.#state.applied?.digest ?? null,
        servicesSeen,
        knownWall: wallOf(this.#state),
      });
      const { policy } = bundle.payload;
      if (refusal !== null || policy.service === "none") return refusal;
      const read = await this.#options.readPolicy(policy);
      return read.ok ? null : unreadableRefusal(bundle.payload, read.problem);
    } catch (error) {
      return applyRefusal(bundle.payload, errorText(error));
    }
  }

  async #attempt(bundle: OfferedBundle & { envelope: BundleEnvelope }): Promise<BundleOutcome> {
    const { generation } = bundle.payload;
    try {
      // A release is not recorded as an attempt: the old service must stay on record until it is fully removed.
      if (bundle.payload.policy.service !== "none") this.#record({ ...this.#state, attempt: bundle });
      await this.#apply(bundle);
      this.#record({ applied: bundle, attempt: null, problem: null });
    } catch (error) {
      this.#isApplied = false;
      return refused(generation, applyRefusal(bundle.payload, errorText(error)));
    }
    this.#isApplied = true;
    this.#options.health.clear("apply");
    this.#options.health.clear("policy-ledger");
    return { generation, accepted: true, refusal: null };
  }

  #record(state: NodeState): void {
    const { stateFile } = this.#options;
    try {
      saveNodeState(stateFile, state);
    } catch (error) {
      throw new Error(
        `Cannot save the bundle to ${stateFile.path}: ${errorText(error)}. Free up disk space or make the location writable.`,
      );
    }
    this.#state = state;
  }

  async #apply(bundle: OfferedBundle): Promise<void> {
    const opened = await this.#open(bundle);
    await this.#applyDatabases(opened);
    await this.#applyApplication(opened);
    await this.#applyService(bundle, opened);
  }

  /** It comes before the service, because a worker must find its environment. */
  async #applyApplication(opened: AppliedPolicy): Promise<void> {
    try {
      await this.#options.applyApplication?.(opened, !this.hasService);
    } catch (error) {
      throw new Error(`Cannot set up the application's units: ${errorText(error)}`);
    }
    this.#options.health.clear("application");
  }

  /** Parses the bundle's policy and opens its secrets. */
  async #open(bundle: OfferedBundle): Promise<AppliedPolicy> {
    const { policy } = bundle.payload;
    const read = policy.service === "none" ? parsed(policy) : await this.#options.readPolicy(policy);
    if (!read.ok) throw new Error(read.problem);
    const secrets = this.#secretsOf(bundle);
    if (!secrets.ok) throw new Error(secrets.problem);
    const { named = {} } = secrets.value;
    const missing = secretsUsedBy(read.value).find((id) => isSecretId(id) && !Object.hasOwn(named, id));
    if (missing !== undefined)
      throw new Error(`The bundle is missing secret ${missing}. Apply the fleet file again.`);
    this.#redactions = new Map([...this.#redactions, ...namedRedactions(named)]);
    return { policy: read.value, secrets: secrets.value };
  }

  /** It comes before the service, because a server that Pacemaker starts must find its declared files. */
  async #applyDatabases(opened: AppliedPolicy): Promise<void> {
    try {
      await this.#options.databases?.apply(opened);
    } catch (error) {
      throw new Error(redact(errorText(error), this.#redactions));
    }
    this.#databasesDueMs = null;
    this.#options.health.clear("databases");
  }

  /** A failure must not keep a node from rejoining its pair after a reboot. */
  async #resumeDatabases(opened: AppliedPolicy): Promise<void> {
    const { clock, health } = this.#options;
    if (this.#databasesDueMs !== null && clock.monotonicMs() < this.#databasesDueMs) return;
    await this.#applyDatabases(opened).catch((error: unknown) => {
      this.#databasesDueMs = clock.monotonicMs() + databasesRetryMs;
      health.raise("databases", `Cannot apply the database's settings or backups: ${errorText(error)}`);
    });
  }

  async #applyService(bundle: OfferedBundle, { policy, secrets }: AppliedPolicy): Promise<void> {
    if (policy.service === "none") return this.#release();
    this.#module ??= await this.#create(policy.service);
    try {
      await this.#module.apply(policy, secrets, {
        isNew: bundle.digest !== this.#state.applied?.digest,
      });
    } catch (error) {
      throw new Error(redact(errorText(error), this.#redactions));
    }
  }

  /** Works after a restart too: loads the service module if necessary, so that it can clean up. */
  async #release(): Promise<void> {
    const latch = latchOf(this.#state);
    if (latch === null) return;
    this.#module ??= await this.#create(latch.service);
    try {
      await this.#module.stop({ keepDataPlane: false });
    } finally {
      // Never reuse a module after stop(), whatever the outcome. The next attempt creates a new one.
      this.#module = null;
    }
    this.#wasReleased = true;
  }

  async #create(service: ModuleName): Promise<ServiceModule> {
    const create = await this.#options.loadModule(service);
    return create(this.#options.moduleContext(service));
  }

  #secretsOf({ payload }: OfferedBundle): Parsed<BundleSecrets> {
    if (payload.sealedSecrets === null) return parsed({});
    const { node, generation } = payload;
    return openSecrets(payload.sealedSecrets, this.#options.identity.sealingKey, { node, generation });
  }
}

function reloadProblem(path: string, { problem }: NodeState): string {
  const why = problem ?? `${path} contains no policy, or one older than the current policy.`;
  return `${why} The current policy stays in effect. Apply the fleet file again to replace the file.`;
}

function refused(generation: number, refusal: Refusal): BundleOutcome {
  return { generation, accepted: false, refusal };
}
