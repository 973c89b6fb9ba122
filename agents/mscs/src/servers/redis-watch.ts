/** Checks this node's replicated Redis servers, and publishes the results as the node attributes that a resource agent would set. */
import { errorText, render } from "@bulkhead/core/fleet";
import {
  type ClusterView,
  type InstanceView,
  instanceOn,
  type MscsPolicy,
  type RedisAnswer,
  type RedisServer,
  type ReportedFault,
  redisField,
  redisLink,
  redisMemoryOutage,
  redisOutage,
  redisServers,
  withObservations,
} from "@bulkhead/core/mscs";
import type { PacemakerActions } from "@bulkhead/pacemaker";
import type { ModuleContext } from "@bulkhead/runtime";
import type { askRedis } from "./ask-redis.ts";

interface Options extends Pick<ModuleContext, "node" | "clock" | "log" | "onStatus"> {
  actions: Pick<PacemakerActions, "report">;
  ask: typeof askRedis;
}

const periodMs = 1_000;

export class RedisWatch {
  readonly #options: Options;
  #servers: RedisServer[] = [];
  #view: ClusterView | null = null;
  /** The IDs of the primaries whose check has a result that the view shows. */
  readonly #checked = new Set<string>();
  #isRunning = false;
  #isStopped = false;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Call it on every view. */
  follow(policy: MscsPolicy | null, view: ClusterView): void {
    this.#view = view;
    this.#servers = policy ? redisServers(policy) : [];
    for (const id of this.#checked)
      if (!this.#servers.some((server) => server.id === id && this.#roleOf(server) === "primary"))
        this.#checked.delete(id);
    if (!this.#isRunning) void this.#run();
  }

  /** A primary counts as starting until it has been checked. */
  describe(view: ClusterView): ClusterView {
    const { node } = this.#options;
    const unchecked = this.#servers.filter(({ id }) => !this.#checked.has(id));
    if (unchecked.length === 0 || view.isMaintenance) return view;
    const groups = view.groups.map((group) => ({
      ...group,
      resources: group.resources.map((seen) =>
        seen.owner === node &&
        unchecked.some((one) => one.group.name === group.name && one.resource.name === seen.name)
          ? withObservations(seen, [{ node, kind: "starting", text: "no result yet" }])
          : seen,
      ),
    }));
    return { ...view, groups };
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    const { clock, log } = this.#options;
    this.#isRunning = this.#servers.length > 0 && !this.#isStopped;
    if (!this.#isRunning) return;
    await Promise.all(this.#servers.map((server) => this.#check(server))).catch((error: unknown) =>
      log.warn({ error: errorText(error) }, "cannot report the state of Redis; will retry"),
    );
    clock.after(periodMs, () => void this.#run());
  }

  #instanceOf({ group, resource }: RedisServer): InstanceView | undefined {
    const seen = this.#view?.groups
      .find(({ name }) => name === group.name)
      ?.resources.find(({ name }) => name === resource.name);
    return seen && instanceOn(seen, this.#options.node);
  }

  /** A primary is checked once its addresses are up too. */
  #roleOf(server: RedisServer): InstanceView["role"] {
    const { state, role } = this.#instanceOf(server) ?? {};
    if (state !== "online" || this.#view?.engineBlind !== null) return undefined;
    const members = this.#view.groups.find(({ name }) => name === server.group.name)?.resources ?? [];
    const hasAddresses = server.group.resources
      .filter(({ type }) => type === "ipAddress")
      .every(({ name }) =>
        members.some(
          (seen) => seen.name === name && seen.state === "online" && seen.owner === this.#options.node,
        ),
      );
    return role === "primary" && !hasAddresses ? undefined : role;
  }

  async #check(server: RedisServer): Promise<void> {
    const { ask, actions, onStatus } = this.#options;
    const role = this.#roleOf(server);
    if (role === undefined) return;
    const info = await ask(server, "INFO");
    const outage = role === "primary" ? await this.#outageOf(server, info) : undefined;
    const replication = role === "primary" ? undefined : redisLink(info);
    // A move that has begun meanwhile explains any failure.
    if (this.#roleOf(server) !== role) return;
    const shown = this.#instanceOf(server);
    if (shown?.replication !== replication)
      await actions.report(server.id, "replication", replication ?? null);
    if (shown?.outage !== outage?.cause) {
      await actions.report(server.id, "fix-outage", outage?.fix ?? null);
      return actions.report(server.id, "outage", outage?.cause ?? null);
    }
    if (role !== "primary" || this.#checked.has(server.id)) return;
    this.#checked.add(server.id);
    onStatus();
  }

  /** It connects from the group's address, because protected mode admits loopback. */
  async #outageOf(server: RedisServer, info: RedisAnswer): Promise<ReportedFault | undefined> {
    const full = redisMemoryOutage(info);
    if (full !== null) return render(full);
    const port = Number(redisField(info, "tcp_port") ?? server.parameters["port"] ?? 6379);
    if (!(Number.isInteger(port) && port > 0 && port < 65_536)) return undefined;
    for (const host of server.addresses) {
      const outage = redisOutage(await this.#options.ask(server, "PING", { host, port }), host);
      if (outage !== null) return render(outage);
    }
    return undefined;
  }
}
