/** Tracks each node's single link, and decides which machine keeps it when two claim the same node. */
import type { Clock, Logger } from "@bulkhead/runtime";
import type { FleetCache } from "../../../base/fleet-cache.ts";
import type { LiveFleet } from "../../../base/reports/live-fleet.ts";
import { type CloneTracker, cloneRefusal, machineOf } from "../cloned-machines.ts";
import { DuplicateLinks } from "./duplicate-links.ts";
import type { Hello, LinkSession, NodeFrame } from "./link-session.ts";

export interface NodeLinksOptions {
  fleetCache: FleetCache;
  live: LiveFleet;
  clones: CloneTracker;
  clock: Clock;
  log: Logger;
  /** `isReturn` is true if this link replaces one that was still open. */
  onAttached(session: LinkSession, hello: Hello, isReturn: boolean): void;
  /** Replays a frame that the agent sent while it waited for the link. */
  onFrame(session: LinkSession, frame: NodeFrame): void;
  /** Called when two machines claim the same node. */
  onClones(): void;
}

export class NodeLinks {
  readonly #options: NodeLinksOptions;
  readonly #sessions = new Map<string, LinkSession>();
  readonly #hellos = new WeakMap<LinkSession, Hello>();
  readonly #rivals: DuplicateLinks;

  constructor(options: NodeLinksOptions) {
    this.#options = options;
    this.#rivals = new DuplicateLinks(options.clock, {
      holder: (node) => this.of(node),
      onSuccessor: (session, frames) => this.#succeed(session, frames),
      onClones: (holder, newcomer, frames) => this.#clones(holder, newcomer, frames),
    });
  }

  /** The node's link; null while it is offline. */
  of(node: string): LinkSession | null {
    return this.#sessions.get(node) ?? null;
  }

  arrive(session: LinkSession, hello: Hello): void {
    this.#hellos.set(session, hello);
    const holder = this.of(hello.node);
    if (holder && holder.speaker.instance !== session.speaker.instance) this.#rivals.add(session, hello.node);
    else this.#seat(session, holder !== null);
  }

  /** Closes every link of a node whose identity is no longer accepted. */
  drop(node: string, reason: string): void {
    this.#rivals.drop(node, reason);
    this.of(node)?.close(reason);
  }

  /** Returns true if the frame's link is waiting for arbitration. */
  takes(session: LinkSession, frame: NodeFrame): boolean {
    return this.#rivals.takes(session, frame);
  }

  /** Returns true if this was the node's current link. A waiting link then takes over. */
  ended(session: LinkSession, node: string): boolean {
    const wasSeated = this.of(node) === session;
    if (wasSeated) this.#sessions.delete(node);
    this.#rivals.ended(session, node);
    return wasSeated;
  }

  #seat(session: LinkSession, isReturn: boolean): void {
    const hello = this.#hellos.get(session);
    if (!hello) return;
    const older = this.of(hello.node);
    this.#sessions.set(hello.node, session);
    older?.close("the node has connected again");
    this.#options.clones.settled(hello.node, session.speaker);
    this.#options.onAttached(session, hello, isReturn);
  }

  /** Replaces a link that turned out to be dead. */
  #succeed(session: LinkSession, frames: readonly NodeFrame[]): void {
    this.#seat(session, true);
    for (const frame of frames) this.#options.onFrame(session, frame);
  }

  /** The machine that enrolled keeps the link. If the machine IDs don't settle it, the current holder keeps it. */
  #clones(holder: LinkSession, newcomer: LinkSession, frames: readonly NodeFrame[]): void {
    const { live, clones, fleetCache, clock, log, onClones } = this.#options;
    const node = holder.node ?? "";
    const shared = fleetCache.sharedAddresses;
    const first = machineOf(holder.speaker, live.get(node)?.inventory, shared);
    const second = machineOf(
      newcomer.speaker,
      frames.findLast((frame) => frame.type === "inventory")?.inventory,
      shared,
    );
    const enrolled = fleetCache.node(node)?.machineId;
    const isSecond = second.machineId === enrolled && first.machineId !== enrolled;
    const found = isSecond ? { node, kept: second, other: first } : { node, kept: first, other: second };
    log.warn(found, "two machines claim to be the same node");
    clones.note(found, clock.nowMs());
    (isSecond ? holder : newcomer).sayFarewell(cloneRefusal(found));
    if (isSecond) this.#succeed(newcomer, frames);
    onClones();
  }
}
