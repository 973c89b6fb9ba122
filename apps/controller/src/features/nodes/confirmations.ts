/** The one place that turns a node's result into "done". See docs/internals/evidence.md. */
import type { Depth } from "@bulkhead/core/evidence";
import { compareConfigurationEpochs } from "@bulkhead/core/mscs";
import { slowestDetectionMs } from "@bulkhead/core/probes";
import type { Base } from "../../base/feature.ts";
import type { FleetCache } from "../../base/fleet-cache.ts";
import { Hook } from "../../base/hook.ts";
import type { LiveNode, Receipt } from "../../base/reports/live-fleet.ts";
import { isShown, peersBehind } from "../../base/reports/receipts.ts";
import type { AgentHub } from "./links/hub.ts";

export interface ConfirmationOptions extends Pick<Base, "live" | "clock" | "feed"> {
  hub: Pick<AgentHub, "command">;
  fleetCache: Pick<FleetCache, "policyOf">;
}

/** `node` is the one whose report is missing. */
export type Confirmation = { state: "done" } | { state: "unconfirmed"; node: string };

/** Enough for an agent to reconnect, or for Pacemaker's tools to time out twice. */
export const confirmWithinMs = 20_000;

export class Confirmations {
  readonly #options: ConfirmationOptions;
  readonly #onTick = new Hook<[]>();
  #isStopped = false;

  constructor(options: ConfirmationOptions) {
    this.#options = options;
  }

  /**
   * Done once the node has reported the result's stamp, and its partners the same epoch. Every reader judges the latest reports first,
   * so nothing that is read afterward can predate the result.
   */
  confirm(receipt: Receipt): Promise<Confirmation> {
    const { live, clock, feed } = this.#options;
    const deadline = clock.monotonicMs() + confirmWithinMs;
    const asked = new Map<string, Receipt | null>();
    let [awaited, epoch] = [receipt.node, receipt.stamp?.epoch ?? null];
    let isOwnShown = false;
    const missing = (): string | undefined => {
      const entry = live.get(receipt.node);
      isOwnShown ||= isShown(entry, receipt);
      if (!isOwnShown) return receipt.node;
      if (!receipt.stamp) return undefined;
      epoch ??= entry?.stamp?.epoch ?? null;
      const peers = peersBehind(live, { node: receipt.node, epoch }, clock.nowMs());
      return peers.find((peer) => !this.#hasReadAgain(peer, epoch, asked))?.name;
    };
    return new Promise((resolve) => {
      const check = (): void => {
        const node = missing();
        awaited = node ?? awaited;
        if (node !== undefined && clock.monotonicMs() < deadline && !this.#isStopped) return;
        for (const remove of listeners) remove();
        resolve(node === undefined ? { state: "done" } : { state: "unconfirmed", node });
        feed.notify();
      };
      const listeners = [live.onReport.add((node) => node === awaited && check()), this.#onTick.add(check)];
      check();
    });
  }

  /** Confirms that the node has looked again, for a change that no result of its own covers. */
  async observe(node: string, depth: Depth): Promise<Confirmation> {
    const policy = this.#options.fleetCache.policyOf(node);
    // A verdict can take an attempt that has just been missed, and then `fall` or `rise` more.
    const probesMs =
      policy?.service === "wlbs" && depth !== "state" ? 3 * slowestDetectionMs(policy.wlbs.rules) : 0;
    const receipt = await this.#ask(node, depth, confirmWithinMs + probesMs);
    return receipt ? this.confirm(receipt) : { state: "unconfirmed", node };
  }

  /** Call it once a second: a silent partner stops counting, and deadlines pass. */
  tick(): void {
    this.#onTick.emit();
  }

  stop(): void {
    this.#isStopped = true;
    this.tick();
  }

  /**
   * Not every status update wakes a pair's agent, and the copies of the CIB can count those differently. So a node that is behind is
   * asked to read again, and then only needs the same configuration.
   */
  #hasReadAgain(peer: LiveNode, epoch: string | null, asked: Map<string, Receipt | null>): boolean {
    if (peer.status?.service !== "mscs") return false;
    if (!asked.has(peer.name)) {
      asked.set(peer.name, null);
      void this.#ask(peer.name, "state", confirmWithinMs).then((receipt) => {
        asked.set(peer.name, receipt);
        this.tick();
      });
    }
    const receipt = asked.get(peer.name);
    return (
      Boolean(receipt && isShown(peer, receipt)) &&
      compareConfigurationEpochs(peer.status.mscs.view.cibEpoch, epoch) >= 0
    );
  }

  async #ask(node: string, depth: Depth, timeoutMs: number): Promise<Receipt | null> {
    const { hub, live } = this.#options;
    const args = depth === "health-now" ? { depth: "health", now: "true" } : { depth };
    const result = await hub.command({ node, verb: "node.observe", args, timeoutMs });
    return result.code === "ok" ? live.receipt(node, result) : null;
  }
}
