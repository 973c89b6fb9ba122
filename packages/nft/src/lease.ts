/** Renews the kernel lease, by packet or through the running nft, and never beyond its deadline. */
import type { DataPlane, LeaseLeft } from "@bulkhead/core/wlbs";
import type { NftShell } from "./nft-shell.ts";
import type { PacketRenewals } from "./packet-renewals.ts";
import { renderLease } from "./ruleset/renewals.ts";
import { runTool } from "./tool.ts";

/** A renewal takes under a millisecond on an idle machine, but the kernel's clock ticks in steps of up to 4 ms. */
const latencyMs = { min: 4, max: 40 } as const;

/**
 * Renew through nft at least this often. A host that can no longer change its packet filter must give up its buckets
 * early, instead of finding out when it is asked to hand some over.
 */
const byNftEveryMs = 2_000;

export class Lease {
  readonly #shell: NftShell;
  readonly #packets: PacketRenewals;
  /** The latency allowance subtracted from each lease: twice the last renewal's duration, decaying slowly. */
  #latencyMs: number = latencyMs.min;
  #byNftAt = Number.NEGATIVE_INFINITY;

  constructor(shell: NftShell, packets: PacketRenewals) {
    this.#shell = shell;
    this.#packets = packets;
  }

  /** Returns false if the data plane accepts no new connections. */
  async renew(plane: DataPlane, leaseLeft: LeaseLeft): Promise<boolean> {
    // The kernel starts counting when it receives the command, so subtract the latency in advance. If the allowance
    // was too small, the lease could expire too late, so set it again with a larger one.
    for (let allowedMs = this.#latencyMs; ; allowedMs *= 2) {
      const beforeMs = leaseLeft();
      const leaseMs = Math.min(beforeMs - allowedMs, plane.longestLeaseMs);
      const isAlive = (await this.#byPacket(plane, leaseMs)) ?? (await this.#byNft(leaseMs));
      const tookMs = beforeMs - leaseLeft();
      // Cap the allowance, because a process that was paused mid-renewal says nothing about kernel latency.
      this.#latencyMs = Math.min(Math.max(latencyMs.min, 2 * tookMs, 0.9 * this.#latencyMs), latencyMs.max);
      // A failed renewal extended nothing, and must be reported.
      if (!isAlive || tookMs <= allowedMs || beforeMs <= allowedMs) return isAlive;
    }
  }

  /** Returns null if the renewal must go through nft. */
  async #byPacket(plane: DataPlane, leaseMs: number): Promise<boolean | null> {
    if (performance.now() - this.#byNftAt >= byNftEveryMs) return null;
    return this.#packets.renew(plane, leaseMs);
  }

  /** Treats empty output as success, because reading the lease back would cost 50 % more. */
  async #byNft(leaseMs: number): Promise<boolean> {
    this.#byNftAt = performance.now();
    const line = renderLease(leaseMs);
    try {
      return (await this.#shell.request([line])).trim() === "" && leaseMs >= 1;
    } catch {
      // The shell died or hung. Use a one-off process now; the next renewal starts a new shell.
      const result = await runTool("nft", [line], { limitMs: 1_000 });
      return result.code === 0 && leaseMs >= 1;
    }
  }
}
