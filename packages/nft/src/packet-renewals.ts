/** Renews the lease by packets (see `ruleset/renewals.ts`): a system call each, where nft needs a millisecond of a processor. */
import { randomBytes } from "node:crypto";
import type { DataPlane } from "@bulkhead/core/wlbs";
import { Echoes } from "./echoes.ts";
import { type RenewalGate, readRenewal, renewalPacket, renewalRungs } from "./ruleset/renewals.ts";

/** A datagram socket that hears what it says itself. */
export interface Loopback {
  readonly port: number;
  send(bytes: Uint8Array): void;
  close(): void;
}

export type OpenLoopback = (hear: (bytes: Uint8Array) => void) => Promise<Loopback>;

/** Loopback takes microseconds. What is not back by then, on a thread that has read all there was, is lost. */
const limitMs = 40;

/** After a loss so many renewals go another way: where loopback is broken, a try each time would cost the lease. */
const timesAfterLoss = 100;

export class PacketRenewals {
  readonly #open: OpenLoopback | null;
  readonly #echoes = new Echoes<boolean>(limitMs);
  #loopback: Loopback | null = null;
  #gate: RenewalGate | null = null;
  #rungs: number[] = [];
  #pause = 0;

  /** Null: this way is never taken. */
  constructor(open: OpenLoopback | null) {
    this.#open = open;
  }

  /** What the rules have to know; null = no packets come. Opens the socket at the first call. */
  async gate(): Promise<RenewalGate | null> {
    if (this.#gate || !this.#open) return this.#gate;
    this.#loopback = await this.#open((bytes) => this.#hear(bytes)).catch(() => null);
    if (this.#loopback) this.#gate = { port: this.#loopback.port, secret: randomBytes(8).toString("hex") };
    return this.#gate;
  }

  /**
   * The lease lasts `leaseMs` from when the kernel gets the packet, or a little less. False: the rules are gone. Null: it cannot be
   * told, or not be done by a packet.
   */
  renew(plane: DataPlane, leaseMs: number): Promise<boolean | null> | null {
    const gate = this.#gate;
    if (this.#rungs.at(-1) !== Math.floor(plane.longestLeaseMs)) this.#rungs = renewalRungs(plane);
    const ms = this.#rungs.findLast((each) => each <= leaseMs);
    if (!gate || ms === undefined) return null;
    if (this.#pause > 0) {
      this.#pause -= 1;
      return null;
    }
    return this.#echoes
      .ask((number) => this.#loopback?.send(renewalPacket(gate, ms, number)))
      .then((isRenewed) => {
        if (isRenewed === null && gate === this.#gate) this.#pause = timesAfterLoss;
        return isRenewed;
      });
  }

  /** What has been asked is answered with null. A later plane opens another socket. */
  close(): void {
    this.#echoes.giveUp();
    this.#loopback?.close();
    this.#loopback = null;
    this.#gate = null;
  }

  #hear(bytes: Uint8Array): void {
    const answer = readRenewal(bytes);
    if (answer) this.#echoes.hear(answer.number, answer.isRenewed);
  }
}
