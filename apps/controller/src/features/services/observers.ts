/** Sends checks to observers. Those for one observer in one turn of the event loop share a signed command. */
import { type CheckResult, checksPerCommandMax, type OutsideCheck } from "@bulkhead/core/outside";
import { readCheckResults } from "@bulkhead/protocol";
import type { Base } from "../../base/feature.ts";
import type { AgentHub } from "../nodes/links/hub.ts";

export interface ObserverOptions extends Pick<Base, "live" | "clock"> {
  hub: Pick<AgentHub, "command">;
}

/** For the command and its response to travel. */
const marginMs = 1_000;

interface Batch {
  checks: OutsideCheck[];
  results: Promise<CheckResult[] | null>;
}

export class Observers {
  readonly #options: ObserverOptions;
  readonly #batches = new Map<string, Batch>();

  constructor(options: ObserverOptions) {
    this.#options = options;
  }

  isAvailable(node: string): boolean {
    const { live, clock } = this.#options;
    return live.isFresh(live.get(node), clock.nowMs());
  }

  /** Null if the observer gives no valid answer. Never rejects. */
  async check(node: string, checks: readonly OutsideCheck[]): Promise<CheckResult[] | null> {
    if (!this.isAvailable(node)) return null;
    // Checks with a long timeout must not delay the others.
    const key = `${node} ${checks[0]?.timeoutMs}`;
    const open = this.#batches.get(key);
    const batch =
      open && open.checks.length + checks.length <= checksPerCommandMax ? open : this.#open(node, key);
    const end = batch.checks.push(...checks);
    return (await batch.results)?.slice(end - checks.length, end) ?? null;
  }

  #open(node: string, key: string): Batch {
    const checks: OutsideCheck[] = [];
    const results = Promise.resolve().then(async () => {
      this.#batches.delete(key);
      const timeoutMs = Math.max(...checks.map((check) => check.timeoutMs)) + marginMs;
      const args = { checks: JSON.stringify(checks) };
      const { code, data } = await this.#options.hub.command({
        node,
        verb: "outside.check",
        args,
        timeoutMs,
      });
      const read = code === "ok" ? readCheckResults(data) : null;
      return read?.ok && read.value.length === checks.length ? read.value : null;
    });
    this.#batches.set(key, { checks, results });
    return { checks, results };
  }
}
