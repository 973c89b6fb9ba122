/** Finds the servers whose clients' connections are never accepted. */

import { errorText } from "@bulkhead/core/fleet";
import { type GroupServer, groupAddresses, hungMs, type ServerFacts, serverOf } from "@bulkhead/core/mscs";
import { listensOn, unacceptedMs } from "@bulkhead/core/probes";
import { type Clock, describeProcesses, execute, listeningPorts, unsandboxed } from "@bulkhead/runtime";
import { ListenerCache, readUnaccepted, StallWatch } from "@bulkhead/runtime/probes";

type Queues = Map<string, NonNullable<ServerFacts["queue"]>>;

/** The kernel functions in which a thread is stopped, frozen, asleep or waiting for a lock. */
const stuckIn = /signal|freez|refrigerator|ptrace_stop|nanosleep|futex/;

export class QueueWatch {
  /** By CIB ID. */
  queues: Queues = new Map();
  /** Set once the checks have failed for as long as a server may hang. */
  error: string | null = null;
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #run = unsandboxed(execute);
  readonly #listeners: ListenerCache;
  readonly #stalls = new StallWatch({ readUnaccepted });
  /** The resource and the processes behind each stalled port. Finding them reads every process. */
  #holders = new Map<number, { id: string | undefined; pids: string[] }>();
  #dueAt = 0;
  #failingSince: number | null = null;

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
    this.#listeners = new ListenerCache({ clock, watchesRestarts: false });
  }

  /** Call it about once a second, with the servers that run here. Never rejects. */
  async check(servers: readonly GroupServer[]): Promise<void> {
    const now = this.#clock.monotonicMs();
    if (now < this.#dueAt) return;
    this.#dueAt = Number.POSITIVE_INFINITY;
    try {
      this.queues = await this.#find(servers, now);
      this.error = null;
      this.#failingSince = null;
    } catch (error) {
      this.queues = new Map();
      this.#failingSince ??= now;
      if (now - this.#failingSince >= hungMs) this.error = errorText(error);
    } finally {
      this.#dueAt = now + (this.#stalls.hasQueue ? 1_000 : 2_500);
    }
  }

  async #find(servers: readonly GroupServer[], now: number): Promise<Queues> {
    const addresses = ["0.0.0.0", "::", ...groupAddresses(servers.map(({ group }) => group))];
    const all = servers.length === 0 ? [] : await this.#listeners.read();
    if (all === null) throw new Error("ss does not list the listening sockets");
    const listeners = all.filter((one) => listensOn(one, addresses));
    await this.#stalls.check(new Set(listeners), now);
    const queues: Queues = new Map();
    const known = this.#holders;
    this.#holders = new Map();
    for (const port of new Set(listeners.map((one) => one.port))) {
      const stalledMs = this.#stalls.stalledMs(port, now);
      if (stalledMs < unacceptedMs) continue;
      const { id, pids } = known.get(port) ?? (await this.#holdersOf(port, servers));
      this.#holders.set(port, { id, pids });
      if (id !== undefined)
        queues.set(id, { port, stalledMs, isStuck: stalledMs >= hungMs && (await this.#areStuck(pids)) });
    }
    return queues;
  }

  async #holdersOf(
    port: number,
    servers: readonly GroupServer[],
  ): Promise<{ id: string | undefined; pids: string[] }> {
    const ports = await listeningPorts(this.#run);
    const pids = [...ports].flatMap(([pid, own]) => (own.includes(port) ? pid : []));
    const processes = await describeProcesses(this.#run, pids, ports);
    return {
      id: [...processes.values()].flatMap((process) => serverOf(process, servers) ?? [])[0]?.id,
      pids,
    };
  }

  async #areStuck(pids: readonly string[]): Promise<boolean> {
    const { stdout } = await this.#run("sh", [
      "-c",
      'for pid; do grep -sh . /proc/"$pid"/task/*/wchan; done',
      "sh",
      ...pids,
    ]);
    return stdout
      .trim()
      .split("\n")
      .every((place) => stuckIn.test(place));
  }
}
