/**
 * The sieve at tc: an eBPF program that drops foreign frames before nft sees them (docs/decisions/0015). It drops only what nft would drop,
 * so whatever fails here costs processor time and nothing else, and nothing here rejects.
 */
import { randomBytes } from "node:crypto";
import { errorText } from "@bulkhead/core/fleet";
import type { DataPlane } from "@bulkhead/core/wlbs";
import type { OnLeftOut } from "../abilities.ts";
import { Echoes } from "../echoes.ts";
import type { Loopback } from "../packet-renewals.ts";
import type { Count } from "../readings.ts";
import { CardFilter } from "./filter.ts";
import { type CountedMatch, matchesOf } from "./matches.ts";
import { orderPacket, readAnswer } from "./orders.ts";
import { Tally } from "./tally.ts";

/** A socket whose datagrams come in again at the card that has this address. */
export type OpenCardLoop = (address: string, hear: (bytes: Uint8Array) => void) => Promise<Loopback>;

/** As for renewals of the lease. */
const limitMs = 40;

/** A program that has stopped answering is loaded again after so many renewals. */
const renewalsAfterLoss = 10;

/** The way to a program that is loaded. */
interface Line {
  secret: bigint;
  loop: Loopback;
  echoes: Echoes<Count[]>;
}

export class TcSieve {
  readonly #open: OpenCardLoop | null;
  readonly #onLeftOut: OnLeftOut | undefined;
  readonly #tally = new Tally();
  #filter: CardFilter | null = null;
  #address: string | null = null;
  #matches: CountedMatch[] = [];
  #line: Line | null = null;
  #loading: Promise<void> | null = null;
  #unloading: Promise<unknown> = Promise.resolve();
  /** Renewals until the next try. */
  #pause = 0;
  #hasWorked = false;

  /** Null: this way is never taken. */
  constructor(open: OpenCardLoop | null, onLeftOut?: OnLeftOut) {
    this.#open = open;
    this.#onLeftOut = onLeftOut;
  }

  /** Before nft's rules change. Afterwards nothing is dropped at this card, not by the program of an earlier process either. */
  async switchOff(card: string): Promise<void> {
    if (card !== this.#filter?.card) {
      await this.remove();
      this.#filter = new CardFilter(card);
      return this.#filter.removeOld();
    }
    const wasOn = this.#matches.length > 0;
    this.#matches = [];
    if (wasOn) await this.#order();
    await this.#unloading;
  }

  /** When nft holds this plane. `address`: one of the card's own in IPv4. Nobody waits while a program is loaded. */
  switchOn(plane: DataPlane, address: string | null): void {
    this.#address = address;
    this.#matches = address === null ? [] : matchesOf(plane);
    void this.renew();
  }

  /** Keeps the sieve on, and learns what it has dropped. */
  async renew(): Promise<void> {
    if (this.#matches.length === 0) return;
    if (this.#line) return this.#order();
    if (this.#loading || this.#pause-- > 0) return;
    this.#loading = this.#load().finally(() => {
      this.#loading = null;
    });
  }

  /** nft's counters, with what the program has dropped in their place. */
  addTo(counts: ReadonlyMap<string, Count>): Map<string, Count> {
    return this.#tally.addTo(counts);
  }

  /** Leaves the card as it was. */
  async remove(): Promise<void> {
    this.#matches = [];
    await Promise.all([this.#loading, this.#unloading]);
    this.#hangUp();
    await this.#filter?.remove();
    await this.#filter?.removeQdisc();
    this.#filter = null;
    this.#tally.clear();
  }

  /** The program stays, and stops dropping by itself. */
  close(): void {
    this.#matches = [];
    this.#hangUp();
    this.#filter = null;
  }

  async #load(): Promise<void> {
    const [filter, address] = [this.#filter, this.#address];
    if (!this.#open || !filter || address === null) return;
    const secret = randomBytes(8).readBigUInt64LE();
    const echoes = new Echoes<Count[]>(limitMs);
    try {
      await this.#unloading;
      await filter.add(secret);
      const loop = await this.#open(address, (bytes) => {
        const answer = readAnswer(secret, bytes);
        if (answer) echoes.hear(answer.number, answer.counts);
      });
      if (filter !== this.#filter) return loop.close();
      this.#tally.restart();
      this.#line = { secret, loop, echoes };
      await this.#order();
    } catch (error) {
      this.#leaveOut(errorText(error));
    }
  }

  async #order(): Promise<void> {
    const [line, matches] = [this.#line, this.#matches];
    if (!line) return;
    const counts = await line.echoes.ask((number) =>
      line.loop.send(orderPacket(line.secret, number, matches)),
    );
    if (line !== this.#line) return;
    if (!counts)
      return this.#leaveOut(
        "the program does not answer; a firewall may drop the agent's datagrams to 224.0.0.1",
      );
    this.#hasWorked = true;
    this.#tally.take(
      counts,
      matches.map(({ counters }) => counters),
    );
  }

  /** What has never worked is not tried again. What has, was probably lost in a flood or with its card. */
  #leaveOut(problem: string): void {
    this.#hangUp();
    this.#unloading = this.#filter?.remove() ?? Promise.resolve();
    this.#pause = this.#hasWorked ? renewalsAfterLoss : Number.POSITIVE_INFINITY;
    if (!this.#hasWorked)
      this.#onLeftOut?.(
        "the sieve at tc cannot be used, so dropping other hosts' frames takes more processor time",
        problem,
      );
  }

  #hangUp(): void {
    const line = this.#line;
    this.#line = null;
    line?.echoes.giveUp();
    line?.loop.close();
  }
}
