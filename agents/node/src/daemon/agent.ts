/**
 * The running agent: wires up the policy manager, controller link, reporter and local socket. It works without a
 * controller, starting from the last good policy and reconnecting indefinitely.
 */

import { hostname, networkInterfaces } from "node:os";
import { needsGroup } from "@bulkhead/core/fields";
import { errorText, refusalLine } from "@bulkhead/core/fleet";
import type { FleetObject } from "@bulkhead/core/names";
import { createLinkClient, type Environment, type LinkClient, type LinkClientOptions } from "@bulkhead/net";
import {
  type BundleEnvelope,
  type CommandResult,
  type CommandVerb,
  newNonce,
  stampedVerbs,
  statusEpoch,
  statusProblem,
  type UsageReport,
} from "@bulkhead/protocol";
import {
  type Clock,
  createHealth,
  type DatabaseModule,
  type Health,
  type LocalServer,
  type Logger,
  type MetricsAddress,
  Observations,
  startLocalServer,
  startTaskLoop,
  type TaskLoop,
  type Warning,
} from "@bulkhead/runtime";
import type { Identity } from "../base/identity.ts";
import type { AgentFacts } from "../base/local-protocol.ts";
import type { NodePaths } from "../base/paths.ts";
import { orNull } from "../base/system-files.ts";
import { keepControllerBackup } from "../controller-backups.ts";
import { inspectMachine } from "../inspect/inspect-machine.ts";
import { surveyMachine } from "../inspect/survey.ts";
import { detectKeepalived } from "../keepalived/detect.ts";
import { KeepalivedSwitch } from "../keepalived/keepalived-switch.ts";
import { switchRecordFile } from "../keepalived/switch-record.ts";
import { applyAnnouncement } from "../link/controller-addresses.ts";
import { identifyController } from "../link/identify-controller.ts";
import { LinkSession } from "../link/link-session.ts";
import { withUnsealed } from "../link/sealed-arguments.ts";
import { readNodeLogs } from "../logs/node-logs.ts";
import { ipvsAddresses } from "../machine/network.ts";
import { localAddresses, type SystemReader } from "../machine/system.ts";
import type { Systemctl } from "../machine/systemctl.ts";
import type { ClusterInspector } from "../modules/cluster-inspector.ts";
import { type LoadDatabases, lazyDatabases } from "../modules/databases.ts";
import { type ForeignCluster, watchForeignCluster } from "../modules/foreign-cluster.ts";
import type { LoadModule, ModuleName, ReadPolicy } from "../modules/service-modules.ts";
import { runOutsideChecks } from "../outside-checks.ts";
import type { PatchHandler } from "../patch/patch-handler.ts";
import { type BundleOutcome, PolicyManager } from "../policy/policy-manager.ts";
import { createPolicyStore } from "../policy/policy-store.ts";
import { handlePools } from "../pools/pool-handler.ts";
import { applyApplication } from "../systemd/application-policy.ts";
import { watchFrontUnits } from "../systemd/front-units-watch.ts";
import { restartUnit } from "../systemd/restart-unit.ts";
import type { UpdateHandler } from "../update/update-handler.ts";
import { watchFirewall } from "./firewall-watch.ts";
import { policyObjects } from "./local-names.ts";
import { answerLocal } from "./local-requests.ts";
import { Reporter } from "./reporter.ts";

interface AgentPeriods {
  /** Interval between attempts to apply the last good policy. */
  resumeMs: number;
  /** Reading the inventory may spawn processes, but drift must be detected within seconds. */
  inventoryMs: number;
}

const defaultPeriods: AgentPeriods = { resumeMs: 2_000, inventoryMs: 5_000 };

/** These change nothing in the status. */
const unreportedVerbs: readonly CommandVerb[] = [
  "outside.check",
  "node.controllerBackup",
  "node.database",
  "node.usage",
  "node.pools",
  "mscs.holdDemotion",
  "mscs.awaitWrites",
];

