/** Keeps what a source last reported about itself. It is stopped when the cutover needs that, and its copy doesn't have it. */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { errorText } from "@bulkhead/core/fleet";
import type { SourceHost } from "@bulkhead/core/mscs/database-agent";
import { reportedAttribute, withFleetNames } from "@bulkhead/pacemaker";
import { createSerialQueue, readTextOrEmpty, writeIfChanged } from "@bulkhead/runtime";
import { type PairDatabase, runningLayout } from "../server/database.ts";
import type { Machine } from "../server/machine.ts";
import { readSourceHosts, sourceAsker } from "./source-server.ts";

export type SourceReport = Pick<SourceHost, "admin" | "server">;

const followingMs = 2_000;
/** A source can stay in the fleet file long after the cutover. */
const idleMs = 30_000;
/** A source that is shutting down still sends WAL, but admits nobody. */
const staleAfterMs = 600_000;

interface Watched {
  /** With its secrets resolved. */
  target: PairDatabase;
  /** Undefined until the stored one has been read. */
  report?: SourceReport | null;
  /** Since when the source has sent WAL without answering. */
  silentSinceMs: number | null;
  cancel: () => void;
}

export class SourceWatch {
  readonly #machine: Machine;
  readonly #watched = new Map<string, Watched>();
  readonly #writes = createSerialQueue();

  constructor(machine: Machine) {
    this.#machine = machine;
  }

  /** The targets' secrets must be resolved. */
  async watch(targets: readonly PairDatabase[]): Promise<void> {
    for (const [id, watched] of this.#watched) {
      if (targets.some((target) => target.id === id && target.resource.follow)) continue;
      watched.cancel();
      this.#watched.delete(id);
      await rm(this.#pathOf(watched.target), { force: true });
    }
    for (const target of targets.filter(({ resource }) => resource.follow)) {
      const watched = this.#watched.get(target.id) ?? { target, silentSinceMs: null, cancel: () => {} };
      this.#watched.set(target.id, Object.assign(watched, { target }));
      this.#schedule(watched, followingMs);
    }
  }

  /** The source's answer now, or else its last one. Null if there is none. */
  async read({ id }: PairDatabase): Promise<SourceReport | null> {
    const watched = this.#watched.get(id);
    if (!watched) return null;
    this.#schedule(watched, followingMs);
    await this.#ask(watched);
    if (watched.report !== undefined) return watched.report;
    const stored = await readTextOrEmpty(this.#pathOf(watched.target));
    return stored === "" ? null : (JSON.parse(stored) as SourceReport);
  }

  #schedule(watched: Watched, delayMs: number): void {
    const { clock, log } = this.#machine;
    const next = async (): Promise<void> => {
      const isFollowing = await this.#poll(watched).catch((error: unknown) => {
        log.debug({ resource: watched.target.id, problem: errorText(error) }, "cannot read the source");
        return true;
      });
      if (this.#isWatched(watched)) this.#schedule(watched, isFollowing ? followingMs : idleMs);
    };
    watched.cancel();
    watched.cancel = clock.after(delayMs, () => void next());
  }

  /** False if this node doesn't follow the source. */
  async #poll(watched: Watched): Promise<boolean> {
    const { node, clock } = this.#machine;
    const { id, policy } = watched.target;
    const run = withFleetNames(this.#machine.run, () => ({ node, policy }));
    const state = await reportedAttribute(run, { id, node }, "following").catch(() => "");
    if (state === "") return false;
    if ((await this.#ask(watched)) || state !== "streaming") watched.silentSinceMs = null;
    else watched.silentSinceMs ??= clock.monotonicMs();
    if (clock.monotonicMs() - (watched.silentSinceMs ?? Number.POSITIVE_INFINITY) > staleAfterMs) {
      watched.report = null;
      await rm(this.#pathOf(watched.target), { force: true });
    }
    return true;
  }

  /** False if no primary has answered. */
  async #ask(watched: Watched): Promise<boolean> {
    const { target } = watched;
    const { follow } = target.resource;
    if (!follow) return false;
    const { programs } = await runningLayout(this.#machine, target);
    const answers = await readSourceHosts(sourceAsker(this.#machine, programs, follow), follow.hosts);
    const primary = answers.find(({ facts }) => facts?.isPrimary)?.facts;
    if (!primary || !this.#isWatched(watched)) return false;
    const { admin, server } = primary;
    watched.report = { admin, server };
    // Sessions change too often to be stored.
    const text = JSON.stringify({ admin, server: { ...server, sessions: [] } });
    await this.#writes.run(() => writeIfChanged(this.#pathOf(target), text, 0o600));
    return true;
  }

  #isWatched(watched: Watched): boolean {
    return this.#watched.get(watched.target.id) === watched;
  }

  #pathOf({ id }: PairDatabase): string {
    return join(this.#machine.paths.config, id, "source.json");
  }
}
