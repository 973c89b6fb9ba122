/**
 * Echo requests between hosts, which measure packet loss far sooner than heartbeats can. They use the heartbeat port, which firewalls
 * leave open. They are unauthenticated, because a forged reply can only hide a loss.
 */
import { type Echoes, echoCount, isLossy } from "@bulkhead/core/wlbs";
import { type Clock, sleep } from "@bulkhead/runtime";

const prefix = Buffer.from("bulkhead: echo ");
const kinds = { request: 0, reply: 1, complaint: 2 };
const gapMs = 10;
const replyMs = 250;
/** A peer that answers none of these gets no more. */
const unansweredMax = 30;

interface Options {
  clock: Pick<Clock, "after">;
  send(bytes: Uint8Array, address: string): void;
  /** A peer loses packets to or from this host, which doesn't notice the loss of its own heartbeats. */
  onComplaint(): void;
}

export class EchoExchange {
  readonly #options: Options;
  /** The newest request of each peer. */
  readonly #replied = new Map<string, { test: number; number: number }>();
  #test = 0;
  #answered = new Map<string, Set<number>>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** Takes a little over a second. Run one at a time. */
  async test(addresses: readonly string[]): Promise<Echoes[]> {
    this.#test = (this.#test + 1) % 256;
    this.#answered = new Map(addresses.map((address) => [address, new Set()]));
    for (let number = 0; number < echoCount; number += 1) {
      for (const [address, { size }] of this.#answered)
        if (size > 0 || number < unansweredMax) this.#send(address, kinds.request, this.#test, number);
      await sleep(this.#options.clock, gapMs);
    }
    await sleep(this.#options.clock, replyMs);
    return [...this.#answered].map(([address, numbers]) => {
      if (isLossy([...numbers])) for (const copy of [0, 1, 2]) this.#send(address, kinds.complaint, 0, copy);
      return [...numbers];
    });
  }

  /** Returns false for any other datagram. */
  receive(bytes: Uint8Array, from: string): boolean {
    if (bytes.length !== prefix.length + 3 || !prefix.equals(bytes.subarray(0, prefix.length))) return false;
    const [kind, test = 0, number = 0] = bytes.subarray(prefix.length);
    if (kind === kinds.request) this.#reply(from, test, number);
    else if (kind === kinds.complaint) this.#options.onComplaint();
    else if (test === this.#test && number < echoCount) this.#answered.get(from)?.add(number);
    return true;
  }

  /** The path around the firewall delivers a request twice, and two replies would hide the loss of one. */
  #reply(address: string, test: number, number: number): void {
    const known = this.#replied.get(address);
    if (known?.test === test && number <= known.number && known.number - number < unansweredMax) return;
    this.#replied.set(address, { test, number });
    this.#send(address, kinds.reply, test, number);
  }

  #send(address: string, ...fields: number[]): void {
    this.#options.send(Buffer.concat([prefix, Buffer.from(fields)]), address);
  }
}