const cannotPatch: CommandResult = {
  code: "refused",
  message: "Its agent does not run under systemd. Install it with the install command.",
};

export interface AgentOptions {
  identity: Identity;
  /** `http(s)://host[:port]`, tried in order. */
  controllers: string[];
  /** Persists new controller addresses across restarts. Throws on failure. */
  saveControllers(controllers: string[]): void;
  /** Provides the HTTP proxy settings, if any. */
  environment: Environment;
  paths: NodePaths;
  system: SystemReader;
  clock: Clock;
  log: Logger;
  loadModule: LoadModule;
  readPolicy: ReadPolicy;
  /** Omitted in tests that need no database. */
  loadDatabases?: LoadDatabases;
  /** Inspects a cluster that Bulkhead does not manage. Omit to disable inspection. */
  foreign?: ClusterInspector;
  /** Listen address for the service module's metrics; null disables them. */
  metrics?: MetricsAddress | null;
  /** Whether the service module may install system packages. Defaults to false. */
  mayInstall?: boolean;
  /** Omitted if systemd does not manage this agent, in which case it installs no units. */
  systemctl?: Systemctl;
  /** Omitted if this agent cannot update itself. */
  handleUpdate?: UpdateHandler;
  /** Omitted if this agent must not update or reboot its machine. */
  handlePatch?: PatchHandler;
  /** Omitted in tests that need no machine. */
  readUsage?(skipsUpdates: boolean): UsageReport;
  /** Test override for the link client. */
  connect?: (options: LinkClientOptions) => LinkClient;
  /** Test override for the default intervals. */
  periods?: AgentPeriods;
  /** Called when the node is released from its service. The process must restart to unload the service module. */
  onReleased(): void;
}

export class Agent {
  readonly #options: AgentOptions;
  /** Distinguishes this agent process from earlier and later ones. */
  readonly #instance = newNonce();
  readonly #health: Health;
  readonly #databases: DatabaseModule | undefined;
  readonly #policies: PolicyManager;
  readonly #observations: Observations;
  readonly #reporter: Reporter;
  readonly #link: LinkSession;
  readonly #foreign: ForeignCluster | null;
  readonly #keepalived: KeepalivedSwitch;
  readonly #resumeLoop: TaskLoop;
  readonly #firewall: TaskLoop;
  readonly #frontUnits: TaskLoop | undefined;
  #controllers: readonly string[];
  #local: LocalServer | null = null;
  #linkProblem: string | null = "no controller has responded yet";

