/** Tells a cluster's hosts which of them have missed a release, and starts the release that catches those up. */
import type { ReleasesContext } from "@bulkhead/api";
import { backoffMs, errorText } from "@bulkhead/core/fleet";
import { hostsBehind } from "@bulkhead/core/patching";
import { releaseDefaults } from "@bulkhead/core/releases";
import type { WlbsPolicy } from "@bulkhead/core/wlbs";
import type { JobRow } from "@bulkhead/db";
import { controllerActor } from "../../base/audit-events.ts";
import type { Base } from "../../base/feature.ts";
import { wlbsClusters } from "../../base/plan-clusters.ts";
import { type HostReport, hostReports, isRunning } from "../../base/reports/host-reports.ts";
import { installedOn } from "../../base/reports/last-inventory.ts";
import type { ReleaseOptions } from "./service.ts";
import { hostSteps, migrationDataOf, undoSteps } from "./stored-release.ts";

type Options = ReleaseOptions & Pick<Base, "log"> & { releases: Pick<ReleasesContext, "plan" | "start"> };

/** A host that has just booted is still starting its services. */
const settleMs = 10_000;
/** A plan is refused while no host can be spared, or the script is missing. */
const replanMs = 30_000;
const retry = { firstMs: 300_000, maxMs: 6 * 3_600_000 };
const commandTimeoutMs = 5_000;

interface Attempts {
  /** The version, and the hosts with their boots. Any change is worth a new attempt. */
  occasion: string;
  count: number;
  dueAt: number;
}

export class CatchUp {
  readonly #options: Options;
  /** The hosts that releases have included or skipped, by cluster. */
  readonly #listed = new Map<string, Set<string>>();
  /** By cluster. */
  readonly #attempts = new Map<string, Attempts>();
  /** The commands and starts in progress. */
  readonly #work = new Map<string, Promise<void>>();

  constructor(options: Options) {
    this.#options = options;
  }

  async load(): Promise<void> {
    for (const row of await this.#options.db.jobs.latest("release", "done")) this.#noteHosts(row);
  }

  tick(): void {
    const { fleetCache, runner, live, clock, versions } = this.#options;
    const running = runner.running("release").map(({ row }) => row);
    if (versions.size === 0 && running.length === 0 && this.#listed.size === 0) return;
    for (const policy of wlbsClusters(fleetCache.applied?.plan)) {
      const own = running.filter(({ subject }) => subject === policy.cluster);
      const reports = hostReports(policy, live, clock.nowMs());
      const behind = this.#findBehind(policy, reports, own);
      for (const report of reports) this.#announce(report, behind);
      const returned = reports.filter((each) => behind.includes(each.host.hostId) && isRunning(each));
      if (own.length === 0) this.#startIfDue(policy, returned);
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.#work.values());
  }

  #noteHosts(row: JobRow): void {
    const listed = this.#listed.get(row.subject) ?? new Set();
    for (const { name } of hostSteps(row)) listed.add(name);
    this.#listed.set(row.subject, listed);
  }

  #findBehind({ cluster }: WlbsPolicy, reports: readonly HostReport[], jobs: readonly JobRow[]): number[] {
    const { fleetCache, live, versions } = this.#options;
    // A queued release has no target yet.
    const row = jobs.find((each) => migrationDataOf(each).target);
    const target = row && migrationDataOf(row).target;
    if (row) this.#noteHosts(row);
    const statuses = reports.flatMap(({ fresh }) => fresh ?? []);
    const members = new Set(
      statuses.flatMap((status) => status.members.flatMap((each) => (each.isMember ? each.hostId : []))),
    );
    const skipped = row ? hostSteps(row).filter(({ state }) => state === "skipped") : [];
    const hosts = reports.map(({ host: { hostId, node }, fresh }) => ({
      hostId,
      installed: installedOn(fleetCache.node(node), live, cluster),
      isListed: this.#listed.get(cluster)?.has(node) ?? false,
      isSkipped: skipped.some(({ name }) => name === node),
      isReporting: fresh !== null,
      isMember: members.has(hostId),
      isMarked: statuses.some(({ behindHosts }) => behindHosts?.includes(hostId)),
    }));
    const release = row && target ? { version: target.version, isUndoing: undoSteps(row).length > 0 } : null;
    return hostsBehind(hosts, { current: versions.get(cluster) ?? null, release });
  }

  /** Repeated until the host's report agrees. */
  #announce({ host: { node }, live, fresh }: HostReport, behind: readonly number[]): void {
    const { hub, clock } = this.#options;
    const hostIds = behind.join();
    if (!fresh || !live || live.agentLevel < 2 || (fresh.behindHosts ?? []).join() === hostIds) return;
    const args = { hostIds, at: String(Math.floor(clock.nowMs())) };
    this.#once(`host ${node}`, () =>
      hub.command({ node, verb: "wlbs.behind", args, timeoutMs: commandTimeoutMs }),
    );
  }

  #startIfDue({ cluster }: WlbsPolicy, returned: readonly HostReport[]): void {
    const { clock, runner, versions } = this.#options;
    if (returned.length === 0) return;
    const boots = returned.map(({ host, live }) => [host.node, live?.inventory?.system?.bootId]);
    const occasion = JSON.stringify([versions.get(cluster), boots]);
    const known = this.#attempts.get(cluster);
    const attempts =
      known?.occasion === occasion ? known : { occasion, count: 0, dueAt: clock.nowMs() + settleMs };
    this.#attempts.set(cluster, attempts);
    if (clock.nowMs() < attempts.dueAt || runner.lockHolder({ clusters: [cluster], nodes: [] })) return;
    this.#once(`cluster ${cluster}`, () => this.#start(cluster, attempts));
  }

  async #start(cluster: string, attempts: Attempts): Promise<void> {
    const { clock, releases } = this.#options;
    const request = { ...releaseDefaults, cluster, version: null, from: null };
    attempts.dueAt = clock.nowMs() + replanMs;
    // Planned first, because every refused start is audited.
    const plan = await releases.plan(request);
    if ("missing" in plan || plan.refusals.some(({ severity }) => severity === "error")) return;
    if (plan.machines.every(({ skip }) => skip !== null)) return;
    await releases.start(controllerActor, request);
    attempts.dueAt = clock.nowMs() + backoffMs(attempts.count, retry);
    attempts.count += 1;
  }

  #once(key: string, run: () => Promise<unknown>): void {
    if (this.#work.has(key)) return;
    const warn = (error: unknown): void =>
      this.#options.log.warn({ problem: errorText(error) }, "cannot catch up a host");
    const forget = (): void => void this.#work.delete(key);
    this.#work.set(key, run().catch(warn).then(forget));
  }
}
