/**
 * Announces the controller's new addresses to agents before it moves, and tracks their responses. The announcement is repeated until an
 * agent has reached the new address. Standbys' addresses are announced the same way.
 */
import type { ControllerView, NewController } from "@bulkhead/api";
import type { Db } from "@bulkhead/db";
import type { ToController } from "@bulkhead/protocol";
import type { Clock } from "@bulkhead/runtime";
import type { ChangeFeed } from "../../base/change-feed.ts";
import type { LinkSession } from "./links/link-session.ts";

/** The key in the settings table. */
export const addressesKey = "controller-addresses";
/** How often an agent is asked to retry, because the new address can start working at any time. */
const repeatIntervalMs = 30_000;
/** The agent's limit, minus room for the addresses that it already has. */
const addressesMax = 24;
/** If more nodes connect per second, as after a takeover, announcements wait until their handshakes are done. */
const burstThreshold = 20;

type Answer = Extract<ToController, { type: "addresses" }>;
type Peer = Pick<ControllerView, "publicUrl" | "state">;

interface Announcement {
  session: LinkSession | null;
  answer: Answer | null;
  askedMs: number;
}

export class ControllerAddresses {
  readonly #clock: Clock;
  readonly #feed: ChangeFeed;
  readonly #nodes = new Map<string, Announcement>();
  readonly #untold = new Set<string>();
  /** Connections since the last `remind`. */
  #arrivals = 0;
  #urls: readonly string[] = [];
  #peers: readonly Peer[] = [];

  constructor(clock: Clock, feed: ChangeFeed) {
    this.#clock = clock;
    this.#feed = feed;
  }

  async open(db: Pick<Db, "settings">): Promise<void> {
    const stored: unknown = JSON.parse((await db.settings.get(addressesKey)) ?? "[]");
    this.#urls = Array.isArray(stored) ? stored.filter((url) => typeof url === "string") : [];
  }

  /** In order of preference; empty if nothing is announced. */
  get urls(): readonly string[] {
    return this.#urls;
  }

  /** Call this after the addresses are stored. */
  replace(urls: readonly string[]): void {
    this.#urls = urls;
    this.#askAll();
  }

  /** A controller that was always alone announces nothing. The last of several does, so that agents drop the others. */
  setPeers(peers: readonly Peer[]): void {
    if (peers.length === 1 && this.#peers.length === 0) return;
    this.#peers = peers;
    this.#askAll();
  }

  /** Connected nodes that failed to reach or to store this address. */
  unreachedBy(peer: Peer): string[] {
    if (this.#peers.length < 2) return [];
    return [...this.#nodes].filter(([, told]) => misses(told, peer)).map(([node]) => node);
  }

  #askAll(): void {
    for (const told of this.#nodes.values()) {
      told.answer = null;
      this.#ask(told);
    }
    this.#feed.notify();
  }

  connected(node: string, session: LinkSession): void {
    const told = {
      session,
      answer: this.#nodes.get(node)?.answer ?? null,
      askedMs: this.#clock.monotonicMs(),
    };
    this.#nodes.set(node, told);
    this.#arrivals += 1;
    if (this.#arrivals > burstThreshold) this.#untold.add(node);
    else this.#ask(told);
  }

  disconnected(node: string): void {
    const told = this.#nodes.get(node);
    if (told) told.session = null;
  }

  answered(node: string, answer: Answer): void {
    const told = this.#nodes.get(node);
    if (told) told.answer = answer;
    this.#feed.notify();
  }

  /** Repeats the announcement to agents that have not reached a new address. Call this every second. */
  remind(): void {
    const now = this.#clock.monotonicMs();
    const isRush = this.#arrivals > burstThreshold;
    this.#arrivals = 0;
    for (const [node, told] of this.#nodes) {
      if ((!isRush || now - told.askedMs >= repeatIntervalMs) && this.#untold.delete(node)) this.#ask(told);
      if (now - told.askedMs < repeatIntervalMs) continue;
      const isMoving = (this.view(node) ?? reached) !== reached;
      if (isMoving || this.#peers.some((peer) => misses(told, peer))) this.#ask(told);
    }
  }

  view(node: string): NewController | undefined {
    if (this.#urls.length === 0) return undefined;
    const { session = null, answer = null } = this.#nodes.get(node) ?? {};
    const isThere = session !== null && this.#urls.includes(session.speaker.controller);
    if (isThere || answer?.reached.some((url) => this.#urls.includes(url))) return reached;
    if (answer?.problem) return { state: "failed", text: answer.problem };
    if (answer) return known;
    return session ? unanswered : offline;
  }

  #ask(told: Announcement): void {
    told.askedMs = this.#clock.monotonicMs();
    const all = new Set([...this.#urls, ...this.#peers.map(({ publicUrl }) => publicUrl)]);
    if (all.size > 0)
      told.session?.command({ type: "addresses", controllers: [...all].slice(0, addressesMax) });
  }
}

function misses({ session, answer }: Announcement, { publicUrl, state }: Peer): boolean {
  if (session === null || answer === null || state === "offline") return false;
  return answer.problem !== null || !answer.reached.includes(publicUrl);
}

const reached: NewController = {
  state: "reached",
  text: "It has reached the controller at the new address.",
};
const known: NewController = {
  state: "known",
  text: "It knows the new address, but has not reached the controller there yet.",
};
const unanswered: NewController = {
  state: "waiting",
  text: "It was sent the new address and has not responded yet.",
};
const offline: NewController = {
  state: "waiting",
  text: "It is offline and gets the new address when it connects.",
};