  constructor(options: AgentOptions) {
    const { identity, paths, system, systemctl, clock, log, periods = defaultPeriods } = options;
    this.#options = options;
    this.#controllers = options.controllers;
    this.#health = createHealth({
      nowMs: clock.nowMs,
      onChange: (warning) => {
        if (warning !== null) this.#reportWarning(warning);
      },
    });
    this.#databases =
      options.loadDatabases &&
      lazyDatabases(options.loadDatabases, {
        node: identity.node,
        clock,
        log,
        stateDir: paths.moduleState("databases"),
        root: paths.root,
      });
    this.#policies = new PolicyManager({
      identity,
      stateFile: createPolicyStore(paths.policy),
      system,
      loadModule: options.loadModule,
      readPolicy: options.readPolicy,
      moduleContext: (service) => this.#moduleContext(service),
      databases: this.#databases,
      applyApplication:
        systemctl && ((applied, isJoining) => applyApplication(applied, { paths, systemctl, isJoining })),
      clock,
      health: this.#health,
      log,
    });
    this.#resumeLoop = startTaskLoop({
      name: "resume",
      clock,
      log,
      periodMs: periods.resumeMs,
      run: () => this.#policies.resume(),
    });
    this.#foreign =
      options.foreign === undefined
        ? null
        : watchForeignCluster({
            service: () => this.#policies.service,
            hasService: () => this.#policies.hasService,
            inspector: options.foreign,
          });
    this.#firewall = watchFirewall({
      clock,
      log,
      health: this.#health,
      service: () => this.#policies.service,
      needsIgmp: () => this.#needsIgmp(),
      replicationPorts: () => this.#policies.replicationPorts,
    });
    const isFrontHost = (): boolean => this.#policies.service === "wlbs";
    this.#frontUnits =
      systemctl && watchFrontUnits({ paths, systemctl, clock, log, health: this.#health, isFrontHost });
    this.#keepalived = this.#openSwitch();
    this.#link = this.#openLink();
    this.#observations = new Observations({
      boot: this.#instance,
      clock,
      log,
      generation: () => this.#policies.generationInEffect,
      read: () => this.#policies.observe("state"),
      epoch: () => statusEpoch(this.#policies.status()),
      onObserved: () => this.#reporter.stampChanged(),
    });
    this.#reporter = new Reporter({
      clock,
      log,
      send: (frame) => this.#link.send(frame),
      inventoryPeriodMs: periods.inventoryMs,
      addresses: () => JSON.stringify(networkInterfaces()),
      readInventory: async () => {
        const keepalived = await this.#keepalived.facts();
        const inventory = {
          ...(await system.inventory({ isRoutine: true, isFrontHost: isFrontHost() })),
          ...(keepalived && { keepalived }),
        };
        return (await this.#foreign?.complete(inventory)) ?? inventory;
      },
      status: () => this.#policies.status(),
      stamp: () => this.#observations.latest,
    });
    for (const warning of this.#health.warnings()) this.#reportWarning(warning);
  }

  /** Opens the local socket. Rejects when that is not possible (not root, read-only file system). */
  async listen(): Promise<void> {
    const { paths, log } = this.#options;
    this.#local = await startLocalServer({
      path: paths.socket,
      log,
      answer: (request) => answerLocal(this, request),
    });
  }

  facts(): AgentFacts {
    return {
      node: this.#options.identity.node,
      controllers: [...this.#controllers],
      linked: this.#link.isReady,
      linkProblem: this.#link.isReady ? null : this.#linkProblem,
      service: this.#policies.service,
      cluster: this.#policies.cluster,
      needsIgmp: this.#needsIgmp(),
      replicationPorts: this.#policies.replicationPorts,
      appliedGeneration: this.#policies.appliedGeneration,
      problem: statusProblem(this.#policies.status(), this.#policies.service),
      warnings: this.#health.warnings(),
    };
  }

  names(): FleetObject[] {
    return policyObjects(this.#policies.frontPolicy, this.#policies.pairPolicy);
  }

  #needsIgmp(): boolean {
    const policy = this.#policies.frontPolicy;
    return policy === null || needsGroup(policy);
  }

  /** Handles any verb and never rejects. */
  async command(verb: CommandVerb, given: Record<string, string>): Promise<CommandResult> {
    try {
      const args = withUnsealed(given, this.#options.identity);
      if (verb === "node.bundle")
        return { code: "ok", message: "", data: this.#policies.applied?.envelope ?? null };
      if (verb === "node.inspect") return await inspectMachine(args.query ?? "");
      if (verb === "node.survey")
        return await surveyMachine(
          this.#options.paths.root,
          args,
          this.#policies.frontPolicy?.vips.map(({ address }) => address) ?? [],
        );
      if (verb === "node.controllerBackup")
        return await keepControllerBackup(this.#options.paths.controllerBackups, args.request ?? "");
      if (verb === "node.pools") return await handlePools(args.request ?? "");
      if (verb === "node.logs")
        return await readNodeLogs(args.query ?? "", this.#policies.policy, this.#databases);
      if (verb === "node.database") return await this.#policies.askDatabases(args);
      if (verb === "node.restartUnit")
        return await restartUnit(args.unit ?? "", this.#policies.frontPolicy, this.#options.systemctl);
      if (verb === "node.observe") {
        if (args.depth === "health") await this.#policies.observe(args.now ? "health-now" : "health");
        return { code: "ok", message: "" };
      }
      if (verb === "node.usage")
        return { code: "ok", message: "", data: this.#options.readUsage?.(args.updates === "skip") ?? null };
      if (verb === "outside.check") return await this.#checkFromOutside(args.checks ?? "");
      if (verb === "node.update") return await this.#update(args.order ?? "");
      if (verb.startsWith("patch.")) return await this.#patch(verb, args);
      if (verb === "keepalived.inspect") return await this.#keepalived.inspect(args);
      if (verb === "keepalived.switch") return await this.#keepalived.step(args);
      const whyNot = verb === "wlbs.start" ? await this.#keepalived.whyNotStart() : null;
      if (whyNot !== null) return { code: "refused", message: whyNot };
      const foreignResult = await this.#foreign?.answer(verb, { ...args, node: this.#options.identity.node });
      if (foreignResult) return foreignResult;
      // The agent core owns the policy, so it handles the reload itself.
      return await (verb === "wlbs.reload" ? this.#policies.reload() : this.#policies.command(verb, args));
    } catch (error) {
      this.#options.log.error({ verb, problem: errorText(error) }, "command failed");
      return { code: "failed", message: errorText(error) };
    } finally {
      if (!unreportedVerbs.includes(verb)) this.#reporter.statusChanged();
    }
  }

  async #patch(verb: CommandVerb, args: Record<string, string>): Promise<CommandResult> {
    const result = (await this.#options.handlePatch?.(verb, args)) ?? cannotPatch;
    // A release waits for the new version to appear in the inventory, which also has the application's settings.
    const { state } = (result.data ?? {}) as { state?: string };
    if (state === "done" || state === "failed") this.#reporter.inventoryChanged();
    return result;
  }

  #checkFromOutside(checks: string): Promise<CommandResult> {
    const { paths, clock } = this.#options;
    const monotonicMs = (): number => clock.monotonicMs();
    return runOutsideChecks(checks, {
      wall: this.#policies.wall,
      ownVips: this.#policies.frontPolicy?.vips.map(({ address }) => address) ?? [],
      passwordDirectory: paths.passwords,
      monotonicMs,
    });
  }

  async #update(order: string): Promise<CommandResult> {
    const { handleUpdate, log } = this.#options;
    const target = { instance: this.#instance, controller: this.#link.controller };
    const result = await handleUpdate?.(order, target);
    log.info({ code: result?.code, said: result?.message }, "received update command");
    return result ?? { code: "failed", message: "This agent cannot update itself." };
  }

  /** Offers a bundle. `from` is its source, recorded in the log and in the controller's audit log. */
  async offer(envelope: BundleEnvelope, from: "link" | "file"): Promise<BundleOutcome> {
    const outcome = await this.#policies.offer(envelope);
    const { generation, accepted, refusal } = outcome;
    this.#link.send({
      type: "bundleResult",
      generation,
      accepted,
      refusal,
      stamp: this.#observations.next(),
    });
    if (refusal !== null) {
      const line = refusalLine(refusal);
      this.#options.log.warn({ generation, from, rule: refusal.rule }, line);
      this.#reporter.event("bundle.refused", `from ${from}: ${line}`, refusal.objects);
    } else this.#options.log.info({ generation, from, service: this.#policies.service }, "bundle applied");
    this.#frontUnits?.nudge();
    // The deployment reads from the inventory whether the application must restart.
    if (this.#policies.frontPolicy?.application) this.#reporter.inventoryChanged();
    if (this.#policies.mustRestart) this.#options.onReleased();
    return outcome;
  }

  /** Stops the agent and leaves the data plane running. */
  async stop(): Promise<void> {
    this.#observations.stop();
    await this.#keepalived.stop();
    await Promise.all([
      this.#policies.stop(),
      this.#resumeLoop.stop(),
      this.#reporter.stop(),
      this.#firewall.stop(),
      this.#frontUnits?.stop(),
    ]);
    await this.#link.close();
    await this.#local?.close();
  }

  /** Warnings raised before the reporter exists are reported at the end of the constructor. */
  #reportWarning({ name, text }: Pick<Warning, "name" | "text">): void {
    if (this.#reporter === undefined) return;
    this.#options.log.warn({ warning: name }, text);
    this.#reporter.event("agent.warning", text, [{ kind: "node", name: this.#options.identity.node }]);
  }

  #openSwitch(): KeepalivedSwitch {
    const { identity, paths, clock, log, systemctl } = this.#options;
    return new KeepalivedSwitch({
      node: identity.node,
      clock,
      log,
      file: switchRecordFile(paths.keepalivedSwitch),
      systemctl: systemctl ?? (() => Promise.reject(new Error("The agent does not run under systemd."))),
      detect: () => detectKeepalived(paths.root),
      addresses: localAddresses,
      ipvsAddresses,
      policy: () => this.#policies.frontPolicy,
      host: (verb, args = {}) => this.#policies.command(verb as CommandVerb, args),
      hostStatus: () => {
        const status = this.#policies.status();
        return status.service === "wlbs" ? status.wlbs : null;
      },
      onEnd: (undoneBecause) => {
        this.#reporter.inventoryChanged();
        if (undoneBecause === null) return;
        const text = `The switch between keepalived and the cluster was undone here, because ${undoneBecause}.`;
        this.#reportWarning({ name: "keepalived-switch", text });
      },
    });
  }

  #openLink(): LinkSession {
    const { identity, clock, log, connect, environment, system } = this.#options;
    // The agent works without a machine ID, but the controller then cannot use it to detect a clone.
    const machineId = orNull(() => system.machineId()) ?? "none";
    return new LinkSession({
      identity,
      controllers: this.#controllers,
      environment,
      speaker: { instance: this.#instance, machineId, hostname: hostname() },
      clock,
      log,
      connect: connect ?? createLinkClient,
      applied: () => ({
        appliedGeneration: this.#policies.appliedGeneration,
        ...(this.#policies.applied ? { appliedDigest: this.#policies.applied.digest } : {}),
      }),
      onReady: () => {
        log.info({}, "connected to the controller");
        this.#health.clear("farewell");
        this.#reporter.linkReady();
      },
      onDown: (reason) => {
        if (this.#linkProblem !== reason) log.warn({ reason }, "not connected to the controller");
        this.#linkProblem = reason;
      },
      onBundle: (envelope) => void this.offer(envelope, "link"),
      onCommand: ({ id, verb, args }) =>
        void this.command(verb, args).then((result) => {
          const stamped = stampedVerbs.includes(verb) && { stamp: this.#observations.next() };
          this.#link.send({ type: "commandResult", id, result: { ...result, ...stamped } });
        }),
      onAddresses: (announced) => void this.#updateAddresses(announced),
      onFarewell: (refusal) => this.#health.raise("farewell", refusalLine(refusal)),
    });
  }

  async #updateAddresses(announced: string[]): Promise<void> {
    const { identity, environment, saveControllers, log } = this.#options;
    const announcement = { announced, present: this.#controllers, via: this.#link.controller };
    const answer = await applyAnnouncement(announcement, {
      keep: (controllers) => {
        saveControllers(controllers);
        log.info({ controllers }, "received new controller addresses");
        this.#controllers = controllers;
        this.#link.aim(controllers);
      },
      isOurs: async (controller) =>
        (await identifyController(controller, identity, environment)).kind === "ours",
    });
    this.#link.send(answer);
  }

  #moduleContext(service: ModuleName) {
    const { identity, clock, log, paths, metrics } = this.#options;
    return {
      node: identity.node,
      clock,
      log,
      stateDir: paths.moduleState(service),
      ...(metrics ? { metrics } : {}),
      mayInstall: this.#options.mayInstall ?? false,
      onStatus: () => this.#reporter.statusChanged(),
    };
  }
}
