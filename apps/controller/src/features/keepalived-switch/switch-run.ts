/**
 * Runs one switch. The new side starts while the old one still serves, so clients move with a single announcement. Nothing is
 * stored: if the controller stops, each agent undoes its part (`agents/node/src/keepalived`).
 */
import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { SwitchResult } from "@bulkhead/api";
import { errorText, formatList, render, withPeriod } from "@bulkhead/core/fleet";
import { slowestDetectionMs } from "@bulkhead/core/probes";
import { type HostEvidence, judgeRule, renderNode, ruleIdentity } from "@bulkhead/core/services";
import { type KeepalivedRole, type SwitchPlan, type WlbsPolicy } from "@bulkhead/core/wlbs";
import { type SwitchStep, switchLeaseMs } from "@bulkhead/protocol";
import { hostReports } from "../../base/reports/host-reports.ts";
import { keepalivedNodes } from "../../base/reports/keepalived-nodes.ts";
import type { SwitchServices } from "./inspect.ts";
import { returnClients } from "./return-clients.ts";

type Step = SwitchStep extends infer Each ? (Each extends SwitchStep ? Omit<Each, "id"> : never) : never;

/** The longest step waits 30 s for keepalived to become master. */
const stepLimitMs = 60_000;
const checkEveryMs = 500;
/** How long a fault may last. A host remembers for 10 s that keepalived answered. */
const patienceMs = 15_000;
/** Long enough for a forgotten backup to become master, and for the default host to notice it. */
const conflictLagMs = 6_000;
const notifyScriptMs = 2_000;

export class SwitchRun {
  readonly #services: SwitchServices & { stop: AbortSignal };
  readonly #policy: WlbsPolicy;
  readonly #plan: SwitchPlan;
  readonly #id = randomUUID();
  readonly #roles: ReadonlyMap<string, KeepalivedRole>;
  /** The latest conflict that each host has reported, or an empty string. */
  readonly #conflicts = new Map<string, string>();
  #failure: Error | null = null;
  #haveClientsMoved = false;

  constructor(services: SwitchServices & { stop: AbortSignal }, policy: WlbsPolicy, plan: SwitchPlan) {
    this.#services = services;
    this.#policy = policy;
    this.#plan = plan;
    this.#roles = new Map(keepalivedNodes(policy, services).map(({ node, role }) => [node, role]));
  }

