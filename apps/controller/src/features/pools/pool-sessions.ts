/** Sends the steps of `node.pools` to several PgBouncer processes at once. */
import { randomUUID } from "node:crypto";
import type { PoolAnswer, Pooler, PoolRequest } from "@bulkhead/core/pools";
import { readPoolReport } from "@bulkhead/protocol";
import type { Base } from "../../base/feature.ts";
import type { AgentHub } from "../nodes/links/hub.ts";

export interface PoolOptions extends Pick<Base, "fleetCache" | "live" | "clock"> {
  hub: Pick<AgentHub, "command" | "isOnline">;
}

export const stepTimeoutMs = 8_000;
/** Other machines' clients wait while the answer to a pause is due. */
const pauseSlackMs = 1_500;

export class PoolSessions {
  readonly #options: PoolOptions;
  readonly #ids: Map<Pooler, string>;

  constructor(options: PoolOptions, poolers: readonly Pooler[]) {
    this.#options = options;
    this.#ids = new Map(poolers.map((pooler) => [pooler, randomUUID()]));
  }

  /** By default, it goes to all. Never rejects. */
  send(step: PoolRequest["step"], only?: readonly PoolAnswer[]): Promise<PoolAnswer[]> {
    const poolers = only?.map(({ pooler }) => pooler) ?? [...this.#ids.keys()];
    return Promise.all(poolers.map((pooler) => this.#ask(pooler, step)));
  }

  async #ask(pooler: Pooler, step: PoolRequest["step"]): Promise<PoolAnswer> {
    const { hub } = this.#options;
    const { node, socket, addresses, settings } = pooler;
    const unreachable = { pooler, error: "the agent is unreachable" };
    if (!hub.isOnline(node)) return unreachable;
    const [finishMs, maxPauseMs] = [settings.finishS * 1000, settings.maxPauseS * 1000];
    const request: PoolRequest = {
      id: this.#ids.get(pooler) ?? "",
      step,
      socket,
      addresses,
      finishMs,
      maxPauseMs,
    };
    const timeoutMs = step === "pause" ? finishMs + pauseSlackMs : stepTimeoutMs;
    const { code, message, data } = await hub.command({
      node,
      verb: "node.pools",
      args: { request: JSON.stringify(request) },
      timeoutMs,
    });
    if (code !== "ok" && !hub.isOnline(node)) return unreachable;
    if (code !== "ok")
      return {
        pooler,
        error: code === "timeout" ? "the agent did not answer in time" : message.slice(0, 200),
      };
    const report = readPoolReport(data);
    return report.ok ? { pooler, report: report.value } : { pooler, error: report.problem };
  }
}