  /** Never rejects. */
  async run(): Promise<SwitchResult> {
    const { cluster, to, nodes } = this.#plan;
    const vips = this.#policy.vips.map(({ address }) => address);
    let checks: NodeJS.Timeout | undefined;
    try {
      await this.#send(nodes, { kind: "begin", to, vips });
      checks = setInterval(() => this.#check(), checkEveryMs);
      await (to === "cluster" ? this.#toCluster() : this.#toKeepalived());
      await this.#send(nodes, { kind: "commit" });
      const owner = to === "cluster" ? cluster : "keepalived";
      return {
        state: "switched",
        message: `${owner} now has ${formatList(vips)}.`,
        warnings: [...this.#warnings(), ...(await returnClients(this.#services, this.#policy, this.#plan))],
      };
    } catch (error) {
      return await this.#undo(errorText(error));
    } finally {
      clearInterval(checks);
    }
  }

  async #toCluster(): Promise<void> {
    const [first = "", ...rest] = this.#plan.nodes;
    const isServed = this.#plan.isServedMeanwhile;
    if (this.#plan.isInPlace) {
      await this.#send(rest, { kind: "stop-backup" });
      // From here on, an undo must start the master's keepalived first.
      this.#haveClientsMoved = true;
    }
    await this.#send([first], { kind: "start-host", isQuiet: isServed });
    await this.#verify([first], isServed ? this.#notifyMs : 0);
    // A backup would take over as soon as the master stops.
    await this.#send(rest, { kind: "stop-backup" });
    await this.#send(rest, { kind: "yield" });
    this.#haveClientsMoved = true;
    await this.#send([first], { kind: "announce" });
    await this.#send(rest, { kind: "start-host", isQuiet: false });
    // A client may have asked for the address just before keepalived stopped.
    await this.#send(this.#hosts, { kind: "announce" });
    await this.#verify(this.#hosts, Math.max(conflictLagMs, this.#notifyMs));
  }

  async #toKeepalived(): Promise<void> {
    const [first = "", ...rest] = this.#plan.nodes;
    await this.#send([first], { kind: "start-keepalived", isFirst: true });
    // Otherwise a host would announce the virtual IPs when the default host stops before it.
    await this.#send(rest, { kind: "quiet" });
    await this.#send(rest, { kind: "start-keepalived", isFirst: false });
  }

  async #undo(cause: string): Promise<SwitchResult> {
    const { cluster, to, nodes } = this.#plan;
    const [first = ""] = nodes;
    const master = this.#haveClientsMoved
      ? nodes.find((node) => this.#roles.get(node) === "master")
      : undefined;
    // The side that gets the clients back goes first, while the other one still serves them.
    const leader = to === "keepalived" ? first : master;
    const rest = nodes.filter((node) => node !== leader);
    const failures = leader === undefined ? [] : await this.#try([leader], { kind: "undo", isFirst: true });
    if (to === "cluster") await this.#try(rest, { kind: "quiet" });
    failures.push(...(await this.#try(rest, { kind: "undo", isFirst: false })));
    const why = withPeriod(cause);
    if (failures.length === 0) {
      const owner =
        to === "keepalived"
          ? `${cluster} keeps`
          : this.#roles.size > 0
            ? "keepalived keeps"
            : "No machine has";
      return {
        state: "undone",
        message: `The switch was undone. ${owner} the virtual IPs. Cause: ${why}`,
        warnings: [],
      };
    }
    const message = `The switch failed, and not every machine has confirmed that it is undone. An agent undoes its part when it restarts, or after ${switchLeaseMs / 1_000} s without the controller. Cause: ${why}`;
    return { state: "incomplete", message, warnings: failures };
  }

  get #hosts(): string[] {
    return this.#policy.hosts.map(({ node }) => node);
  }

  /** Sends a step to these nodes in parallel, and returns the failures. */
  async #try(nodes: readonly string[], step: Step): Promise<string[]> {
    const args = { step: JSON.stringify({ ...step, id: this.#id }) };
    const timeoutMs = step.kind === "check" || step.kind === "quiet" ? switchLeaseMs / 4 : stepLimitMs;
    const results = nodes.map(async (node) => {
      const { code, message } = await this.#services.hub.command({
        node,
        verb: "keepalived.switch",
        args,
        timeoutMs,
      });
      if (step.kind === "check" && code === "ok") this.#conflicts.set(node, message);
      return code === "ok" ? [] : [`${node}: ${message}`];
    });
    return (await Promise.all(results)).flat();
  }

  async #send(nodes: readonly string[], step: Step): Promise<void> {
    this.#throwIfFailed();
    const [failure] = await this.#try(nodes, step);
    if (failure !== undefined) throw new Error(failure);
  }

  /** Renews the agents' leases, and notices one that has dropped out. */
  #check(): void {
    void this.#try(this.#plan.nodes, { kind: "check" }).then(([failure]) => {
      if (failure !== undefined) this.#failure ??= new Error(failure);
    });
  }

  #throwIfFailed(): void {
    if (this.#services.stop.aborted) throw new Error("The controller is stopping.");
    if (this.#failure) throw this.#failure;
  }

  /** Resolves once these hosts have served every port rule for `steadyMs` without a break. */
  async #verify(hosts: readonly string[], steadyMs: number): Promise<void> {
    const { clock } = this.#services;
    const { periodMs, tolerance } = this.#policy.heartbeat;
    const giveUpAt = clock.monotonicMs() + patienceMs + 4 * periodMs * tolerance;
    let steadySince: number | null = null;
    for (;;) {
      this.#throwIfFailed();
      const now = clock.monotonicMs();
      const fault = this.#fault(hosts);
      steadySince = fault === null ? (steadySince ?? now) : null;
      if (steadySince !== null && now - steadySince >= steadyMs) return;
      if (fault !== null && now > giveUpAt) throw new Error(fault);
      await pause(50);
    }
  }

  /** A quiet host is judged as if it had the clients. */
  #evidence(): HostEvidence[] {
    const { live, clock } = this.#services;
    return hostReports(this.#policy, live, clock.nowMs()).map(({ host: { node, hostId }, last, fresh }) => ({
      node,
      hostId,
      status: last && { ...last, isQuiet: false },
      isFresh: fresh !== null,
      ageMs: 0,
    }));
  }

  /** Why these hosts do not serve all clients, or null if they do. */
  #fault(hosts: readonly string[]): string | null {
    const policy = this.#policy;
    const evidence = this.#evidence().filter(({ node }) => hosts.includes(node));
    const outside = evidence.find(
      ({ isFresh, status }) => !isFresh || status?.state !== "converged" || status.lastError,
    );
    if (outside) {
      const { node, isFresh, status } = outside;
      return `${node} did not join the cluster: ${(isFresh && (status?.lastError ?? status?.cause)) || "it is not reporting"}`;
    }
    if (new Set(evidence.map(({ status }) => status?.epoch)).size > 1)
      return "The hosts do not hear each other's heartbeats";
    for (const rule of policy.rules.filter(({ mode }) => mode !== "disabled")) {
      const { nodes, message } = judgeRule(policy, rule, evidence);
      const served = nodes.filter(({ health }) => health === "works" || health === "unchecked");
      if (served.reduce((sum, { share }) => sum + share, 0) < 0.999)
        return `${formatList(hosts)} would not serve ${ruleIdentity(policy, rule).id}: ${render(message).reason}`;
    }
    // keepalived is expected to answer until the clients have moved.
    return (this.#haveClientsMoved && hosts.map((node) => this.#conflicts.get(node)).find(Boolean)) || null;
  }

  /** A notify script of the stopping keepalived may stop a server, and no result says when it has ended. */
  get #notifyMs(): number {
    return notifyScriptMs + slowestDetectionMs(this.#policy.rules);
  }

  #warnings(): string[] {
    if (this.#plan.to === "keepalived") return [];
    const defects = this.#evidence().flatMap((host) =>
      this.#policy.rules.flatMap((rule) => {
        const [verdict] = judgeRule(this.#policy, rule, [host]).nodes.map(renderNode);
        return verdict?.health === "fails"
          ? [`${host.node} does not serve ${ruleIdentity(this.#policy, rule).id}: ${verdict.detail}.`]
          : [];
      }),
    );
    return defects.length > 0
      ? [...defects, "If a notify script of keepalived stopped the server, start it again."]
      : [];
  }
}
